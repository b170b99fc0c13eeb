/**
 * Partitions, replicas and the requests that wait for them. Metrics that depend on leadership are reported by the
 * leader.
 */
import type { Partition } from '../../broker/partition/partition.ts';
import type { BrokerParts } from '../broker/broker-node.ts';
import { type Metric, metricsOf } from './metric.ts';

/** The result of one pass over all partitions of the broker. */
interface PartitionCounts {
  led: number;
  underReplicated: number;
  underMinIsr: number;
  atMinIsr: number;
  offline: number;
  withLateTransactions: number;
  producerIds: number;
  waitingProduce: number;
  waitingFetch: number;
  waitingDeleteRecords: number;
}

export interface MeasuredPartitions extends BrokerParts {
  readonly counts: Readonly<PartitionCounts>;
}

const { counter, gauge } = metricsOf<MeasuredPartitions>();

const isUnderReplicated = ({ isr, assigned }: Partition): boolean => isr.length < assigned.length;
const isUnderMinIsr = ({ isr, requiredInsync }: Partition): boolean => isr.length < requiredInsync;
const isAtMinIsr = ({ isr, requiredInsync }: Partition): boolean => isr.length === requiredInsync;

export function measurePartitions(parts: BrokerParts): MeasuredPartitions {
  const counts: PartitionCounts = {
    led: 0,
    underReplicated: 0,
    underMinIsr: 0,
    atMinIsr: 0,
    offline: 0,
    withLateTransactions: 0,
    producerIds: 0,
    waitingProduce: 0,
    waitingFetch: 0,
    waitingDeleteRecords: 0,
  };
  const { runtime, config } = parts.services;
  const nowMs = runtime.clock.nowMs();
  const maxTimeoutMs = config['transaction.max.timeout.ms'];
  for (const partition of parts.services.replicas.all()) {
    count(partition, counts);
    const { producers } = partition.log;
    counts.producerIds += producers.size;
    if (partition.isLeader && producers.hasLateTransaction(nowMs, maxTimeoutMs)) counts.withLateTransactions++;
  }
  return { ...parts, counts };
}

function count(partition: Partition, counts: PartitionCounts): void {
  const { produce, deleteRecords } = partition.waitingCounts;
  counts.waitingProduce += produce;
  counts.waitingDeleteRecords += deleteRecords;
  counts.waitingFetch += partition.waiters.size + partition.appended.waiters.size;
  if (partition.isClosed) counts.offline++;
  if (!partition.isLeader) return;
  counts.led++;
  if (isUnderReplicated(partition)) counts.underReplicated++;
  if (isUnderMinIsr(partition)) counts.underMinIsr++;
  if (isAtMinIsr(partition)) counts.atMinIsr++;
}

const ofReplicas = (name: string): string => `kafka.server:type=ReplicaManager,name=${name}`;

const perPartition = (
  name: string,
  help: string,
  value: (partition: Partition) => number,
): Metric<MeasuredPartitions> =>
  gauge(`kafka.cluster:type=Partition,name=${name},topic=*,partition=*`, help, function* ({ services }) {
    for (const partition of services.replicas.all()) {
      if (partition.isLeader) yield [value(partition), partition.topic, partition.id];
    }
  });

export const PARTITION_ROWS: readonly Metric<MeasuredPartitions>[] = [
  gauge(
    'kafka.server:type=KafkaServer,name=BrokerState',
    '1 starts, 2 recovers, 3 runs, 6 hands its partitions over, 7 stops.',
    ({ state }) => state,
  ),
  gauge(ofReplicas('PartitionCount'), 'Partitions that this broker has a replica of.', ({ services }) => {
    return services.replicas.partitionCount;
  }),
  gauge(ofReplicas('LeaderCount'), 'Partitions that this broker leads.', ({ counts }) => counts.led),
  gauge(ofReplicas('UnderReplicatedPartitions'), 'Partitions led here whose ISR lacks a replica.', ({ counts }) => {
    return counts.underReplicated;
  }),
  gauge(
    ofReplicas('UnderMinIsrPartitionCount'),
    'Partitions led here whose ISR is too small for acks=all.',
    ({ counts }) => counts.underMinIsr,
  ),
  gauge(
    ofReplicas('AtMinIsrPartitionCount'),
    'Partitions led here that refuse acks=all as soon as their ISR loses one more.',
    ({ counts }) => counts.atMinIsr,
  ),
  gauge(ofReplicas('OfflineReplicaCount'), 'Replicas whose log directory has failed.', ({ counts }) => counts.offline),
  gauge(
    ofReplicas('PartitionsWithLateTransactionsCount'),
    'Partitions led here with a transaction that hangs: it is open for longer than any may be.',
    ({ counts }) => counts.withLateTransactions,
  ),
  gauge(ofReplicas('ProducerIdCount'), 'Producers that the partitions remember.', ({ counts }) => counts.producerIds),
  counter(ofReplicas('IsrShrinksPerSec'), 'ISRs of partitions led here that have lost a replica.', ({ services }) => {
    return services.replicas.topicMetrics.total().isrShrinks;
  }),
  counter(ofReplicas('IsrExpandsPerSec'), 'ISRs of partitions led here that have got one back.', ({ services }) => {
    return services.replicas.topicMetrics.total().isrExpands;
  }),
  gauge(
    'kafka.server:type=ReplicaFetcherManager,name=MaxLag,clientId=*',
    'Records that the replica of this broker lacks which is furthest behind its leader.',
    ({ fetchers }) => [[fetchers.maxLag, 'Replica']],
  ),
  gauge(
    'kafka.server:type=ReplicaFetcherManager,name=MinFetchRate,clientId=*',
    'Requests per second to the leader that is asked the least.',
    ({ fetchers }) => [[fetchers.minRequestRate, 'Replica']],
  ),
  gauge(
    'kafka.server:type=DelayedOperationPurgatory,name=PurgatorySize,delayedOperation=*',
    'Requests that wait, counted at each partition that they wait for.',
    ({ counts }) => [
      [counts.waitingProduce, 'Produce'],
      [counts.waitingFetch, 'Fetch'],
      [counts.waitingDeleteRecords, 'DeleteRecords'],
    ],
  ),
  gauge(
    'kafka.server:type=FetchSessionCache,name=NumIncrementalFetchSessions',
    'Incremental fetch sessions.',
    ({ services }) => services.fetchSessions.size,
  ),
  gauge(
    'kafka.server:type=FetchSessionCache,name=NumIncrementalFetchPartitionsCached',
    'Partitions in all fetch sessions.',
    ({ services }) => services.fetchSessions.partitionCount,
  ),
  counter(
    'kafka.server:type=FetchSessionCache,name=IncrementalFetchSessionEvictionsPerSec',
    'Fetch sessions that had to go for another one.',
    ({ services }) => services.fetchSessions.evictions,
  ),
  perPartition('ReplicasCount', 'Brokers that the partition is assigned to.', ({ assigned }) => assigned.length),
  perPartition('InSyncReplicasCount', 'Size of the ISR.', ({ isr }) => isr.length),
  perPartition(
    'LastStableOffsetLag',
    'Committed records that read_committed readers do not see yet.',
    ({ log }) => log.highWatermark - log.lastStableOffset,
  ),
  perPartition('UnderReplicated', '1 where the ISR lacks a replica.', (partition) =>
    Number(isUnderReplicated(partition)),
  ),
  perPartition('UnderMinIsr', '1 where the ISR is too small for acks=all.', (partition) =>
    Number(isUnderMinIsr(partition)),
  ),
  perPartition('AtMinIsr', '1 where the ISR is just large enough for acks=all.', (partition) =>
    Number(isAtMinIsr(partition)),
  ),
];
