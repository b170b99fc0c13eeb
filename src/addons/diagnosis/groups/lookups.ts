/** The requests about consumers and transactions that a diagnosis sends in addition to a sample. */
import { optional } from '../../../admin/cluster/snapshot.ts';
import { BRIEF_WAITS, type FoundOffsets, lookUpOffsets } from '../../../admin/completeness/offset-lookup.ts';
import { findHangingTransactions, listAllTransactions } from '../../../admin/transactions.ts';
import { brokerConfigValues } from '../../../client/admin/configs.ts';
import { type ClientQuotas, describeClientQuotas, QUOTA_ENTITIES } from '../../../client/admin/quotas.ts';
import { describeProducers, describeTransaction, type ProducerState } from '../../../client/admin/transactions.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { Coordinators } from '../../../client/cluster/coordinator.ts';
import { toKafkaError } from '../../../client/error-text.ts';
import { OffsetSpec, partitionKey, type TopicPartition } from '../../../client/offsets.ts';
import type { RecordPlace } from '../../../client/record-times.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { BatchChange } from '../evidence.ts';
import { each, type Lookup, seldom } from '../lookup-cache.ts';
import { type NextRecord, nextRecord } from '../record-lookups.ts';
import { batchChange, type StallPlace } from './batch-change.ts';
import { type GroupHistory, type HistoryRange, readHistories } from './history.ts';

const OFFSETS_RETENTION_KEY = 'offsets.retention.minutes';

export interface TransactionOwner {
  readonly transactionalId: string | null;
  readonly isHanging: boolean;
  /** By the coordinator's clock. */
  readonly startedAtMs?: number | undefined;
}

export interface GroupLookups {
  readonly producers: Lookup<TopicPartition, readonly ProducerState[]>;
  /** The offset is the start of the transaction. */
  readonly transactionOwner: Lookup<RecordPlace & { readonly producerId: number }, TransactionOwner>;
  readonly nextRecord: Lookup<RecordPlace, NextRecord>;
  readonly batchChange: Lookup<StallPlace, BatchChange>;
  /** The last stable offsets. The one suspect is the list of all partitions. */
  readonly stableOffsets: Lookup<readonly TopicPartition[], FoundOffsets>;
  readonly groupHistory: Lookup<HistoryRange, GroupHistory>;
  /** The quotas of all users and client IDs. */
  readonly clientQuotas: Lookup<null, readonly ClientQuotas[]>;
  readonly isTopicMissing: Lookup<string, boolean>;
  readonly offsetsRetentionMs: Lookup<number, number>;
}

export const MAX_GROUP_SUSPECTS: Readonly<Record<keyof GroupLookups, number>> = {
  producers: 2_000,
  transactionOwner: 20,
  nextRecord: 200,
  batchChange: 200,
  stableOffsets: 1,
  groupHistory: 10_000,
  clientQuotas: 1,
  isTopicMissing: 1_000,
  offsetsRetentionMs: 1,
};

export function groupLookups(cluster: ClusterClient): GroupLookups {
  const transactions = { cluster, coordinators: new Coordinators(cluster, 'transaction') };
  return {
    producers: async (partitions) => {
      const found = await describeProducers(cluster, partitions);
      return partitions.map(({ topic, partition }) => found.get(partitionKey(topic, partition)));
    },
    transactionOwner: each(async ({ topic, partition, offset, producerId }: RecordPlace & { producerId: number }) => {
      const options = { waits: BRIEF_WAITS };
      const filter = { topic, partition, olderThanMs: Number.NEGATIVE_INFINITY };
      const hanging = await findHangingTransactions(transactions, filter, options);
      const isDenied = hanging.gaps.some(({ reason }) => reason === 'denied');
      const listed = await listAllTransactions(cluster, { producerIds: [producerId] }, options);
      const transactionalId = listed.found[0]?.transactionalId ?? null;
      if (transactionalId === null && hanging.gaps.length > 0) {
        return toKafkaError(
          isDenied ? ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED : ErrorCode.COORDINATOR_NOT_AVAILABLE,
        );
      }
      const startsHere = (producer: ProducerState) => producer.transactionStartOffset === offset;
      if (!hanging.found.some(startsHere)) {
        const described =
          transactionalId === null
            ? undefined
            : await optional(describeTransaction(cluster, transactions.coordinators, transactionalId));
        return {
          transactionalId,
          isHanging: false,
          startedAtMs: described && described.startTimeMs > 0 ? described.startTimeMs : undefined,
        };
      }
      // The coordinator does not know a transaction that has just ended either.
      const [states] = (await describeProducers(cluster, [{ topic, partition }])).values();
      return states instanceof Error ? states : { transactionalId, isHanging: states?.some(startsHere) ?? false };
    }),
    nextRecord: each((place: RecordPlace) => nextRecord(cluster, place)),
    batchChange: seldom(
      1_000,
      each((place: StallPlace) => batchChange(cluster, place)),
    ),
    stableOffsets: each((partitions: readonly TopicPartition[]) =>
      lookUpOffsets(cluster, partitions, OffsetSpec.latest, {
        what: 'offsets',
        waits: BRIEF_WAITS,
        readCommitted: true,
      }),
    ),
    groupHistory: (ranges) => readHistories(cluster, ranges),
    clientQuotas: each(async () => {
      const filters = QUOTA_ENTITIES.filter((types) => !types.includes('ip')).map((types) =>
        types.map((type) => ({ type })),
      );
      return (await Promise.all(filters.map((filter) => describeClientQuotas(cluster, filter)))).flat();
    }),
    isTopicMissing: async (names) => {
      const codes = new Map((await cluster.refresh(names)).topics.map(({ name, errorCode }) => [name, errorCode]));
      const missing: unknown[] = [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.INVALID_TOPIC_EXCEPTION];
      return names.map((name) => missing.includes(codes.get(name)));
    },
    offsetsRetentionMs: each(async (id: number) => {
      const values = await brokerConfigValues(cluster, id, [OFFSETS_RETENTION_KEY]);
      return values instanceof Map ? 60_000 * Number(values.get(OFFSETS_RETENTION_KEY)) || undefined : values;
    }),
  };
}
