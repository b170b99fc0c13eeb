/** Reads a cluster's placement, sizes, racks and cordons, and plans how to balance it or to drain brokers. */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { describeCluster, type LogDirectory } from '../../client/admin/cluster.ts';
import { listTopics } from '../../client/admin/topics.ts';
import type { TopicPartition } from '../../client/offsets.ts';
import { checkFields } from '../../client/options/check-options.ts';
import { callable, listOf, type OptionTable } from '../../client/options/option.ts';
import type { AdminClient } from '../admin-client.ts';
import { type LogDirectories, logDirectories } from '../cluster/log-directories.ts';
import { inOrder, partitionText } from '../topics/partition-list.ts';
import { type BalanceWarning, balanceWarnings } from './balance-warnings.ts';
import {
  findTopics,
  type LiveBroker,
  liveBrokers,
  ongoingReassignments,
  withCordons,
  withSizes,
} from './cluster-state.ts';
import type { TargetBroker } from './layout.ts';
import { planRebalance, type SizedPartition } from './rebalance.ts';
import { findThrottled } from './throttles.ts';

export type { BalanceWarning };

export const BALANCE_PLAN_VERSION = 1;

/** The options of `planBalance`. */
export interface BalanceOptions {
  /** Moves every replica off these brokers, which may be offline, and changes no other partitions. Partitions without a leader stay, with a warning. */
  readonly drain?: readonly number[] | undefined;
  /** Selects the topics to count and to move. By default, all. */
  readonly includesTopic?: ((topic: string) => boolean) | undefined;
}

/** A partition that gets other replicas or another leader. */
export interface BalanceMove extends TopicPartition {
  /** Broker ids, the preferred leader first. The lists are equal if the partition only needs an election. */
  readonly before: readonly number[];
  readonly after: readonly number[];
  /** Null if the size is unknown. */
  readonly copyBytes: number | null;
}

/** What a broker holds. `bytes` is null if the size of one of its partitions is unknown. */
export interface BrokerLoad {
  readonly replicas: number;
  readonly leaders: number;
  readonly bytes: number | null;
}

/** The result of `planBalance`. It is plain JSON, and has no moves if the cluster is balanced. */
export interface BalancePlan {
  readonly version: typeof BALANCE_PLAN_VERSION;
  readonly moves: readonly BalanceMove[];
  /** Null if a size is unknown. */
  readonly copyBytes: number | null;
  readonly brokers: readonly (LiveBroker & { readonly before: BrokerLoad; readonly after: BrokerLoad })[];
  readonly warnings: readonly BalanceWarning[];
}

type Partition = SizedPartition & { readonly leader: number };

const OPTIONS: OptionTable<BalanceOptions> = {
  drain: listOf('a list of broker ids', Number.isInteger),
  includesTopic: callable("(topic) => topic.startsWith('orders')"),
};

/** The number of replicas that the moves copy. */
export function copyCount(moves: readonly BalanceMove[]): number {
  return moves.reduce((sum, { before, after }) => sum + after.filter((id) => !before.includes(id)).length, 0);
}

export function balanceRejection(message: string, hint: string): KtsError {
  return new KtsError(message, { hint, exitCode: EXIT.refused });
}

export class OngoingReassignmentError extends KtsError {
  constructor() {
    super('another reassignment is in progress', {
      hint: 'wait until it has finished, or cancel it',
      exitCode: EXIT.refused,
    });
  }
}

/** The replicas of a moving partition are neither its old nor its new ones, so no plan can start from them. */
export async function rejectOngoing(client: AdminClient): Promise<void> {
  if ((await ongoingReassignments(client)).length > 0) throw new OngoingReassignmentError();
}

async function currentPartitions(client: AdminClient) {
  const names = (await listTopics(client.cluster)).map(({ name }) => name);
  const { topics } = await findTopics(client, names);
  return inOrder(
    [...topics.values()].flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partition, replicas, leader }) => ({ topic, partition, replicas, leader })),
    ),
  );
}

function checkAvailability(partitions: readonly Partition[], live: readonly LiveBroker[], drain: readonly number[]) {
  const online = new Set(live.map(({ id }) => id));
  const assigned = new Set(partitions.flatMap(({ replicas }) => replicas));
  const unknown = drain.find((id) => !online.has(id) && !assigned.has(id));
  if (unknown !== undefined) {
    const hint = `the online brokers are ${[...online].join(', ')}`;
    throw new KtsError(`broker ${unknown} is not online and has no replicas`, { hint, exitCode: EXIT.notFound });
  }
  const offline = [...assigned].find((id) => !online.has(id) && !drain.includes(id));
  if (offline !== undefined) {
    throw balanceRejection(`broker ${offline} is offline`, 'start it, or drain it if it will not return');
  }
  const leaderless = partitions.find(({ leader }) => leader < 0);
  if (leaderless !== undefined && drain.length === 0) {
    const problem = `partition ${partitionText(leaderless)} has no leader, so it cannot be copied`;
    throw balanceRejection(problem, `start one of its brokers: ${leaderless.replicas.join(', ')}`);
  }
}

async function readDirectories({ cluster }: AdminClient, drain: readonly number[]): Promise<readonly LogDirectory[]> {
  const { directories, gaps } = (await logDirectories(cluster, { brokers: [], topics: [] })) as LogDirectories;
  for (const { broker = -1, reason } of gaps) {
    if (drain.includes(broker) || cluster.metadata.broker(broker) === undefined) continue;
    if (reason !== 'offline' && reason !== 'unreachable') continue;
    const problem = reason === 'offline' ? 'has a failed log directory' : 'does not respond';
    throw balanceRejection(`broker ${broker} ${problem}`, 'repair it, or drain it');
  }
  return directories;
}

const NO_LOAD: BrokerLoad = { replicas: 0, leaders: 0, bytes: 0 };

function loads(partitions: readonly Partition[]): Map<number, BrokerLoad> {
  const found = new Map<number, BrokerLoad>();
  for (const { replicas: ids, leader, sizeBytes } of partitions) {
    for (const id of ids) {
      const { replicas, leaders, bytes } = found.get(id) ?? NO_LOAD;
      const total = bytes === null || sizeBytes === undefined ? null : bytes + sizeBytes;
      found.set(id, { replicas: replicas + 1, leaders: leaders + Number(id === leader), bytes: total });
    }
  }
  return found;
}

/** Brokers before Kafka 4.0 do not list fenced brokers, whose racks are then unknown. */
async function racksOf({ cluster }: AdminClient, live: readonly LiveBroker[], drain: readonly number[]) {
  const racks = new Map(live.map(({ id, rack }) => [id, rack]));
  if (drain.every((id) => racks.has(id))) return racks;
  const described = await describeCluster(cluster, { includeFenced: true }).catch(() => undefined);
  for (const { id, rack } of described?.nodes ?? []) racks.set(id, rack);
  return racks;
}

function place(partitions: readonly Partition[], targets: readonly TargetBroker[], onlyDisplaced: boolean) {
  try {
    return planRebalance(partitions, targets, { onlyDisplaced });
  } catch (error) {
    if (!(error instanceof KtsError)) throw error;
    throw balanceRejection(error.message, 'add or uncordon a broker, or lower the replication factor');
  }
}

export async function planBalance(client: AdminClient, options: BalanceOptions = {}): Promise<BalancePlan> {
  checkFields('planBalance()', OPTIONS, options);
  const { drain = [], includesTopic = () => true } = options;
  await rejectOngoing(client);
  const [online, all] = await Promise.all([liveBrokers(client), currentPartitions(client)]);
  const placed = all.filter(({ topic }) => includesTopic(topic));
  checkAvailability(placed, online, drain);
  const directories = await readDirectories(client, drain);
  // A partition without a leader cannot be copied, and must not keep a drain from restoring the others.
  const sized = withSizes(placed, directories);
  const partitions = sized.filter(({ leader }) => leader >= 0);
  const leaderless = sized.filter(({ leader }) => leader < 0);
  const live = withCordons(online, directories);
  const onlyDisplaced = drain.length > 0;
  const targets = live.filter(({ id }) => !drain.includes(id));
  const moves: BalanceMove[] = [];
  const planned = place(partitions, targets, onlyDisplaced).map(({ replicas: after }, index) => {
    const current = partitions[index] as Partition;
    const { topic, partition, replicas: before, leader, sizeBytes } = current;
    if (String(before) === String(after) && (onlyDisplaced || leader === after[0])) return current;
    const copies = after.filter((id) => !before.includes(id)).length;
    const copyBytes = copies === 0 ? 0 : sizeBytes === undefined ? null : sizeBytes * copies;
    moves.push({ topic, partition, before, after, copyBytes });
    return { ...current, replicas: after, leader: after[0] as number };
  });
  const before = loads([...partitions, ...leaderless]);
  const after = loads([...planned, ...leaderless]);
  const ids = [...new Set([...live.map(({ id }) => id), ...drain])].sort((a, b) => a - b);
  const racks = await racksOf(client, live, drain);
  // Without the permission to read the brokers' configs, a throttled plan cannot be executed either.
  // An empty plan warns too, because the moves of a killed run finish and its throttle remains.
  const throttled = await findThrottled(client, 'brokers').catch(() => []);
  const throttledIds = throttled.map(({ name }) => Number(name));
  const isExact = moves.every(({ copyBytes }) => copyBytes !== null);
  return {
    version: BALANCE_PLAN_VERSION,
    moves,
    copyBytes: isExact ? moves.reduce((sum, { copyBytes }) => sum + (copyBytes ?? 0), 0) : null,
    brokers: ids.map((id) => ({
      id,
      rack: racks.get(id) ?? null,
      before: before.get(id) ?? NO_LOAD,
      after: after.get(id) ?? NO_LOAD,
    })),
    warnings: balanceWarnings({ all, partitions, leaderless, moves, live, racks, directories, drain, throttledIds }),
  };
}
