/** A new cluster from a few words: its nodes, their properties, and the words with which their directories are formatted. */
import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { usageError } from '../../../console/command-error.ts';
import { initialControllers, type NodeRoles, propertiesOf } from '../layout.ts';
import type { Fleet, FleetNode } from './cluster-file.ts';

/** More voters make writes of metadata slower, and of two voters each can hold the other up for ever. */
const MOST_VOTERS = 3;
/** Between the ports of nodes that share a host. */
const PORTS_APART = 10;

export interface FleetWishes {
  /** `[user@]host`, in the order of the ids. */
  readonly hosts: readonly string[];
  readonly roles: readonly NodeRoles[] | undefined;
  readonly port: number;
  /** The directory above those of the nodes. */
  readonly directory: string;
  readonly user: string | undefined;
  readonly ssh: string | undefined;
  readonly run: string | undefined;
}

function rolesOf({ hosts, roles }: FleetWishes): readonly NodeRoles[] {
  if (roles === undefined) {
    const voters = hosts.length < MOST_VOTERS ? 1 : MOST_VOTERS;
    return hosts.map((_, at) => (at < voters ? 'both' : 'broker'));
  }
  if (roles.length === hosts.length) return roles;
  throw usageError(`there are ${hosts.length} hosts and ${roles.length} roles`, 'name a role for each host');
}

/** The lines of a cluster file, as a person would write them. */
export function plannedText(wishes: FleetWishes, clusterId: string): string {
  const roles = rolesOf(wishes);
  const onHost = new Map<string, number>();
  const common = [
    ['cluster-id', clusterId],
    ['user', wishes.user],
    ['ssh', wishes.ssh],
    ['run', wishes.run],
  ].flatMap(([key, value]) => (value === undefined ? [] : [`${key}=${value}\n`]));
  const nodes = wishes.hosts.map((word, at) => {
    // As for ssh, a user's name may have an @ of its own.
    const [, user, host = ''] = /^(?:(.*)@)?(.*)$/s.exec(word) ?? [];
    const before = onHost.get(host) ?? 0;
    onHost.set(host, before + 1);
    const port = wishes.port + before * PORTS_APART;
    const words = [`id=${at + 1}`, `host=${host}`, ...(user === undefined ? [] : [`user=${user}`])];
    const role = roles[at] === 'both' ? 'broker,controller' : roles[at];
    const directory = posix.join(wishes.directory, `node-${at + 1}`);
    return `node ${words.join(' ')} roles=${role} port=${port} controller-port=${port + 1} "dir=${directory}"\n`;
  });
  return [...common, ...nodes].join('');
}

/** The same for the same cluster and node, so that an interrupted command can be given again. */
function directoryId(clusterId: string, nodeId: number): string {
  const bytes = createHash('sha256').update(`${clusterId}/${nodeId}`).digest().subarray(0, 16);
  // Kafka refuses ids that begin with a hyphen; no other bits mean anything.
  bytes[0] = (bytes[0] as number) & 0x7f;
  return bytes.toString('base64url');
}

/** The value of `--initial-controllers`; every controller is formatted with the same. */
export function quorumOf({ clusterId = '', nodes }: Fleet): string {
  return initialControllers(nodes, new Map(nodes.map(({ id }) => [id, directoryId(clusterId, id)])));
}

function listenersOf(node: FleetNode, address: (text: string) => string): string {
  const { brokerAddress, controllerAddress } = node;
  return [
    ...(brokerAddress === undefined ? [] : [`PLAINTEXT://${address(brokerAddress)}`]),
    ...(controllerAddress === undefined ? [] : [`CONTROLLER://${address(controllerAddress)}`]),
  ].join(',');
}

/** The node listens on every address of its host, and tells others the one of the cluster file. */
export function fleetProperties(
  node: FleetNode,
  all: readonly FleetNode[],
  overrides: ReadonlyMap<string, string>,
): Map<string, string> {
  const own = new Map([
    ['listeners', listenersOf(node, (text) => text.slice(text.lastIndexOf(':')))],
    ['advertised.listeners', listenersOf(node, (text) => text)],
    // Those that propertiesOf has for one machine are Kafka's defaults here.
    ['offsets.topic.num.partitions', '50'],
    ['group.initial.rebalance.delay.ms', '3000'],
  ]);
  return propertiesOf(node, all, new Map([...own, ...overrides]));
}
