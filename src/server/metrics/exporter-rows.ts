/**
 * The metrics of brokers and topics that kafka_exporter serves, for dashboards that are made for it. Each partition is
 * reported by its leader.
 */
import type { Partition } from '../../broker/partition/partition.ts';
import { addressText } from '../../network/address.ts';
import type { BrokerParts } from '../broker/broker-node.ts';
import { type Metric, metricsOf } from './metric.ts';

const { gauge } = metricsOf<BrokerParts>();

const perPartition = (name: string, help: string, value: (partition: Partition) => number): Metric<BrokerParts> =>
  gauge(`kafka_topic_partition_${name}{topic,partition}`, help, function* ({ services }) {
    for (const partition of services.replicas.all()) {
      if (partition.isLeader) yield [value(partition), partition.topic, partition.id];
    }
  });

export const EXPORTER_ROWS: readonly Metric<BrokerParts>[] = [
  gauge('kafka_brokers', 'Brokers of the cluster that serve.', ({ services }) => {
    return [...services.image().brokers.values()].filter(({ fenced }) => !fenced).length;
  }),
  gauge('kafka_broker_info{id,address}', 'The addresses of the brokers.', function* ({ services }) {
    for (const { id, endpoints } of services.image().brokers.values()) {
      const [first] = endpoints;
      if (first !== undefined) yield [1, id, addressText(first)];
    }
  }),
  gauge(
    'kafka_topic_partitions{topic}',
    'Partitions of a topic; told by the leader of its first one.',
    function* ({ services }) {
      for (const { name, partitions } of services.image().topics.values()) {
        if (partitions[0]?.leader === services.nodeId) yield [partitions.length, name];
      }
    },
  ),
  perPartition('current_offset', 'The end of what consumers can read.', ({ log }) => log.highWatermark),
  perPartition('oldest_offset', 'The first offset that can be read.', ({ log }) => log.logStartOffset),
  perPartition('replicas', 'Brokers that the partition is assigned to.', ({ assigned }) => assigned.length),
  perPartition('in_sync_replica', 'Size of the ISR.', ({ isr }) => isr.length),
  perPartition('under_replicated_partition', '1 where the ISR lacks a replica.', ({ isr, assigned }) => {
    return Number(isr.length < assigned.length);
  }),
  perPartition('leader', 'The broker that leads.', ({ leader }) => leader),
  perPartition('leader_is_preferred', '1 where the first replica leads.', ({ leader, assigned }) => {
    return Number(leader === assigned[0]);
  }),
];
