/**
 * The file that describes a cluster on several hosts: a line for each node, and lines for what all nodes have in common.
 * It holds no state: which nodes run is asked of their hosts.
 */
import { dirname, posix } from 'node:path';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { nearestWord } from '../../../base/nearest.ts';
import { shellWords } from '../../../console/shell-words.ts';
import type { LocalNode, NodeRoles } from '../layout.ts';

/** The host whose commands run without ssh. */
export const HERE = 'localhost';

export interface FleetNode extends LocalNode {
  /** What ssh is given: a name, an address, or an alias of the user's ssh configuration. */
  readonly host: string;
  readonly user: string | undefined;
  /** More arguments for ssh, such as `-p 2222`. */
  readonly ssh: readonly string[];
  /** `kts`, the path of kts, or the directory of an Apache Kafka with its `bin`. */
  readonly run: string;
  /** Directories that stand before the PATH of the host. */
  readonly path: string | undefined;
  /** The directory of server.log. */
  readonly logs: string;
}

export interface Fleet {
  readonly clusterId: string | undefined;
  /** The properties file of the client that looks at the cluster. */
  readonly client: string | undefined;
  readonly nodes: readonly FleetNode[];
}

/** The settings, in the order in which they are written. */
const OF_CLUSTER = ['cluster-id', 'client'] as const;
const OF_NODES = ['user', 'ssh', 'run', 'path'] as const;
const OF_ONE_NODE = [
  ...['id', 'host', 'address', 'roles', 'port', 'controller-port', 'dir', 'config', 'logs'],
] as const;
const KNOWN: readonly string[] = [...OF_CLUSTER, ...OF_NODES, ...OF_ONE_NODE];
const HOST_NAME = /^[\w.:%][\w.:%-]*$/;
const ROLES: Readonly<Record<string, NodeRoles>> = {
  'broker,controller': 'both',
  'controller,broker': 'both',
  both: 'both',
  broker: 'broker',
  controller: 'controller',
};

type Settings = ReadonlyMap<string, string>;
type Refuse = (what: string, hint?: string) => KtsError;

function settingsOf(words: readonly string[], refuse: Refuse): Map<string, string> {
  return new Map(
    words.map((word) => {
      const at = word.indexOf('=');
      const key = at < 0 ? word : word.slice(0, at).trim();
      if (KNOWN.includes(key) && at > 0) return [key, word.slice(at + 1).trim()];
      const near = nearestWord(key, KNOWN);
      throw refuse(
        at < 0 ? `'${word}' is no key=value` : `there is no setting '${key}'`,
        near === undefined ? `the settings are ${KNOWN.join(', ')}` : `did you mean ${near}?`,
      );
    }),
  );
}

function portOf(settings: Settings, key: string, refuse: Refuse): number | undefined {
  const text = settings.get(key);
  if (text === undefined) return undefined;
  const port = Number(text);
  if (/^\d+$/.test(text) && port > 0 && port < 65_536) return port;
  throw refuse(`${key} '${text}' is no port`, 'one from 1 to 65535');
}

function hostText(host: string): string {
  return host.includes(':') ? `[${host}]` : host;
}

function nodeOf(settings: Settings, refuse: Refuse): FleetNode {
  const needed = (key: string): string => {
    const value = settings.get(key);
    if (value) return value;
    throw refuse(
      `the node has no ${key}`,
      `for example ${key}=${key === 'id' ? '1' : key === 'host' ? 'h1' : '/srv/kafka'}`,
    );
  };
  const id = needed('id');
  if (!/^\d{1,9}$/.test(id)) throw refuse(`id '${id}' is no number`);
  const host = needed('host');
  const address = settings.get('address') ?? host;
  // A name that begins with a hyphen would be an option of ssh.
  for (const name of [host, address]) if (!HOST_NAME.test(name)) throw refuse(`'${name}' is no host`);
  const user = settings.get('user');
  if (user !== undefined && !/^[\w.][\w.@-]*$/.test(user)) throw refuse(`'${user}' is no user`);
  const role = ROLES[settings.get('roles') ?? 'both'];
  if (role === undefined)
    throw refuse(`roles '${settings.get('roles')}' are none`, 'broker, controller or broker,controller');
  const config = settings.get('config') ?? posix.join(needed('dir'), 'server.properties');
  const home = settings.get('dir') ?? dirname(config);
  const port = portOf(settings, 'port', refuse) ?? 9092;
  const controllerPort = portOf(settings, 'controller-port', refuse) ?? 9093;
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
  const wrong = (what: string, hint: string) => new KtsError(`${name}: ${what}`, { hint, exitCode: EXIT.usage });
  if (nodes.length === 0) throw wrong('it describes no node', 'for example: node id=1 host=h1 dir=/srv/kafka');
  const ids = new Set<number>();
  for (const { id } of nodes) {
    if (ids.has(id)) throw wrong(`two nodes have the id ${id}`, 'each node has its own');
    ids.add(id);
  }
  const files = new Set<string>();
  for (const { host, file } of nodes) {
    if (files.has(`${host}:${file}`)) throw wrong(`two nodes are at ${host}:${file}`, 'give each its own dir');
    files.add(`${host}:${file}`);
  }
}

/** `name` is that of the file, for errors. */
export function parseFleet(text: string, name: string): Fleet {
  const common = new Map<string, string>();
  const lines: { readonly own: Map<string, string>; readonly refuse: Refuse }[] = [];
  for (const [at, line] of text.split('\n').entries()) {
    const refuse: Refuse = (what, hint) =>
      new KtsError(`${name}, line ${at + 1}: ${what}`, {
        exitCode: EXIT.usage,
        ...(hint === undefined ? {} : { hint }),
      });
    const plain = line.trim();
    if (plain === '' || plain.startsWith('#')) continue;
    const [first, ...words] = shellWords(plain);
    if (first === 'node') lines.push({ own: settingsOf(words, refuse), refuse });
    else for (const [key, value] of settingsOf([plain], refuse)) common.set(key, value.replace(/^"([^"]*)"$/, '$1'));
  }
  const nodes = lines.map(({ own, refuse }) => nodeOf(new Map([...common, ...own]), refuse));
  checkNodes(nodes, name);
  return { clusterId: common.get('cluster-id'), client: common.get('client'), nodes };
}

const HEAD = `# A cluster of Kafka: a line for each node, and above them what all have in common.
#   user, ssh   who logs in, and more options of ssh:  ssh=-p 2222 -i ~/.ssh/kafka
#   run         kts, or the directory of an Apache Kafka: /opt/kafka;  path: directories for PATH
#   client      a properties file with which the cluster is asked
# A node may have all of them too; also address, config and logs, where they differ from host and dir.
`;

function quoted(value: string): string {
  if (!/\s/.test(value)) return value;
  return value.includes('"') ? `'${value}'` : `"${value}"`;
}

function shared(nodes: readonly FleetNode[], key: (typeof OF_NODES)[number]): string | undefined {
  const values = new Set(nodes.map((node) => textOf(node, key)));
  return values.size === 1 ? [...values][0] : undefined;
}

function textOf(node: FleetNode, key: (typeof OF_NODES)[number]): string | undefined {
  return key === 'ssh' ? node.ssh.map(quoted).join(' ') || undefined : node[key];
}

function portText(address: string | undefined): string | undefined {
  return address?.slice(address.lastIndexOf(':') + 1);
}

/** The text of the file, from which parseFleet reads the same fleet. */
export function fleetText({ clusterId, client, nodes }: Fleet): string {
  const line = (pairs: readonly (readonly [string, string | undefined])[], end: string) =>
    pairs
      .flatMap(([key, value]) => (value === undefined ? [] : [`${key}=${end === ' ' ? quoted(value) : value}`]))
      .join(end);
  const common = OF_NODES.filter((key) => shared(nodes, key) !== undefined);
  const own = OF_NODES.filter((key) => !common.includes(key));
  const top = line(
    [['cluster-id', clusterId], ['client', client], ...common.map((key) => [key, shared(nodes, key)] as const)],
    '\n',
  );
  const rows = nodes.map((node) => {
    const address = (node.brokerAddress ?? node.controllerAddress ?? '').replace(/:\d+$/, '').replace(/^\[|\]$/g, '');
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
        ...own.map((key) => [key, textOf(node, key)] as const),
      ],
      ' ',
    )}\n`;
  });
  return `${HEAD}${top}\n\n${rows.join('')}`;
}
