/**
 * Reassignment throttles: the throttled leader and follower replicas of each topic, and the rate of each broker. They
 * are set before the reassignment starts and must be removed afterwards.
 */
import { inSetOrder, numbersInSetOrder } from '../../base/java/order.ts';
import { alterConfigs, alterEach, type ConfigChange, type Resource, ResourceType } from '../../client/admin/configs.ts';
import type { OngoingReassignment } from '../../client/admin/partitions.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { hasErrorCode } from '../../protocol/kafka-error.ts';
import type { AdminClient } from '../admin-client.ts';
import { describeEntityConfigs, entityNames } from '../configs/configs.ts';
import { partitionText } from '../topics/partition-list.ts';
import { type LiveBroker, liveBrokers } from './cluster-state.ts';
import type { PlacedPartition, ReassignmentPlan } from './plan.ts';
import type { StepOptions } from './steps.ts';
import { checkStepOptions } from './steps.ts';

export const LEADER_RATE = 'leader.replication.throttled.rate';
export const FOLLOWER_RATE = 'follower.replication.throttled.rate';
const DIRECTORIES_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second';
export const LEADERS = 'leader.replication.throttled.replicas';
export const FOLLOWERS = 'follower.replication.throttled.replicas';
const SET = 0;
const DELETE = 1;
/** The timeout for changing the config of one broker. */
const TIMEOUT_MS = 5_000;

/** The replicas from which and to which a partition is copied. */
export interface Movement {
  readonly topic: string;
  readonly partition: number;
  readonly sources: readonly number[];
  readonly destinations: readonly number[];
}

/** Combines ongoing and planned movements. `present` holds the current replicas of the planned partitions. */
export function movements(
  ongoing: readonly OngoingReassignment[],
  planned: readonly PlacedPartition[],
  present: ReadonlyMap<string, readonly number[]>,
): Movement[] {
  const found = new Map<string, Movement>();
  for (const { topic, partition, replicas, adding } of ongoing) {
    const sources = replicas.filter((id) => !adding.includes(id));
    found.set(partitionText({ topic, partition }), { topic, partition, sources, destinations: adding });
  }
  for (const { topic, partition, replicas } of planned) {
    const key = partitionText({ topic, partition });
    const sources = found.get(key)?.sources ?? present.get(key) ?? [];
    const destinations = replicas.filter((id) => !sources.includes(id));
    found.set(key, { topic, partition, sources, destinations });
  }
  return [...found.values()];
}

/** The value of the topic's config: `PARTITION:BROKER,…`, sorted as text. */
function throttledReplicas(list: readonly Movement[], of: 'sources' | 'destinations'): string {
  return list
    .flatMap((movement) => movement[of].map((id) => `${movement.partition}:${id}`))
    .sort()
    .join(',');
}

type Values = readonly (readonly [key: string, value: string | null])[];

function changesOf(resource: Resource, values: Values): ConfigChange[] {
  return values.map(([name, value]) => ({ resource, name, operation: value === null ? DELETE : SET, value }));
}

/** Changes each broker separately, so that an unresponsive broker does not block the others. Null removes a value. */
export async function changeBrokers(
  { cluster, ofControllers = false }: AdminClient,
  ids: readonly number[],
  values: Values,
): Promise<unknown[]> {
  const results = await Promise.allSettled(
    ids.map((id) => {
      const changes = changesOf({ type: ResourceType.broker, name: String(id) }, values);
      return alterConfigs(cluster, changes, { anyNode: ofControllers, deadline: cluster.deadline(TIMEOUT_MS) });
    }),
  );
  return results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
}

/**
 * Batches topics into few requests: each request costs the controller tens of milliseconds, and a plan may have
 * thousands of topics.
 */
export function changeTopics(
  { cluster, ofControllers = false }: AdminClient,
  names: readonly string[],
  valuesOf: (topic: string) => Values,
): Promise<unknown[]> {
  const changes = names.flatMap((name) => changesOf({ type: ResourceType.topic, name }, valuesOf(name)));
  return alterEach(cluster, changes, { anyNode: ofControllers });
}

export function throwFirst(failures: readonly unknown[]): void {
  if (failures.length > 0) throw failures[0];
}

/** Splits the brokers into reachable and unreachable ones. */
function splitByReachability(
  { ofControllers }: AdminClient,
  ids: readonly number[],
  { live, isStrict }: { readonly live: readonly LiveBroker[]; readonly isStrict?: boolean | undefined },
): { readonly reachable: readonly number[]; readonly away: readonly number[] } {
  const isReachable = (id: number) => ofControllers || isStrict || live.some((broker) => broker.id === id);
  return { reachable: ids.filter(isReachable), away: ids.filter((id) => !isReachable(id)).sort((a, b) => a - b) };
}

export async function throttleBrokers(
  client: AdminClient,
  moving: readonly Movement[],
  { rate, live, isStrict, onStep }: StepOptions & { readonly rate: number; readonly live: readonly LiveBroker[] },
): Promise<void> {
  const byTopic = Map.groupBy(moving, ({ topic }) => topic);
  const replicasOf = (topic: string): Values => {
    const list = byTopic.get(topic) ?? [];
    return [
      [LEADERS, throttledReplicas(list, 'sources')],
      [FOLLOWERS, throttledReplicas(list, 'destinations')],
    ];
  };
  throwFirst(await changeTopics(client, [...byTopic.keys()], replicasOf));
  const ids = [...new Set(moving.flatMap(({ sources, destinations }) => [...sources, ...destinations]))];
  const { reachable, away } = splitByReachability(client, ids, { live, isStrict });
  const rates: Values = [LEADER_RATE, FOLLOWER_RATE].map((name) => [name, String(rate)]);
  throwFirst(await changeBrokers(client, reachable, rates));
  onStep?.({ step: 'brokers throttled', rate, away });
}

export async function throttleDirectories(
  client: AdminClient,
  ids: readonly number[],
  { rate, onStep }: StepOptions & { readonly rate: number },
): Promise<void> {
  throwFirst(await changeBrokers(client, [...new Set(ids)], [[DIRECTORIES_RATE, String(rate)]]));
  onStep?.({ step: 'directories throttled', rate });
}

/** Returns the online brokers or the topics that have replication throttle configs, each with only those configs. */
export async function findThrottled(client: AdminClient, type: 'brokers' | 'topics') {
  const keys = [LEADER_RATE, FOLLOWER_RATE, LEADERS, FOLLOWERS];
  const names = await entityNames(client, type);
  // A cluster lists its brokers in no particular order.
  if (type === 'brokers') names.sort((a, b) => Number(a) - Number(b));
  return (names.length === 0 ? [] : await describeEntityConfigs(client, type, names))
    .map(({ name, entries }) => ({ type, name, entries: entries.filter((entry) => keys.includes(entry.name)) }))
    .filter(({ entries }) => entries.length > 0);
}

/** Removes the replication throttles that `findThrottled` has found. */
export async function removeThrottles(
  { cluster }: AdminClient,
  throttled: Awaited<ReturnType<typeof findThrottled>>,
): Promise<void> {
  const changes = throttled.flatMap(({ type, name, entries }) =>
    changesOf(
      { type: type === 'topics' ? ResourceType.topic : ResourceType.broker, name },
      entries.map((entry) => [entry.name, null]),
    ),
  );
  throwFirst((await alterEach(cluster, changes)).filter((error) => !isDeletedTopic(error)));
}

/** A deleted topic has no throttles left to remove. */
export function isDeletedTopic(error: unknown): boolean {
  return hasErrorCode(error, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
}

/**
 * Removes the throttles of the plan's topics and of all brokers, since earlier plans may have throttled any broker.
 * Returns the ids of unreachable brokers, which keep their throttle.
 */
export async function clearThrottles(
  client: AdminClient,
  { partitions }: Pick<ReassignmentPlan, 'partitions'>,
  options: StepOptions = {},
): Promise<readonly number[]> {
  checkStepOptions('clearThrottles()', options);
  const { isStrict, onStep } = options;
  const live = await liveBrokers(client);
  const wanted = [...live.map(({ id }) => id), ...partitions.flatMap(({ replicas }) => replicas)];
  const ids = numbersInSetOrder([...new Set(wanted)]);
  const { reachable, away } = splitByReachability(client, ids, { live, isStrict });
  onStep?.({ step: 'clearing brokers', brokers: ids });
  const rates: Values = [LEADER_RATE, FOLLOWER_RATE, DIRECTORIES_RATE].map((name) => [name, null]);
  const failures = await changeBrokers(client, reachable, rates);
  if (isStrict) throwFirst(failures);
  const names = inSetOrder([...new Set(partitions.map(({ topic }) => topic))], (topic) => topic);
  onStep?.({ step: 'clearing topics', topics: names });
  const replicas: Values = [LEADERS, FOLLOWERS].map((name) => [name, null]);
  const rejected = await changeTopics(client, names, () => replicas);
  throwFirst([...failures, ...(isStrict ? rejected : rejected.filter((error) => !isDeletedTopic(error)))]);
  return away;
}
