/**
 * The inventory, which describes a multi-host cluster (a fleet): shared settings, and one line per node. It holds no
 * runtime state; the hosts are queried to find out which nodes are running.
 */

import { dirname, posix } from 'node:path';
import { hostOf, hostText } from '../../../base/address-text.ts';
import { excerpt } from '../../../base/excerpt.ts';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { nearestWord } from '../../../base/nearest.ts';
import { shellWords } from '../../../base/shell-words.ts';
import type { LocalNode, NodeRoles } from '../layout.ts';

/** Commands for this host run directly, without ssh. */
export const LOCAL_HOST = 'localhost';

export interface FleetNode extends LocalNode {
  /** The ssh destination: a host name, an address, or an alias from the user's ssh configuration. */
  readonly host: string;
  readonly user: string | undefined;
  /** Extra ssh arguments, such as `-p 2222`. */
  readonly ssh: readonly string[];
  /** `kts`, the path of kts, or an Apache Kafka directory that contains `bin`. */
  readonly run: string;
  /** Directories to prepend to the host's PATH. */
  readonly path: string | undefined;
  /** The directory of server.log. */
  readonly logs: string;
}

export interface Fleet {
  readonly clusterId: string | undefined;
  /** The path of the client properties file for connecting to the cluster. */
  readonly client: string | undefined;
  readonly nodes: readonly FleetNode[];
}

/** The setting names, in the order in which they are written to the file. */
const CLUSTER_KEYS = ['cluster-id', 'client'] as const;
const SHARED_NODE_KEYS = ['user', 'ssh', 'run', 'path'] as const;
const NODE_KEYS = [...['id', 'host', 'address', 'roles', 'port', 'controller-port', 'dir', 'config', 'logs']] as const;
const KNOWN: readonly string[] = [...CLUSTER_KEYS, ...SHARED_NODE_KEYS, ...NODE_KEYS];
const HOST_NAME = /^[\w.:%][\w.:%-]*$/;
const ROLES: Readonly<Record<string, NodeRoles>> = {
  'broker,controller': 'both',
  'controller,broker': 'both',
  both: 'both',
  broker: 'broker',
  controller: 'controller',
};

type Settings = ReadonlyMap<string, string>;
type ErrorFactory = (what: string, hint?: string) => KtsError;

function settingsOf(words: readonly string[], lineError: ErrorFactory): Map<string, string> {
  return new Map(
    words.map((word) => {
      const at = word.indexOf('=');
      const key = at < 0 ? word : word.slice(0, at).trim();
      if (KNOWN.includes(key) && at > 0) return [key, word.slice(at + 1).trim()];
      const near = nearestWord(key, KNOWN);
      throw lineError(
        at < 0 ? `expected key=value, found '${excerpt(word)}'` : `unknown setting '${excerpt(key)}'`,
        near === undefined ? `valid settings are ${KNOWN.join(', ')}` : `did you mean ${near}?`,
      );
    }),
  );
}

function portOf(settings: Settings, key: string, lineError: ErrorFactory): number | undefined {
  const text = settings.get(key);
  if (text === undefined) return undefined;
  const port = Number(text);
  if (/^\d+$/.test(text) && port > 0 && port < 65_536) return port;
  throw lineError(`invalid ${key} '${text}'`, 'use a port from 1 to 65535');
}

function nodeOf(settings: Settings, lineError: ErrorFactory): FleetNode {
  const required = (key: string): string => {
    const value = settings.get(key);
    if (value) return value;
    throw lineError(
      `the node has no ${key}`,
      `for example ${key}=${key === 'id' ? '1' : key === 'host' ? 'h1' : '/srv/kafka'}`,
    );
  };
  const id = required('id');
  if (!/^\d{1,9}$/.test(id)) throw lineError(`invalid node id '${id}'`);
  const host = required('host');
  const address = settings.get('address') ?? host;
  // Reject names that start with a hyphen, which ssh would parse as options.
  for (const name of [host, address]) if (!HOST_NAME.test(name)) throw lineError(`invalid host name '${name}'`);
  const user = settings.get('user');
  if (user !== undefined && !/^[\w.][\w.@-]*$/.test(user)) throw lineError(`invalid user name '${user}'`);
  const role = ROLES[settings.get('roles') ?? 'both'];
  if (role === undefined)
    throw lineError(`invalid roles '${settings.get('roles')}'`, 'use broker, controller or broker,controller');
  const config = settings.get('config') ?? posix.join(required('dir'), 'server.properties');
  const home = settings.get('dir') ?? dirname(config);
  const port = portOf(settings, 'port', lineError) ?? 9092;
  const controllerPort = portOf(settings, 'controller-port', lineError) ?? 9093;
  return {
    id: Number(id),
    roles: role,
    host,
    user,
    ssh: shellWords(settings.get('ssh') ?? ''),
    run: settings.get('run') ?? 'kts',
    path: settings.get('path'),
    home,
    file: config,
    data: posix.join(home, 'data'),
    logs: settings.get('logs') ?? posix.join(home, 'logs'),
    brokerAddress: role === 'controller' ? undefined : `${hostText(address)}:${port}`,
    controllerAddress: role === 'broker' ? undefined : `${hostText(address)}:${controllerPort}`,
  };
}

function checkNodes(nodes: readonly FleetNode[], name: string): void {
  const fileError = (what: string, hint: string) => new KtsError(`${name}: ${what}`, { hint, exitCode: EXIT.usage });
  if (nodes.length === 0) throw fileError('no nodes are defined', 'for example: node id=1 host=h1 dir=/srv/kafka');
  const ids = new Set<number>();
  for (const { id } of nodes) {
    if (ids.has(id)) throw fileError(`two nodes have the id ${id}`, 'give each node a unique id');
    ids.add(id);
  }
  const files = new Set<string>();
  for (const { host, file } of nodes) {
    if (files.has(`${host}:${file}`)) throw fileError(`two nodes use ${host}:${file}`, 'give each node its own dir');
    files.add(`${host}:${file}`);
  }
}

/** `name` is the file name to use in error messages. */
export function parseFleet(text: string, name: string): Fleet {
  const common = new Map<string, string>();
  const lines: { readonly nodeSettings: Map<string, string>; readonly lineError: ErrorFactory }[] = [];
  for (const [at, line] of text.split('\n').entries()) {
    const lineError: ErrorFactory = (what, hint) =>
      new KtsError(`${name}, line ${at + 1}: ${what}`, {
        exitCode: EXIT.usage,
        ...(hint === undefined ? {} : { hint }),
      });
    const plain = line.trim();
    if (plain === '' || plain.startsWith('#')) continue;
    const [first, ...words] = shellWords(plain);
    if (first === 'node') lines.push({ nodeSettings: settingsOf(words, lineError), lineError });
    else for (const [key, value] of settingsOf([plain], lineError)) common.set(key, value.replace(/^"([^"]*)"$/, '$1'));
  }
  const nodes = lines.map(({ nodeSettings, lineError }) => nodeOf(new Map([...common, ...nodeSettings]), lineError));
  checkNodes(nodes, name);
  return { clusterId: common.get('cluster-id'), client: common.get('client'), nodes };
}

const FILE_HEADER = `# A Kafka cluster. Shared settings come first, followed by one line per node.
#   user, ssh   the ssh user and extra ssh options, for example ssh=-p 2222 -i ~/.ssh/kafka
#   run         kts, or an Apache Kafka directory such as /opt/kafka;  path: directories to add to PATH
#   client      a client properties file for connecting to the cluster
# A node line can override user, ssh, run and path, and set address, config and logs if they differ from host and dir.
`;

function quoted(value: string): string {
  if (!/\s/.test(value)) return value;
  return value.includes('"') ? `'${value}'` : `"${value}"`;
}

function shared(nodes: readonly FleetNode[], key: (typeof SHARED_NODE_KEYS)[number]): string | undefined {
  const values = new Set(nodes.map((node) => textOf(node, key)));
  return values.size === 1 ? [...values][0] : undefined;
}

function textOf(node: FleetNode, key: (typeof SHARED_NODE_KEYS)[number]): string | undefined {
  return key === 'ssh' ? node.ssh.map(quoted).join(' ') || undefined : node[key];
}

function portText(address: string | undefined): string | undefined {
  return address?.slice(address.lastIndexOf(':') + 1);
}

/** Serializes a fleet. This is the inverse of `parseFleet`. */
export function fleetText({ clusterId, client, nodes }: Fleet): string {
  const line = (pairs: readonly (readonly [string, string | undefined])[], end: string) =>
    pairs
      .flatMap(([key, value]) => (value === undefined ? [] : [`${key}=${end === ' ' ? quoted(value) : value}`]))
      .join(end);
  const common = SHARED_NODE_KEYS.filter((key) => shared(nodes, key) !== undefined);
  const perNode = SHARED_NODE_KEYS.filter((key) => !common.includes(key));
  const top = line(
    [['cluster-id', clusterId], ['client', client], ...common.map((key) => [key, shared(nodes, key)] as const)],
    '\n',
  );
  const rows = nodes.map((node) => {
    const address = hostOf(node.brokerAddress ?? node.controllerAddress ?? '');
    const roles = node.roles === 'both' ? 'broker,controller' : node.roles;
    const file = node.file === posix.join(node.home, 'server.properties') ? undefined : node.file;
    const logs = node.logs === posix.join(node.home, 'logs') ? undefined : node.logs;
    return `node ${line(
      [
        ['id', String(node.id)],
        ['host', node.host],
        ['address', address === node.host ? undefined : address],
        ['roles', roles],
        ['port', portText(node.brokerAddress)],
        ['controller-port', portText(node.controllerAddress)],
        ['dir', node.home],
        ['config', file],
        ['logs', logs],
        ...perNode.map((key) => [key, textOf(node, key)] as const),
      ],
      ' ',
    )}\n`;
  });
  return `${FILE_HEADER}${top}\n\n${rows.join('')}`;
}
