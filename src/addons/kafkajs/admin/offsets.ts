/** The admin methods for the offsets of topics and of groups. */

import { commitOffsets, OFFSET_FETCH } from '../../../client/admin/committed-offsets.ts';
import { deleteRecords } from '../../../client/admin/partitions.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { Coordinators } from '../../../client/cluster/coordinator.ts';
import { OffsetSpec, partitionKey, requireOffsets } from '../../../client/offsets.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { mayHaveMembers } from '../../../protocol/group-state.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { Connection } from '../connection/connection.ts';
import {
  checkCodes,
  ensure,
  protocolError,
  type RetriedCodes,
  retriesExceeded,
  UNKNOWN_TOPIC,
} from '../convert-error.ts';
import {
  KafkaJSBrokerNotFound,
  KafkaJSDeleteTopicRecordsError,
  KafkaJSNonRetriableError,
  KafkaJSOffsetOutOfRange,
} from '../errors.ts';
import { flattenOffsets, parseOffset } from '../offset-text.ts';
import type { RetryPolicy } from '../retry.ts';
import type { Admin, FetchOffsetsPartition, SeekEntry } from '../types/admin.ts';
import type { Logger } from '../types/config.ts';
import { describeGroup } from './groups.ts';

/** Later versions identify topics by id. */
const LAST_VERSION_WITH_NAMES = 9;

function partitionNumbers(cluster: ClusterClient, topic: string): number[] {
  return cluster.metadata.topic(topic)?.partitions.map(({ partition }) => partition) ?? [];
}

/** Looks up a time or an `OffsetSpec` value, by default in all known partitions. */
export async function offsetsAt(
  cluster: ClusterClient,
  topic: string,
  timestamp: number,
  partitions = partitionNumbers(cluster, topic),
): Promise<SeekEntry[]> {
  const found = await requireOffsets(
    cluster,
    partitions.map((partition) => ({ topic, partition, timestamp })),
    { readCommitted: true },
  );
  return partitions.map((partition) => ({
    partition,
    offset: String(found.get(partitionKey(topic, partition))?.offset),
  }));
}

function withTopic<T>(
  connection: Connection,
  topic: string,
  call: (cluster: ClusterClient) => Promise<T>,
  retried?: RetriedCodes,
): Promise<T> {
  ensure(topic && typeof topic === 'string', `Invalid topic ${topic}`);
  return connection.use(async (cluster) => {
    await connection.loadTopics(cluster, [topic]);
    return call(cluster);
  }, retried);
}

async function deleteTopicRecords(
  cluster: ClusterClient,
  topic: string,
  partitions: SeekEntry[],
  logger: Logger,
  retry: RetryPolicy,
): Promise<void> {
  const unknown = partitions.filter(({ partition }) => cluster.metadata.partition(topic, partition) === undefined);
  if (unknown.length > 0) {
    const error = new KafkaJSBrokerNotFound('Could not find the leader for the partition', { retriable: false });
    throw new KafkaJSDeleteTopicRecordsError({ topic, partitions: unknown.map((entry) => ({ ...entry, error })) });
  }
  const results = await deleteRecords(
    cluster,
    partitions.map(({ partition, offset }) => ({ topic, partition, beforeOffset: parseOffset(offset) })),
  );
  const failed = partitions.flatMap(({ partition, offset }) => {
    const result = results.get(partitionKey(topic, partition));
    if (result instanceof KafkaError) {
      const error = protocolError(result.code, result);
      const isOutOfRange = result.code === ErrorCode.OFFSET_OUT_OF_RANGE;
      return {
        partition,
        offset,
        error: isOutOfRange ? new KafkaJSOffsetOutOfRange(error, { topic, partition }) : error,
      };
    }
    if (Number(offset) >= 0 && Number(offset) < (result ?? 0)) {
      const message =
        'The requested offset is before the earliest offset maintained on the partition - no records will be deleted from this partition';
      logger.warn(message, { topic, partition, offset });
    }
    return [];
  });
  if (failed.length === 0) return;
  const cause = new KafkaJSDeleteTopicRecordsError({ topic, partitions: failed });
  throw cause.retriable ? retriesExceeded(cause, retry) : new KafkaJSNonRetriableError(cause, { cause });
}

type TopicOffsetMethods = Pick<Admin, 'fetchTopicOffsets' | 'fetchTopicOffsetsByTimestamp' | 'deleteTopicRecords'>;

export function topicOffsetMethods(connection: Connection, logger: Logger): TopicOffsetMethods {
  return {
    fetchTopicOffsets: async (topic) =>
      withTopic(
        connection,
        topic,
        async (cluster) => {
          const [highs, lows] = await Promise.all([
            offsetsAt(cluster, topic, OffsetSpec.latest),
            offsetsAt(cluster, topic, OffsetSpec.earliest),
          ]);
          return highs.map(({ partition, offset }, index) => ({
            partition,
            offset,
            high: offset,
            low: lows[index]!.offset,
          }));
        },
        UNKNOWN_TOPIC,
      ),

    fetchTopicOffsetsByTimestamp: async (topic, timestamp) =>
      withTopic(
        connection,
        topic,
        async (cluster) => {
          // The ends come first, so that no record written between the two requests is skipped.
          const ends = await offsetsAt(cluster, topic, OffsetSpec.latest);
          const found = await offsetsAt(
            cluster,
            topic,
            Math.trunc(Number(timestamp ?? OffsetSpec.latest)),
            ends.map(({ partition }) => partition),
          );
          return found.map((entry, index) => (Number(entry.offset) < 0 ? ends[index]! : entry));
        },
        UNKNOWN_TOPIC,
      ),

    async deleteTopicRecords({ topic, partitions }) {
      ensure(topic && typeof topic === 'string', `Invalid topic "${topic}"`);
      ensure(partitions?.length > 0, 'Invalid partitions');
      await withTopic(connection, topic, (cluster) =>
        deleteTopicRecords(cluster, topic, partitions, logger, connection.retry),
      );
    },
  };
}

async function setOffsets(
  cluster: ClusterClient,
  groupId: string,
  topic: string,
  partitions: SeekEntry[],
): Promise<void> {
  const { state } = await describeGroup(cluster, groupId);
  ensure(!mayHaveMembers({ state }), `The consumer group must have no running instances, current state: ${state}`);
  const outcomes = await commitOffsets(new Coordinators(cluster), groupId, flattenOffsets([{ topic, partitions }]));
  for (const { error } of outcomes.values()) if (error !== null) throw error;
}

/** Unlike the client's `fetchOffsets`, this keeps the negative offsets that `resetOffsets` stores. */
async function committedOffsets(cluster: ClusterClient, groupId: string, names: readonly string[]) {
  const topics =
    names.length === 0 ? null : names.map((name) => ({ name, partitionIndexes: partitionNumbers(cluster, name) }));
  const { groups } = await new Coordinators(cluster).call(
    groupId,
    OFFSET_FETCH,
    { groups: [{ groupId, topics }] },
    {
      codeOf: (response) => response.groups[0]?.errorCode ?? 0,
      maxVersion: LAST_VERSION_WITH_NAMES,
      operation: 'fetchOffsets',
    },
  );
  checkCodes(groups);
  return groups[0]!.topics.map(({ name, partitions }) => {
    checkCodes(partitions);
    return {
      topic: name,
      partitions: partitions.map((partition) => ({
        partition: partition.partitionIndex,
        offset: String(partition.committedOffset),
        metadata: partition.metadata || null,
      })),
    };
  });
}

/** Replaces -1 and -2 with the end and the beginning of the partition, and commits the result. */
async function resolve(
  cluster: ClusterClient,
  groupId: string,
  topic: string,
  partitions: FetchOffsetsPartition[],
): Promise<void> {
  const unresolved = partitions.filter(({ offset }) => Number(offset) < 0);
  if (unresolved.length === 0) return;
  for (const [spec, list] of Map.groupBy(unresolved, ({ offset }) => Number(offset))) {
    const found = await offsetsAt(
      cluster,
      topic,
      spec,
      list.map(({ partition }) => partition),
    );
    for (const [index, entry] of list.entries()) entry.offset = found[index]!.offset;
  }
  await setOffsets(cluster, groupId, topic, unresolved);
}

export function groupOffsetMethods(
  connection: Connection,
): Pick<Admin, 'fetchOffsets' | 'setOffsets' | 'resetOffsets'> {
  const change = (groupId: string, topic: string, partitions: SeekEntry[]) =>
    connection.use((cluster) => setOffsets(cluster, groupId, topic, partitions), 'retriable');
  return {
    async fetchOffsets({ groupId, topics, resolveOffsets = false }) {
      ensure(groupId, `Invalid groupId ${groupId}`);
      ensure(!topics || Array.isArray(topics), 'Expected topics array to be set');
      return connection.use(async (cluster) => {
        await connection.loadTopics(cluster, topics ?? []);
        const offsets = await committedOffsets(cluster, groupId, topics ?? []);
        if (resolveOffsets)
          for (const { topic, partitions } of offsets) await resolve(cluster, groupId, topic, partitions);
        return offsets;
      });
    },

    async setOffsets({ groupId, topic, partitions }) {
      ensure(groupId, `Invalid groupId ${groupId}`);
      ensure(topic, `Invalid topic ${topic}`);
      ensure(partitions?.length > 0, 'Invalid partitions');
      await withTopic(connection, topic, () => change(groupId, topic, partitions));
    },

    async resetOffsets({ groupId, topic, earliest = false }) {
      ensure(groupId, `Invalid groupId ${groupId}`);
      const offset = String(earliest ? OffsetSpec.earliest : OffsetSpec.latest);
      await withTopic(connection, topic, (cluster) =>
        change(
          groupId,
          topic,
          partitionNumbers(cluster, topic).map((partition) => ({ partition, offset })),
        ),
      );
    },
  };
}
