/** The state of a local cluster: its processes, and what its brokers and controllers report. */
import {
  type ClusterDescription,
  describeCluster,
  describeQuorum,
  type QuorumDescription,
} from '../../client/admin/cluster.ts';
import { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { ClientSettings } from '../../client/settings.ts';
import type { Cell, Mark, Shown } from '../../console/show/shown.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { hasBroker, hasController, type LocalNode } from './layout.ts';
import { runningNodes } from './local/node-processes.ts';

const ANSWER_MS = 1_500;
/** A controller that has not fetched for this long counts as not following. */
const FOLLOWS_MS = 5_000;

export type NodeState = 'stopped' | 'starting' | 'fenced' | 'ready' | 'unreached';

export interface NodeStatus {
  readonly node: LocalNode;
  readonly pid: number | undefined;
  readonly state: NodeState;
  /** Its role in the quorum, where an observer has no vote; undefined for a broker, and while no controller answers. */
  readonly quorum: 'leader' | 'voter' | 'observer' | undefined;
  /** The number of partitions that it leads; undefined without a broker, and while no broker answers. */
  readonly leads: number | undefined;
}

export interface ClusterStatus {
  readonly clusterId: string | undefined;
  readonly nodes: readonly NodeStatus[];
  /** The number of partitions with too few replicas in sync; undefined when no broker answers. */
  readonly underReplicated: number | undefined;
  /** The number of partitions that have no leader; undefined when no broker answers. */
  readonly leaderless: number | undefined;
  /** The voters that have all of the metadata log; empty when no broker answers. */
  readonly caughtUpVoters: ReadonlySet<number>;
}

export interface StatusOptions {
  /** The pids of the nodes by their ids; undefined for a node whose host cannot be asked. */
  readonly running?: ReadonlyMap<number, number | undefined>;
  readonly settings?: Partial<ClientSettings>;
}

/** What brokers and controllers answered; undefined where none did. */
export interface Told {
  readonly cluster: ClusterDescription | undefined;
  readonly quorum: QuorumDescription | undefined;
  readonly led: ReadonlyMap<number, number> | undefined;
  readonly underReplicated: number | undefined;
  readonly leaderless: number | undefined;
}

const NOTHING: Told = {
  cluster: undefined,
  quorum: undefined,
  led: undefined,
  underReplicated: undefined,
  leaderless: undefined,
};

async function ask(
  runtime: Runtime,
  brokers: readonly string[],
  settings: Partial<ClientSettings> = {},
): Promise<Told> {
  if (brokers.length === 0) return NOTHING;
  const view = new ClusterClient({
    runtime,
    settings: {
      ...settings,
      clientId: 'kts-cluster',
      bootstrapServers: brokers.join(','),
      bootstrapTimeoutMs: ANSWER_MS,
      connectTimeoutMs: ANSWER_MS,
      requestTimeoutMs: ANSWER_MS,
      apiTimeoutMs: ANSWER_MS,
      retries: 1,
    },
  });
  const orNothing = <T>(answer: Promise<T>): Promise<T | undefined> => answer.catch(() => undefined);
  try {
    const cluster = await orNothing(describeCluster(view, { includeFenced: true }));
    const quorum = await orNothing(describeQuorum(view));
    const metadata = await orNothing(view.refresh(null));
    const partitions = metadata?.topics.flatMap((topic) => topic.partitions);
    const led = new Map<number, number>();
    for (const { leaderId } of partitions ?? []) led.set(leaderId, (led.get(leaderId) ?? 0) + 1);
    return {
      cluster,
      quorum,
      led: metadata === undefined ? undefined : led,
      underReplicated: partitions?.filter(({ isrNodes, replicaNodes }) => isrNodes.length < replicaNodes.length).length,
      leaderless: partitions?.filter(({ leaderId }) => leaderId < 0).length,
    };
  } finally {
    view.close();
  }
}

/** By the clock of the quorum's leader, where it tells its time: those of the hosts may differ. */
function leaderTime({ leaderId, voters }: QuorumDescription, nowMs: number): number {
  const own = Number(voters.find(({ replicaId }) => replicaId === leaderId)?.lastFetchTimestamp ?? -1);
  return own > 0 ? own : nowMs;
}

function followsQuorum({ id }: LocalNode, { quorum }: Told, nowMs: number): boolean {
  if (quorum === undefined || quorum.leaderId < 0) return false;
  if (quorum.leaderId === id) return true;
  // A controller that lost its vote, or has none yet, follows as an observer; one with a new directory as well, while its
  // former self is still among the voters.
  const since = leaderTime(quorum, nowMs) - FOLLOWS_MS;
  return [...quorum.voters, ...quorum.observers].some(
    ({ replicaId, lastFetchTimestamp }) => replicaId === id && Number(lastFetchTimestamp) > since,
  );
}

function caughtUpVoters(quorum: QuorumDescription | undefined, nowMs: number): Set<number> {
  if (quorum === undefined || quorum.leaderId < 0) return new Set();
  const since = leaderTime(quorum, nowMs) - FOLLOWS_MS;
  const caughtUp = quorum.voters.filter(
    ({ replicaId, lastCaughtUpTimestamp }) => replicaId === quorum.leaderId || Number(lastCaughtUpTimestamp) > since,
  );
  return new Set(caughtUp.map(({ replicaId }) => replicaId));
}

export function stateOf(node: LocalNode, pid: number | undefined, told: Told, nowMs: number): NodeState {
  if (pid === undefined) return 'stopped';
  if (hasController(node.roles) && !followsQuorum(node, told, nowMs)) return 'starting';
  if (!hasBroker(node.roles)) return 'ready';
  const registered = told.cluster?.nodes.find(({ id }) => id === node.id);
  if (registered === undefined) return 'starting';
  return registered.isFenced ? 'fenced' : 'ready';
}

export async function clusterStatus(
  runtime: Runtime,
  nodes: readonly LocalNode[],
  { running = runningNodes(nodes), settings }: StatusOptions = {},
): Promise<ClusterStatus> {
  const brokers = nodes.flatMap(({ id, brokerAddress }) => (running.has(id) ? (brokerAddress ?? []) : []));
  const told = await ask(runtime, brokers, settings);
  const nowMs = runtime.clock.nowMs();
  return {
    clusterId: told.cluster?.clusterId,
    underReplicated: told.underReplicated,
    leaderless: told.leaderless,
    caughtUpVoters: caughtUpVoters(told.quorum, nowMs),
    nodes: nodes.map((node) => {
      const pid = running.get(node.id);
      const isUnreached = running.has(node.id) && pid === undefined;
      const state = isUnreached ? 'unreached' : stateOf(node, pid, told, nowMs);
      return {
        node,
        pid,
        state,
        quorum: hasController(node.roles) && told.quorum !== undefined ? placeOf(node, told.quorum) : undefined,
        leads: hasBroker(node.roles) && told.led !== undefined ? (told.led.get(node.id) ?? 0) : undefined,
      };
    }),
  };
}

function placeOf({ id }: LocalNode, { leaderId, voters }: QuorumDescription): 'leader' | 'voter' | 'observer' {
  if (leaderId === id) return 'leader';
  return voters.some(({ replicaId }) => replicaId === id) ? 'voter' : 'observer';
}

export function isReady(status: ClusterStatus, ids: ReadonlySet<number>): boolean {
  return status.nodes.every(({ node, state }) => !ids.has(node.id) || state === 'ready');
}

const HEADS = ['NODE', 'ROLES', 'PID', 'STATE', 'QUORUM', 'LEADS', 'BROKER', 'CONTROLLER'] as const;
const STATE_MARKS: Readonly<Record<string, Mark>> = {
  ready: 'good',
  stopped: 'bad',
  fenced: 'warn',
  starting: 'warn',
  unreached: 'bad',
};

function cellsOf({ node, pid, state, quorum, leads }: NodeStatus): Cell[] {
  const roles = node.roles === 'both' ? 'broker,controller' : node.roles;
  return [
    node.id,
    roles,
    pid ?? null,
    state,
    quorum ?? null,
    leads ?? null,
    node.brokerAddress ?? null,
    node.controllerAddress ?? null,
  ];
}

/** Columns that people and awk can read, with `-` for missing values. */
export function statusText(status: ClusterStatus): string {
  const rows = [[...HEADS], ...status.nodes.map((one) => cellsOf(one).map((cell) => String(cell ?? '-')))];
  const widths = HEADS.map((_, at) => Math.max(...rows.map((row) => (row[at] as string).length)));
  return rows
    .map(
      (row) =>
        `${row
          .map((cell, at) => cell.padEnd(widths[at] as number))
          .join('  ')
          .trimEnd()}\n`,
    )
    .join('');
}

export function showStatus(status: ClusterStatus): Shown {
  const { underReplicated = 0 } = status;
  const columns = HEADS.map((head) => ({
    head,
    key: head.toLowerCase(),
    right: head === 'NODE' || head === 'PID' || head === 'LEADS',
    ...(head === 'STATE' ? { mark: (cell: Cell) => STATE_MARKS[String(cell)] } : {}),
  }));
  const data = {
    clusterId: status.clusterId ?? null,
    underReplicatedPartitions: status.underReplicated ?? null,
    nodes: status.nodes.map(({ node, pid, state, quorum, leads }) => ({
      id: node.id,
      roles: node.roles === 'both' ? ['broker', 'controller'] : [node.roles],
      pid: pid ?? null,
      state,
      quorum: quorum ?? null,
      leads: leads ?? null,
      broker: node.brokerAddress ?? null,
      controller: node.controllerAddress ?? null,
      properties: node.file,
    })),
  };
  const note = underReplicated === 0 ? {} : { note: `${underReplicated} partitions lack replicas in sync` };
  return { data, sheets: [{ columns, rows: status.nodes.map(cellsOf), ...note }] };
}
