/**
 * The throttles of a reassignment: for each topic the replicas that send and receive under them, and for each broker
 * the bytes per second. They are set before the moves, and have to be removed afterwards.
 */
import { inSetOrder, numbersInSetOrder } from '../../base/java/order.ts';
import { alterConfigs, alterEach, type ConfigChange, type Resource, ResourceType } from '../../client/admin/configs.ts';
import type { OngoingReassignment } from '../../client/admin/partitions.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { AdminClient } from '../admin-client.ts';
import { partitionText } from '../partition-list.ts';
import { type LiveBroker, liveBrokers } from './cluster-state.ts';
import type { PlacedPartition, ReassignmentPlan } from './plan.ts';
import type { StepOptions } from './steps.ts';
import { checkStepOptions } from './steps.ts';

const LEADER_RATE = 'leader.replication.throttled.rate';
const FOLLOWER_RATE = 'follower.replication.throttled.rate';
const DIRECTORIES_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second';
const LEADERS = 'leader.replication.throttled.replicas';
const FOLLOWERS = 'follower.replication.throttled.replicas';
const SET = 0;
const DELETE = 1;
/** How long to wait for a broker that does not answer. */
const PATIENCE_MS = 5_000;

/** The replicas from which and to which a partition is copied. */
export interface Movement {
  readonly topic: string;
  readonly partition: number;
  readonly sources: readonly number[];
  readonly destinations: readonly number[];
}

/** The running movements and the planned ones; `present` has the current replicas of the latter. */
export function movements(
  under: readonly OngoingReassignment[],
  planned: readonly PlacedPartition[],
  present: ReadonlyMap<string, readonly number[]>,
): Movement[] {
  const found = new Map<string, Movement>();
  for (const { topic, partition, replicas, adding } of under) {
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

/** Changes each broker separately, so that one that does not answer holds up no other. Null removes a value. */
async function changeBrokers(
  { cluster, ofControllers = false }: AdminClient,
  ids: readonly number[],
  values: Values,
): Promise<unknown[]> {
  const results = await Promise.allSettled(
    ids.map((id) => {
      const changes = changesOf({ type: ResourceType.broker, name: String(id) }, values);
      return alterConfigs(cluster, changes, { anyNode: ofControllers, deadline: cluster.deadline(PATIENCE_MS) });
    }),
  );
  return results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
}

/** Topics share requests: a controller needs some hundredths of a second for each, and a plan may have thousands. */
function changeTopics(
  { cluster, ofControllers = false }: AdminClient,
  names: readonly string[],
  valuesOf: (topic: string) => Values,
): Promise<unknown[]> {
  const changes = names.flatMap((name) => changesOf({ type: ResourceType.topic, name }, valuesOf(name)));
  return alterEach(cluster, changes, { anyNode: ofControllers });
}

function throwFirst(failures: readonly unknown[]): void {
  if (failures.length > 0) throw failures[0];
}

/** The brokers that can be reached, and those that are away. */
function byPresence(
  { ofControllers }: AdminClient,
  ids: readonly number[],
  { live, isStrict }: { readonly live: readonly LiveBroker[]; readonly isStrict?: boolean | undefined },
): { readonly there: readonly number[]; readonly away: readonly number[] } {
  const isThere = (id: number) => ofControllers || isStrict || live.some((broker) => broker.id === id);
  return { there: ids.filter(isThere), away: ids.filter((id) => !isThere(id)).sort((a, b) => a - b) };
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
  const { there, away } = byPresence(client, ids, { live, isStrict });
  const rates: Values = [LEADER_RATE, FOLLOWER_RATE].map((name) => [name, String(rate)]);
  throwFirst(await changeBrokers(client, there, rates));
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

/** The throttles of a deleted topic are gone with it. */
function isDeletedTopic(error: unknown): boolean {
  return error instanceof KafkaError && error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

/**
 * Removes the throttles of all brokers, since earlier plans may have throttled any of them. Resolves with the brokers
 * that are away and keep theirs.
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
  const { there, away } = byPresence(client, ids, { live, isStrict });
  onStep?.({ step: 'clearing brokers', brokers: ids });
  const rates: Values = [LEADER_RATE, FOLLOWER_RATE, DIRECTORIES_RATE].map((name) => [name, null]);
  const failures = await changeBrokers(client, there, rates);
  if (isStrict) throwFirst(failures);
  const names = inSetOrder([...new Set(partitions.map(({ topic }) => topic))], (topic) => topic);
  onStep?.({ step: 'clearing topics', topics: names });
  const replicas: Values = [LEADERS, FOLLOWERS].map((name) => [name, null]);
  const refused = await changeTopics(client, names, () => replicas);
  throwFirst([...failures, ...(isStrict ? refused : refused.filter((error) => !isDeletedTopic(error)))]);
  return away;
}
