/**
 * Finds and aborts hanging transactions. A hanging transaction is open in a partition but unknown to its coordinator,
 * so nothing will complete it. It blocks `read_committed` consumers until an administrator aborts it.
 */
import { listTopics } from '../client/admin/topics.ts';
import {
  describeProducers,
  describeTransaction,
  listTransactions,
  type ProducerState,
  type TransactionToAbort,
} from '../client/admin/transactions.ts';
import type { ClusterClient } from '../client/cluster/cluster-client.ts';
import type { Coordinators } from '../client/cluster/coordinator.ts';
import { toKafkaError } from '../client/error-text.ts';
import { partitionKey, type TopicPartition } from '../client/offsets.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';

/** The maximum number of partitions per request. */
const BATCH = 500;

export interface TransactionsClient {
  readonly cluster: ClusterClient;
  /** The transaction coordinators. */
  readonly coordinators: Coordinators;
}

export interface OpenTransaction extends ProducerState, TopicPartition {}

export interface HangingFilter {
  /** Searches the replicas of this broker. */
  readonly brokerId?: number | undefined;
  readonly topic?: string | undefined;
  readonly partition?: number | undefined;
  /** A more recent transaction may still end normally. */
  readonly olderThanMs: number;
}

export async function findHangingTransactions(
  client: TransactionsClient,
  filter: HangingFilter,
): Promise<OpenTransaction[]> {
  const candidates = await oldTransactions(client.cluster, filter);
  if (candidates.length === 0) return [];
  const producerIds = [...new Set(candidates.map(({ producerId }) => producerId))];
  const listed = await listTransactions(client.cluster, { producerIds });
  const known = new Map<number, ReadonlySet<string>>();
  for (const { producerId, transactionalId } of listed) {
    known.set(producerId, await partitionsOf(client, transactionalId));
  }
  // The coordinator will still complete the transaction in the partitions that it knows about.
  return candidates.filter((one) => !known.get(one.producerId)?.has(partitionKey(one.topic, one.partition)));
}

async function partitionsOf({ cluster, coordinators }: TransactionsClient, id: string): Promise<ReadonlySet<string>> {
  try {
    const { partitions } = await describeTransaction(cluster, coordinators, id);
    return new Set(partitions.map(({ topic, partition }) => partitionKey(topic, partition)));
  } catch (error) {
    const isGone = error instanceof KafkaError && error.code === ErrorCode.TRANSACTIONAL_ID_NOT_FOUND;
    if (isGone) return new Set();
    throw error;
  }
}

async function partitionsToSearch(
  cluster: ClusterClient,
  { brokerId, topic, partition }: HangingFilter,
): Promise<TopicPartition[]> {
  if (topic !== undefined && partition !== undefined) return [{ topic, partition }];
  const topics = topic === undefined ? (await listTopics(cluster)).map(({ name }) => name) : [topic];
  if (topic !== undefined) {
    await cluster.refresh(topics, { operation: 'describeTopics' });
    const code = cluster.metadata.topic(topic)?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (code !== ErrorCode.NONE) throw toKafkaError(code, undefined, { topic });
  }
  return topics.flatMap((name) =>
    (cluster.metadata.topic(name)?.partitions ?? [])
      .filter(({ replicas }) => brokerId === undefined || replicas.includes(brokerId))
      .map((one) => ({ topic: name, partition: one.partition })),
  );
}

async function oldTransactions(cluster: ClusterClient, filter: HangingFilter): Promise<OpenTransaction[]> {
  const partitions = await partitionsToSearch(cluster, filter);
  const nowMs = cluster.runtime.clock.nowMs();
  const found: OpenTransaction[] = [];
  for (let at = 0; at < partitions.length; at += BATCH) {
    const batch = partitions.slice(at, at + BATCH);
    const states = await describeProducers(cluster, batch, filter.brokerId);
    for (const { topic, partition } of batch) {
      const producers = states.get(partitionKey(topic, partition)) ?? [];
      if (producers instanceof KafkaError) throw producers;
      const old = producers.filter(
        (one) => one.transactionStartOffset >= 0 && nowMs - one.lastTimestamp > filter.olderThanMs,
      );
      found.push(...old.map((producer) => ({ topic, partition, ...producer })));
    }
  }
  return found;
}

/** Returns the data needed to abort the transaction that starts at the offset, or undefined if there is none. */
export async function transactionAt(
  cluster: ClusterClient,
  { topic, partition }: TopicPartition,
  startOffset: number,
): Promise<TransactionToAbort | undefined> {
  const producers = (await describeProducers(cluster, [{ topic, partition }])).get(partitionKey(topic, partition));
  if (producers instanceof KafkaError) throw producers;
  const producer = producers?.find(({ transactionStartOffset }) => transactionStartOffset === startOffset);
  if (producer === undefined) return undefined;
  const { producerId, producerEpoch, coordinatorEpoch } = producer;
  // A producer that has never completed a transaction has no coordinator epoch, so use the lowest one, 0.
  return { topic, partition, producerId, producerEpoch, coordinatorEpoch: Math.max(0, coordinatorEpoch) };
}
