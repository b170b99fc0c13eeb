/** Lists consumer groups, computes their lag, and deletes groups or their offsets. */

import { allInOrder, mapTogether } from '../../base/map-concurrently.ts';
import { type CommittedOffset, deleteOffsets, fetchOffsets } from '../../client/admin/committed-offsets.ts';
import {
  deleteGroup,
  describeGroup,
  type GroupDescription,
  type GroupMember,
  isOfConsumers,
  type ListedGroup,
  listGroups,
} from '../../client/admin/groups.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { Coordinators } from '../../client/cluster/coordinator.ts';
import { toKafkaError } from '../../client/error-text.ts';
import { OffsetSpec, partitionKey, type TopicPartition } from '../../client/offsets.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { mayHaveMembers } from '../../protocol/group-state.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { type ListingOptions, listFromCoordinators } from '../completeness/coordinator-listing.ts';
import { type Gap, isDeleted, type Listing, numberOf } from '../completeness/gap.ts';
import { lowerBound, type Measured, measured, sumOf } from '../completeness/measured.ts';
import { lookUpOffsets } from '../completeness/offset-lookup.ts';
import { inOrder } from '../topics/partition-list.ts';
import { partitionLag, rebalanceGaps } from './partition-lag.ts';

/** The connection that the group functions use. Pass `client.admin`. */
export interface GroupsClient {
  readonly cluster: ClusterClient;
  readonly coordinators: Coordinators;
}

/**
 * Lists consumer groups with the classic or the consumer protocol. Kafka Connect groups and share groups are excluded.
 */
export async function listConsumerGroups(
  { cluster }: Pick<GroupsClient, 'cluster'>,
  filter: { readonly states?: readonly string[]; readonly types?: readonly string[] } = {},
  options: ListingOptions = {},
): Promise<Listing<ListedGroup>> {
  const { states, types = [] } = filter;
  const wanted = types.map((type) => type.toLowerCase());
  const isConsumerGroup = (group: ListedGroup) => {
    const type = group.type.toLowerCase();
    const isSelected = wanted.length === 0 || wanted.includes(type);
    return isSelected && isOfConsumers(group) && (type === '' || type === 'classic' || type === 'consumer');
  };
  return listFromCoordinators(cluster, 'groups', options, async (silence) =>
    (await listGroups(cluster, states === undefined ? {} : { states }, silence)).filter(isConsumerGroup),
  );
}

/** A consumer group's position in one partition. */
export interface PartitionLag extends TopicPartition {
  /** The committed offset. Undefined if the group has not committed one. */
  readonly currentOffset: number | undefined;
  /** Undefined if the leader did not respond. */
  readonly logEndOffset: number | undefined;
  /** The number of unread records. Undefined if either offset is unknown, and negative for a commit past the end. */
  readonly lag: number | undefined;
  readonly leaderEpoch: number | undefined;
  /** The member that the partition is assigned to. */
  readonly member: GroupMember | undefined;
}

/** The result of `groupLag`. */
export interface GroupLag {
  readonly group: GroupDescription;
  /** The sum over the partitions whose lag is known. It is a lower bound unless `total` is exact. */
  readonly lag: number;
  /** The lag of the group, with the partitions in which it is unknown and why. */
  readonly total: Measured;
  readonly partitions: readonly PartitionLag[];
}

function lagOf(currentOffset: number | undefined, logEndOffset: number | undefined): number | undefined {
  return currentOffset === undefined || logEndOffset === undefined ? undefined : logEndOffset - currentOffset;
}

/** Connects to the leaders beside the coordinator, for a job that goes on to look up offsets. The job reports a failure. */
export function connectForOffsets({ cluster }: GroupsClient): void {
  if (cluster.metadata.brokers.length > 0) cluster.connectAhead();
  else
    cluster
      .refresh([])
      .then(() => cluster.connectAhead())
      .catch(() => undefined);
}

/** Looks up the leaders of the partitions, unless their topics are known. */
export async function lookUpNewTopics({ cluster }: GroupsClient, partitions: Iterable<TopicPartition>): Promise<void> {
  const topics = [...new Set(Array.from(partitions, ({ topic }) => topic))];
  const unknown = topics.filter((topic) => cluster.metadata.topic(topic) === undefined);
  if (unknown.length > 0) await cluster.refresh(unknown);
}

async function committedOffsets(client: GroupsClient, group: string): Promise<Map<string, CommittedOffset>> {
  const committed = await fetchOffsets(client.cluster, client.coordinators, group);
  await lookUpNewTopics(client, committed.values());
  return committed;
}

async function partitionLags(
  { cluster }: GroupsClient,
  group: GroupDescription,
  committed: ReadonlyMap<string, CommittedOffset>,
): Promise<Omit<GroupLag, 'group' | 'lag'>> {
  const partitions = new Map<string, TopicPartition>();
  const members = new Map<string, GroupMember>();
  for (const member of group.members) {
    for (const { topic, partition } of member.assignment) {
      members.set(partitionKey(topic, partition), member);
      partitions.set(partitionKey(topic, partition), { topic, partition });
    }
  }
  for (const [key, { topic, partition }] of committed) partitions.set(key, { topic, partition });
  const uncommitted = [...partitions].flatMap(([key, partition]) => (committed.has(key) ? [] : [partition]));
  const [ends, starts] = await Promise.all([
    lookUpOffsets(cluster, [...partitions.values()], OffsetSpec.latest, { what: 'lag' }),
    lookUpOffsets(cluster, uncommitted, OffsetSpec.earliest, { what: 'lag' }),
  ]);
  const lags: Measured[] = [];
  const rows = [...partitions].map(([key, partition]) => {
    const { offset: currentOffset, leaderEpoch } = committed.get(key) ?? {};
    const end = ends.get(key) as number | Gap;
    if (!isDeleted(end))
      lags.push(partitionLag(group.id, { ...partition, offset: currentOffset }, starts.get(key), end));
    const logEndOffset = numberOf(end);
    const lag = lagOf(currentOffset, logEndOffset);
    return { ...partition, currentOffset, logEndOffset, lag, leaderEpoch, member: members.get(key) };
  });
  const total = sumOf([...lags, ...rebalanceGaps(group, rows.length).map(measured)]);
  return { total, partitions: inOrder(rows) };
}

/**
 * Returns a consumer group's lag, with the committed offset, log end offset and assigned member of each partition.
 * Rejects if the group does not exist.
 */
export async function groupLag(client: GroupsClient, group: string): Promise<GroupLag> {
  connectForOffsets(client);
  const [described, committed] = await allInOrder([
    describeGroup(client.cluster, client.coordinators, group),
    committedOffsets(client, group),
  ]);
  const { total, partitions } = await partitionLags(client, described, committed);
  return { group: described, lag: lowerBound(total) ?? 0, total, partitions };
}

export interface DeletedGroups {
  readonly deleted: readonly string[];
  readonly failed: readonly { readonly group: string; readonly error: KafkaError }[];
}

/** Predicts the error that deleting the group would return. */
async function predictDeleteError(client: GroupsClient, group: string): Promise<KafkaError | null> {
  const { state } = await describeGroup(client.cluster, client.coordinators, group);
  return mayHaveMembers({ state }) ? toKafkaError(ErrorCode.NON_EMPTY_GROUP) : null;
}

/** Deletes groups. With `validateOnly`, nothing is deleted and the expected results are returned. */
export async function deleteConsumerGroups(
  client: GroupsClient,
  groups: readonly string[],
  { validateOnly = false }: { readonly validateOnly?: boolean } = {},
): Promise<DeletedGroups> {
  const outcomes = await mapTogether(groups, async (group) => {
    try {
      return {
        group,
        error: await (validateOnly ? predictDeleteError(client, group) : deleteGroup(client.coordinators, group)),
      };
    } catch (error) {
      // Without the Describe permission, the lookup of the coordinator fails. The other groups must still be deleted.
      if (error instanceof KafkaError && (validateOnly || error.code === ErrorCode.GROUP_AUTHORIZATION_FAILED))
        return { group, error };
      throw error;
    }
  });
  return {
    deleted: outcomes.flatMap(({ group, error }) => (error === null ? [group] : [])),
    failed: outcomes.flatMap(({ group, error }) => (error === null ? [] : [{ group, error }])),
  };
}

/** A topic, or some of its partitions. */
export interface TopicSelection {
  readonly topic: string;
  readonly partitions?: readonly number[] | undefined;
}

export interface DeletedOffsets {
  readonly group: string;
  /** An error that applies to the whole group. */
  readonly error: KafkaError | null;
  /** `partition` is undefined when the topic does not exist. */
  readonly partitions: readonly {
    readonly topic: string;
    readonly partition: number | undefined;
    readonly error: KafkaError | null;
  }[];
}

/** Deletes committed offsets. With `validateOnly`, nothing is deleted and the result lists the affected partitions. */
export async function deleteConsumerGroupOffsets(
  client: GroupsClient,
  group: string,
  topics: readonly TopicSelection[],
  { validateOnly = false }: { readonly validateOnly?: boolean } = {},
): Promise<DeletedOffsets> {
  const { cluster, coordinators } = client;
  await cluster.refresh([...new Set(topics.map(({ topic }) => topic))]);
  const selected: TopicPartition[] = [];
  const missing: DeletedOffsets['partitions'][number][] = [];
  for (const { topic, partitions } of topics) {
    const view = cluster.metadata.topic(topic);
    if (partitions !== undefined) selected.push(...partitions.map((partition) => ({ topic, partition })));
    else if (view === undefined || view.errorCode !== 0) {
      const error = toKafkaError(view?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      missing.push({ topic, partition: undefined, error });
    } else selected.push(...view.partitions.map(({ partition }) => ({ topic, partition })));
  }
  const withError = (error: KafkaError | null) => [
    ...missing,
    ...selected.map((partition) => ({ ...partition, error })),
  ];
  if (validateOnly || selected.length === 0) return { group, error: null, partitions: withError(null) };
  try {
    const outcomes = await deleteOffsets(coordinators, group, selected);
    const deleted = [...outcomes.values()].map(({ partition, error }) => ({ ...partition, error }));
    return { group, error: null, partitions: [...missing, ...deleted] };
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    return { group, error, partitions: withError(error) };
  }
}
