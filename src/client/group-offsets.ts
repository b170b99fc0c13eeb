/** Fetches the positions of many groups with a few requests per broker, instead of one per group. */

import { chunksOf } from '../base/lists.ts';
import { api } from '../network/api.ts';
import { ErrorCode, isCoordinatorGone } from '../protocol/error-codes.ts';
import { mayHaveMembers } from '../protocol/group-state.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import {
  describeShareGroupOffsetsRequest,
  describeShareGroupOffsetsResponse,
} from '../protocol/messages/describe-share-group-offsets.ts';
import { askAllBrokers, type Silence } from './admin/all-brokers.ts';
import { fetchOffsets, OFFSET_FETCH } from './admin/committed-offsets.ts';
import {
  classicAssignments,
  consumerAssignments,
  type GroupMembers,
  isOfConsumers,
  type ListedGroup,
  listGroupsOf,
} from './admin/groups.ts';
import { shareAssignments } from './admin/share-groups.ts';
import { streamsAssignments } from './admin/streams-groups.ts';
import type { CallOptions, ClusterClient } from './cluster/cluster-client.ts';
import { Coordinators } from './cluster/coordinator.ts';
import { toKafkaError } from './error-text.ts';
import { partitionKey, type TopicPartition } from './offsets.ts';
import { isUnreachable } from './unreachable-error.ts';

const DESCRIBE_SHARE_OFFSETS = api(describeShareGroupOffsetsRequest, describeShareGroupOffsetsResponse);
/** Earlier versions take a single group. Versions after 9 identify topics by id instead of by name. */
const FIRST_BATCHED_VERSION = 8;
const LAST_VERSION_WITH_NAMES = 9;
/** The number of groups per request. It is limited, because the response lists every partition of each group. */
const GROUPS_PER_REQUEST = 200;
const SHARE_OFFSETS_MS = 10_000;

export interface GroupPosition extends TopicPartition {
  /** The committed offset, or the start offset of a share group. Undefined if the group has none in this partition. */
  readonly offset: number | undefined;
  /** The lag that the broker reports for a share group. It excludes records that were acknowledged out of order. */
  readonly lag?: number | undefined;
  /** Why the offset could not be read. */
  readonly errorCode?: number | undefined;
}

export interface GroupOffsets {
  readonly group: ListedGroup;
  readonly offsets: readonly GroupPosition[];
  /** Undefined for an empty group and a group that does not consume. */
  readonly members?: GroupMembers | undefined;
  /** Why the offsets or the assignment of the group could not be read, so that partitions may be missing. */
  readonly errorCode?: number | undefined;
}

type FetchPositions = (
  cluster: ClusterClient,
  groups: readonly ListedGroup[],
  options: CallOptions,
) => Promise<GroupOffsets[]>;

/** Returns the positions of all selected groups, in the partitions that have an offset or are assigned to a member. */
export async function offsetsOfGroups(
  cluster: ClusterClient,
  isSelected: (group: ListedGroup) => boolean = () => true,
  silence: Silence = {},
): Promise<GroupOffsets[]> {
  const deadline = cluster.deadline();
  const operation = 'listConsumerGroupOffsets';
  await cluster.refresh([], { deadline, operation });
  const perBroker = await askAllBrokers(cluster, { ...silence, deadline, operation }, async (options) => {
    const groups = (await listGroupsOf(cluster, {}, options, silence)).filter(isSelected);
    const found: Promise<GroupOffsets[]>[] = [];
    for (const [type, list] of Map.groupBy(groups, ({ type }) => type)) {
      const fetch: FetchPositions = type === 'Share' ? sharePositions : consumerPositions;
      for (const some of chunksOf(list, GROUPS_PER_REQUEST)) found.push(fetch(cluster, some, options));
    }
    return (await Promise.all(found)).flat();
  });
  return perBroker.flat();
}

/** Throws if the group's coordinator has moved, so that all brokers are asked again. A deleted group has no error. */
function groupErrorCode(code: number): number | undefined {
  if (isCoordinatorGone(code)) throw toKafkaError(code);
  return code === 0 || code === ErrorCode.GROUP_ID_NOT_FOUND ? undefined : code;
}

/** All `groups` have the same type. */
async function consumerPositions(
  cluster: ClusterClient,
  groups: readonly ListedGroup[],
  options: CallOptions,
): Promise<GroupOffsets[]> {
  const type = groups[0]?.type;
  const describe =
    type === 'Streams' ? streamsAssignments : type === 'Consumer' ? consumerAssignments : classicAssignments;
  const active = groups.filter((group) => mayHaveMembers(group) && (type === 'Streams' || isOfConsumers(group)));
  const ids = active.map(({ id }) => id);
  const [assignments, committed] = await Promise.all([
    ids.length === 0 ? undefined : describe(cluster, ids, options),
    committedOffsets(cluster, groups, options),
  ]);
  return committed.map((found) => {
    const members = assignments?.get(found.group.id);
    if (typeof members === 'number') return { ...found, errorCode: found.errorCode ?? groupErrorCode(members) };
    if (members === undefined || found.errorCode !== undefined) return found;
    if (members.assigned.length === 0) return { ...found, members };
    const held = members.assigned.map(({ topic, partition }) => ({ topic, partition, offset: undefined }));
    const positions = [...held, ...found.offsets];
    const byPartition = new Map(
      positions.map((position) => [partitionKey(position.topic, position.partition), position]),
    );
    return { ...found, members, offsets: [...byPartition.values()] };
  });
}

async function committedOffsets(
  cluster: ClusterClient,
  groups: readonly ListedGroup[],
  options: CallOptions,
): Promise<GroupOffsets[]> {
  const request = { groups: groups.map(({ id }) => ({ groupId: id, topics: null })) };
  const versions = { minVersion: FIRST_BATCHED_VERSION, maxVersion: LAST_VERSION_WITH_NAMES };
  const link = await cluster.link(options.node as number, options.deadline);
  if ((link.version(OFFSET_FETCH) ?? 0) < FIRST_BATCHED_VERSION) return offsetsPerGroup(cluster, groups);
  const response = await cluster.call(OFFSET_FETCH, request, { ...options, ...versions });
  const results = new Map(response.groups.map((result) => [result.groupId, result]));
  return groups.map((group) => {
    const { errorCode = 0, topics = [] } = results.get(group.id) ?? {};
    const offsets = topics.flatMap(({ name: topic, partitions }) =>
      partitions.flatMap(({ partitionIndex: partition, committedOffset: offset, errorCode }): GroupPosition[] => {
        if (errorCode !== 0) return [{ topic, partition, offset: undefined, errorCode }];
        return offset < 0 ? [] : [{ topic, partition, offset }];
      }),
    );
    return { group, offsets, errorCode: groupErrorCode(errorCode) };
  });
}

async function sharePositions(
  cluster: ClusterClient,
  groups: readonly ListedGroup[],
  options: CallOptions,
): Promise<GroupOffsets[]> {
  const ids = groups.filter(mayHaveMembers).map(({ id }) => id);
  const assignments = ids.length === 0 ? undefined : await shareAssignments(cluster, ids, options);
  return (await startOffsets(cluster, groups, options)).map((found) => {
    const members = assignments?.get(found.group.id);
    return typeof members === 'object' ? { ...found, members } : found;
  });
}

/** Share state is kept by other brokers than the group, so no error here means that the group has moved. */
async function startOffsets(
  cluster: ClusterClient,
  groups: readonly ListedGroup[],
  options: CallOptions,
): Promise<GroupOffsets[]> {
  const request = { groups: groups.map(({ id }) => ({ groupId: id, topics: null })) };
  // Apache Kafka holds the request while the leader of one of the partitions does not respond. That must neither block
  // the connection nor count against this broker, which has just listed the groups.
  const timeoutMs = Math.min(SHARE_OFFSETS_MS, (options.deadline?.leftMs ?? SHARE_OFFSETS_MS) / 2);
  const response = await cluster
    .call(DESCRIBE_SHARE_OFFSETS, request, { ...options, purpose: 'share offsets ', timeoutMs })
    .catch((error: unknown) => {
      if (!isUnreachable(error) || cluster.isClosed) throw error;
    });
  if (response === undefined) {
    return groups.map((group) => ({ group, offsets: [], errorCode: ErrorCode.REQUEST_TIMED_OUT }));
  }
  const results = new Map(response.groups.map((result) => [result.groupId, result]));
  return groups.map((group) => {
    const { errorCode = ErrorCode.UNKNOWN_SERVER_ERROR, topics = [] } = results.get(group.id) ?? {};
    const offsets = topics.flatMap(({ topicName: topic, partitions }) =>
      partitions.flatMap(({ partitionIndex: partition, startOffset, lag, errorCode }): GroupPosition[] => {
        if (errorCode !== 0) return [{ topic, partition, offset: undefined, errorCode }];
        if (startOffset >= 0) return [{ topic, partition, offset: startOffset, lag: lag < 0 ? undefined : lag }];
        return mayHaveMembers(group) ? [{ topic, partition, offset: undefined }] : [];
      }),
    );
    const hasFailed = errorCode !== 0 && errorCode !== ErrorCode.GROUP_ID_NOT_FOUND;
    return { group, offsets, errorCode: hasFailed ? errorCode : undefined };
  });
}

async function offsetsPerGroup(cluster: ClusterClient, groups: readonly ListedGroup[]): Promise<GroupOffsets[]> {
  const coordinators = new Coordinators(cluster);
  return Promise.all(
    groups.map(async (group) => {
      try {
        return { group, offsets: [...(await fetchOffsets(cluster, coordinators, group.id)).values()] };
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
        return { group, offsets: [], errorCode: groupErrorCode(error.code) };
      }
    }),
  );
}
