/** The requests that a diagnosis sends in addition to a sample. Each takes many suspects, and none changes anything. */
import { isUtf8 } from 'node:buffer';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { describeQuorum } from '../../client/admin/cluster.ts';
import { configValues, ResourceType } from '../../client/admin/configs.ts';
import { listReassignments } from '../../client/admin/partitions.ts';
import { fetchReplicas } from '../../client/admin/replica-fetch.ts';
import { describeProducers, type ProducerState } from '../../client/admin/transactions.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { Coordinators } from '../../client/cluster/coordinator.ts';
import { toKafkaError } from '../../client/error-text.ts';
import { partitionKey, type TopicPartition } from '../../client/offsets.ts';
import type { RecordPlace } from '../../client/record-times.ts';
import { SLOW_DISKS_KEY } from '../../config/status-keys.ts';
import { isControlAt, wholeBatchSize } from '../../protocol/batch/batch.ts';
import { RecordCursor } from '../../protocol/batch/record.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { gapError } from '../completeness/gap-summary.ts';
import { BRIEF_WAITS } from '../completeness/offset-lookup.ts';
import { findHangingTransactions, listAllTransactions } from '../transactions.ts';

const TOPIC_KEYS = ['min.insync.replicas', 'cleanup.policy', 'retention.ms', 'retention.bytes'];
const AUTO_ELECTION_KEY = 'auto.leader.rebalance.enable';
const KEY_FETCH_BYTES = 1 << 20;
const MAX_KEY_BYTES = 200;

export interface TopicLimits {
  readonly minIsr: number;
  /** Negative if there is no limit, or the topic is only compacted. */
  readonly retentionMs: number;
  readonly retentionBytes: number;
}

export interface BrokerStatus {
  /** How long each slow log directory has been slow. Undefined if the broker does not report it. */
  readonly slowDisks: Readonly<Record<string, number>> | undefined;
  readonly electsPreferred: boolean;
}

export interface TransactionOwner {
  readonly transactionalId: string | null;
  readonly isHanging: boolean;
}

/** The results are in the order of the suspects. An error applies to one suspect. */
export type Lookup<Suspect, Result> = (
  suspects: readonly Suspect[],
) => Promise<readonly (Result | Error | undefined)[]>;

export interface Lookups {
  readonly topicLimits: Lookup<string, TopicLimits>;
  readonly brokerStatus: Lookup<number, BrokerStatus>;
  /** The brokers that a reassignment is adding to the partition. */
  readonly addingReplicas: Lookup<TopicPartition, readonly number[]>;
  /** The time since the voter last fetched. Null if it has not fetched from the current leader. */
  readonly voterSilenceMs: Lookup<number, number | null>;
  readonly producers: Lookup<TopicPartition, readonly ProducerState[]>;
  readonly transactionOwner: Lookup<TopicPartition & { readonly producerId: number }, TransactionOwner>;
  /** The most frequent key from the offset on. Null if the records have no keys. */
  readonly topKey: Lookup<RecordPlace, { readonly text: string; readonly share: number } | null>;
}

function each<Suspect, Result>(lookUp: (suspect: Suspect) => Promise<Result | Error | undefined>) {
  return (suspects: readonly Suspect[]) =>
    mapConcurrently(suspects, (one) => lookUp(one).catch((error: Error) => error));
}

async function topKey(cluster: ClusterClient, place: RecordPlace) {
  const key = partitionKey(place.topic, place.partition);
  const errors = new Map<string, number>();
  const node = cluster.metadata.partition(place.topic, place.partition)?.leader ?? -1;
  const options = { node, maxBytes: KEY_FETCH_BYTES, maxWaitMs: 0, asConsumer: true, errors };
  const bytes = (await fetchReplicas(cluster, [place], options)).get(key)?.records;
  if (bytes === undefined) throw toKafkaError(errors.get(key) ?? ErrorCode.UNKNOWN_SERVER_ERROR);
  const records = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const counts = new Map<string, number>();
  let total = 0;
  for (let at = 0, size = wholeBatchSize(records, 0, records.length); size > 0; ) {
    const cursor = isControlAt(records, at) ? undefined : RecordCursor.open(records, at);
    while (cursor?.next()) {
      const text = cursor.key?.toString('latin1');
      if (text !== undefined) counts.set(text, (counts.get(text) ?? 0) + 1);
      total++;
    }
    at += size;
    size = wholeBatchSize(records, at, records.length);
  }
  const [top] = [...counts].sort((a, b) => b[1] - a[1]);
  return top === undefined ? null : { text: keyText(Buffer.from(top[0], 'latin1')), share: top[1] / total };
}

function keyText(key: Buffer): string {
  const isText = isUtf8(key) && !key.some((byte) => byte < 0x20);
  const shown = key.subarray(0, MAX_KEY_BYTES);
  return `${isText ? shown.toString() : `0x${shown.toString('hex')}`}${shown.length < key.length ? '…' : ''}`;
}

export function clusterLookups(cluster: ClusterClient): Lookups {
  const transactions = { cluster, coordinators: new Coordinators(cluster, 'transaction') };
  return {
    topicLimits: async (topics) => {
      const found = await configValues(cluster, 'any', ResourceType.topic, topics, TOPIC_KEYS);
      return found.map((values) => {
        if (values instanceof Error) return values;
        const limit = (key: string) =>
          values.get('cleanup.policy')?.includes('delete') ? Number(values.get(key) ?? -1) : -1;
        const minIsr = Number(values.get('min.insync.replicas') ?? 1);
        return { minIsr, retentionMs: limit('retention.ms'), retentionBytes: limit('retention.bytes') };
      });
    },
    brokerStatus: each(async (id: number) => {
      const keys = [SLOW_DISKS_KEY, AUTO_ELECTION_KEY];
      const [values] = await configValues(cluster, id, ResourceType.broker, [String(id)], keys);
      if (!(values instanceof Map)) return values as Error;
      const slow = values.get(SLOW_DISKS_KEY);
      return {
        slowDisks: slow ? JSON.parse(slow) : undefined,
        electsPreferred: values.get(AUTO_ELECTION_KEY) !== 'false',
      };
    }),
    addingReplicas: async (partitions) => {
      const moves = await listReassignments(cluster);
      const adding = new Map(moves.map((move) => [partitionKey(move.topic, move.partition), move.adding]));
      return partitions.map(({ topic, partition }) => adding.get(partitionKey(topic, partition)) ?? []);
    },
    voterSilenceMs: async (ids) => {
      const { leaderId, voters } = await describeQuorum(cluster, { purpose: 'quorum ' });
      const fetchedAtMs = (id: number) =>
        Number(voters.find(({ replicaId }) => replicaId === id)?.lastFetchTimestamp ?? -1);
      // The leader reports its own clock as its fetch time.
      const nowMs = fetchedAtMs(leaderId);
      return ids.map((id) => (nowMs <= 0 ? undefined : fetchedAtMs(id) > 0 ? nowMs - fetchedAtMs(id) : null));
    },
    producers: async (partitions) => {
      const found = await describeProducers(cluster, partitions);
      return partitions.map(({ topic, partition }) => found.get(partitionKey(topic, partition)));
    },
    transactionOwner: each(async ({ topic, partition, producerId }: TopicPartition & { producerId: number }) => {
      const options = { waits: BRIEF_WAITS };
      const filter = { topic, partition, olderThanMs: Number.NEGATIVE_INFINITY };
      const hanging = await findHangingTransactions(transactions, filter, options);
      const listed = await listAllTransactions(cluster, { producerIds: [producerId] }, options);
      const transactionalId = listed.found[0]?.transactionalId ?? null;
      if (transactionalId === null && listed.gaps[0] !== undefined) throw gapError(listed.gaps[0]);
      return { transactionalId, isHanging: hanging.found.some((one) => one.producerId === producerId) };
    }),
    topKey: each((place: RecordPlace) => topKey(cluster, place)),
  };
}
