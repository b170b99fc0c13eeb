/** The `cluster` that partition assigners receive. */

import { OffsetSpec } from '../../../client/offsets.ts';
import { offsetsAt } from '../admin/offsets.ts';
import { type Connection, partitionsOf } from '../connection/connection.ts';
import type { Cluster } from '../types/cluster.ts';

export function clusterView(connection: Connection, subscribed: () => readonly string[]): Cluster {
  const added = new Set<string>();
  const topics = () => [...new Set([...subscribed(), ...added])];
  const refresh = () => connection.use(async (cluster) => void (await cluster.refresh(topics())));
  const findTopicPartitionMetadata = (topic: string) => partitionsOf(connection.cluster?.metadata.topic(topic));
  const defaultOffset = ({ fromBeginning }: { fromBeginning?: boolean }) =>
    fromBeginning ? OffsetSpec.earliest : OffsetSpec.latest;
  const addMultipleTargetTopics = async (names: string[]) => {
    await connection.use((cluster) => connection.loadTopics(cluster, names));
    for (const name of names) added.add(name);
  };
  return {
    findTopicPartitionMetadata,
    defaultOffset,
    addMultipleTargetTopics,
    addTargetTopic: (topic) => addMultipleTargetTopics([topic]),
    refreshMetadata: refresh,
    refreshMetadataIfNecessary: refresh,
    isConnected: () => connection.cluster !== undefined,
    getNodeIds: () => connection.cluster?.metadata.brokers.map(({ id }) => id) ?? [],
    metadata: () =>
      connection.use(async (cluster) => {
        await cluster.refresh(topics());
        return {
          brokers: cluster.metadata.brokers.map(({ id, host, port, rack }) => ({
            nodeId: id,
            host,
            port,
            rack: rack as string,
          })),
          topicMetadata: topics().map((topic) => {
            const view = cluster.metadata.topic(topic);
            return { topic, topicErrorCode: view?.errorCode ?? 0, partitionMetadata: partitionsOf(view) };
          }),
        };
      }),
    findLeaderForPartitions(topic, partitions) {
      const known = findTopicPartitionMetadata(topic);
      return {
        ...Object.groupBy(
          partitions.filter((partition) => partition in known),
          (partition) => known[partition]!.leader,
        ),
      } as Record<string, number[]>;
    },
    fetchTopicsOffset: (queries) =>
      connection.use((cluster) =>
        Promise.all(
          queries.map(async (query) => {
            const numbers = query.partitions.map(({ partition }) => partition);
            return {
              topic: query.topic,
              partitions: await offsetsAt(cluster, query.topic, query.fromTimestamp ?? defaultOffset(query), numbers),
            };
          }),
        ),
      ),
  };
}
