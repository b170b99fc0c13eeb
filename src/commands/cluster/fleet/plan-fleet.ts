/** Plans a new multi-host cluster: its nodes, their properties, and the arguments for formatting their directories. */
import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { usageError } from '../../../cli/command-error.ts';
import { initialControllers, type NodeRoles, propertiesOf } from '../layout.ts';
import type { Fleet, FleetNode } from './inventory.ts';

/** More than three voters slow down metadata writes. Two are never used, because either one could block the quorum. */
const MAX_VOTERS = 3;
/** The distance between the ports of nodes that share a host. */
const PORT_STEP = 10;

export interface FleetRequest {
  /** `[user@]host` for each node, in node id order. */
  readonly hosts: readonly string[];
  readonly roles: readonly NodeRoles[] | undefined;
  readonly port: number;
  /** The parent of the node directories. */
  readonly directory: string;
  readonly user: string | undefined;
  readonly ssh: string | undefined;
  readonly run: string | undefined;
}

function rolesOf({ hosts, roles }: FleetRequest): readonly NodeRoles[] {
  if (roles === undefined) {
    const voters = hosts.length < MAX_VOTERS ? 1 : MAX_VOTERS;
    return hosts.map((_, at) => (at < voters ? 'both' : 'broker'));
  }
  if (roles.length === hosts.length) return roles;
  throw usageError(`there are ${hosts.length} hosts and ${roles.length} roles`, 'give one role for each host');
}

/** Returns the text of the inventory for the requested cluster. */
export function plannedText(request: FleetRequest, clusterId: string): string {
  const roles = rolesOf(request);
  const onHost = new Map<string, number>();
  const common = [
    ['cluster-id', clusterId],
    ['user', request.user],
    ['ssh', request.ssh],
    ['run', request.run],
  ].flatMap(([key, value]) => (value === undefined ? [] : [`${key}=${value}\n`]));
  const nodes = request.hosts.map((word, at) => {
    // As in ssh, the user name may itself contain an @.
    const [, user, host = ''] = /^(?:(.*)@)?(.*)$/s.exec(word) ?? [];
    const before = onHost.get(host) ?? 0;
    onHost.set(host, before + 1);
    const port = request.port + before * PORT_STEP;
    const words = [`id=${at + 1}`, `host=${host}`, ...(user === undefined ? [] : [`user=${user}`])];
    const role = roles[at] === 'both' ? 'broker,controller' : roles[at];
    const directory = posix.join(request.directory, `node-${at + 1}`);
    return `node ${words.join(' ')} roles=${role} port=${port} controller-port=${port + 1} "dir=${directory}"\n`;
  });
  return [...common, ...nodes].join('');
}

/** The id is derived from the cluster id and the node id, so that an interrupted setup can be repeated. */
function directoryId(clusterId: string, nodeId: number): string {
  const bytes = createHash('sha256').update(`${clusterId}/${nodeId}`).digest().subarray(0, 16);
  // Kafka rejects ids that start with a hyphen. The other bits have no meaning.
  bytes[0] = (bytes[0] as number) & 0x7f;
  return bytes.toString('base64url');
}

/** The value of `--initial-controllers`, which must be the same for every controller. */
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

/** The node listens on all interfaces and advertises the address from the inventory. */
export function fleetProperties(
  node: FleetNode,
  all: readonly FleetNode[],
  overrides: ReadonlyMap<string, string>,
): Map<string, string> {
  const hostProperties = new Map([
    ['listeners', listenersOf(node, (text) => text.slice(text.lastIndexOf(':')))],
    ['advertised.listeners', listenersOf(node, (text) => text)],
    // Restore Kafka's defaults, which `propertiesOf` lowers for a local cluster.
    ['offsets.topic.num.partitions', '50'],
    ['group.initial.rebalance.delay.ms', '3000'],
  ]);
  return propertiesOf(node, all, new Map([...hostProperties, ...overrides]));
}
