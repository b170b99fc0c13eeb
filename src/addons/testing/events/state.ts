/** Describes the brokers, their faults and the partitions. */
import { isInternalTopic } from '../../../coordinator/internal-topics.ts';
import type { BrokerState, ClusterState, NetworkPeer } from '../api/cluster-types.ts';
import type { Cluster } from '../cluster.ts';

export function describeCluster(cluster: Cluster): ClusterState {
  const { brokers, controller, network, image } = cluster.nodes;
  const topics = [...image.topics.values()].filter(({ name }) => !isInternalTopic(name));
  return {
    brokers: brokers.map(
      (node): BrokerState => ({
        id: node.id,
        rack: node.node.config.rack,
        address: cluster.addressOf(node),
        state: node.state === 'starting' || node.state === 'stopping' ? 'stopped' : node.state,
        cutFrom: network.cutsOf(node.id).map((peer) => (peer === controller.id ? 'controller' : (peer as NetworkPeer))),
        isDiskFull: node.disk.isFull,
        diskDelayMs: node.disk.writeDelayMs,
      }),
    ),
    partitions: topics
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .flatMap(({ name: topic, partitions }) =>
        partitions.map(({ partitionId: partition, leader, replicas, isr }) => {
          return { topic, partition, leader: leader < 0 ? null : leader, replicas: [...replicas], isr: [...isr] };
        }),
      ),
  };
}
