/** Fetches the committed offsets of many groups with a few requests per broker, instead of one per group. */
import { api } from '../network/api.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import {
  describeShareGroupOffsetsRequest,
  describeShareGroupOffsetsResponse,
} from '../protocol/messages/describe-share-group-offsets.ts';
import { offsetFetchRequest, offsetFetchResponse } from '../protocol/messages/offset-fetch.ts';
import { type AllBrokersOptions, askAllBrokers } from './admin/all-brokers.ts';
import { fetchOffsets, type ListedGroup, listGroupsOf } from './admin/groups.ts';
import type { CallOptions, ClusterClient } from './cluster/cluster-client.ts';
import { Coordinators } from './cluster/coordinator.ts';
import { toKafkaError } from './error-text.ts';
import type { TopicPartition } from './offsets.ts';

const OFFSET_FETCH = api(offsetFetchRequest, offsetFetchResponse);
const DESCRIBE_SHARE_OFFSETS = api(describeShareGroupOffsetsRequest, describeShareGroupOffsetsResponse);
/** Earlier versions take a single group. Versions after 9 identify topics by id instead of by name. */
const FIRST_BATCHED_VERSION = 8;
const LAST_VERSION_WITH_NAMES = 9;
/** The number of groups per request. It is limited, because the response lists every partition of each group. */
const GROUPS_PER_REQUEST = 200;

export interface GroupPosition extends TopicPartition {
  /** The committed offset, or the start offset of a share group. */
  readonly offset: number;
  /** The lag that the broker reports for a share group. It excludes records that were acknowledged out of order. */
  readonly lag?: number | undefined;
}

export interface GroupOffsets {
  readonly group: ListedGroup;
  readonly offsets: readonly GroupPosition[];
  /** Some start offsets of a share group could not be read. */
  readonly isIncomplete?: boolean;
}

/** Returns the positions of all selected groups. Partitions that a group has not started to read are omitted. */
export async function offsetsOfGroups(
  cluster: ClusterClient,
  isSelected: (group: ListedGroup) => boolean = () => true,
  silence: Pick<AllBrokersOptions, 'leaveOut' | 'retryUntil'> = {},
): Promise<GroupOffsets[]> {
  const deadline = cluster.deadline();
  const operation = 'listConsumerGroupOffsets';
  await cluster.refresh([], { deadline, operation });
  const perBroker = await askAllBrokers(cluster, { ...silence, deadline, operation }, async (options) => {
    const groups = (await listGroupsOf(cluster, {}, options)).filter(isSelected);
    const found: GroupOffsets[] = [];
    for (const [fetch, list] of Map.groupBy(groups, ({ type }) => (type === 'Share' ? startOffsets : batchedOffsets))) {
      for (let at = 0; at < list.length; at += GROUPS_PER_REQUEST) {
        found.push(...(await fetch(cluster, list.slice(at, at + GROUPS_PER_REQUEST), options)));
      }
    }
    return found;
  });
  return perBroker.flat();
}

async function batchedOffsets(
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
    const result = results.get(group.id);
    if (result !== undefined && result.errorCode !== 0) throw toKafkaError(result.errorCode);
    const offsets = (result?.topics ?? []).flatMap(({ name: topic, partitions }) =>
      partitions
        .filter(({ committedOffset, errorCode }) => committedOffset >= 0 && errorCode === 0)
        .map(({ partitionIndex, committedOffset }) => ({ topic, partition: partitionIndex, offset: committedOffset })),
    );
    return { group, offsets };
  });
}

/** Share state is kept by other brokers than the group, so an error marks the group as incomplete instead of failing. */
async function startOffsets(
  cluster: ClusterClient,
  groups: readonly ListedGroup[],
  options: CallOptions,
): Promise<GroupOffsets[]> {
  const request = { groups: groups.map(({ id }) => ({ groupId: id, topics: null })) };
  const response = await cluster.call(DESCRIBE_SHARE_OFFSETS, request, options);
  const results = new Map(response.groups.map((result) => [result.groupId, result]));
  return groups.map((group) => {
    const { errorCode = ErrorCode.UNKNOWN_SERVER_ERROR, topics = [] } = results.get(group.id) ?? {};
    const rows = topics.flatMap(({ topicName: topic, partitions }) => partitions.map((row) => ({ ...row, topic })));
    const offsets = rows
      .filter((row) => row.errorCode === 0 && row.startOffset >= 0)
      .map(({ topic, partitionIndex, startOffset, lag }) => {
        return { topic, partition: partitionIndex, offset: startOffset, lag: lag < 0 ? undefined : lag };
      });
    const hasFailed = errorCode !== 0 && errorCode !== ErrorCode.GROUP_ID_NOT_FOUND;
    return { group, offsets, isIncomplete: hasFailed || rows.some((row) => row.errorCode !== 0) };
  });
}

async function offsetsPerGroup(cluster: ClusterClient, groups: readonly ListedGroup[]): Promise<GroupOffsets[]> {
  const coordinators = new Coordinators(cluster);
  return Promise.all(
    groups.map(async (group) => {
      return { group, offsets: [...(await fetchOffsets(cluster, coordinators, group.id)).values()] };
    }),
  );
}
