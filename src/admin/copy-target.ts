/** Creates the topic that another one is copied to, as similar as its cluster allows. */
import { ConfigSource, describeConfigs, ResourceType } from '../client/admin/configs.ts';
import { createTopics, describeTopics, type TopicDescription } from '../client/admin/topics.ts';
import type { ClusterClient } from '../client/cluster/cluster-client.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import { checkTopicName } from '../protocol/topic-name.ts';

/** They name the source's brokers. */
const NOT_COPIED = /\.replication\.throttled\.replicas$/;

export interface CopyTarget {
  readonly partitions: number;
  /** What the topic was created with; undefined when it was there. */
  readonly created?: { readonly replicationFactor: number; readonly configs: Readonly<Record<string, string>> };
}

export async function describeOne(cluster: ClusterClient, name: string): Promise<TopicDescription | undefined> {
  const topic = (await describeTopics(cluster, [name])).get(name);
  if (!(topic instanceof KafkaError)) return topic;
  if (topic.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return undefined;
  throw topic;
}

async function ownConfigs(cluster: ClusterClient, name: string): Promise<Record<string, string>> {
  const [described] = await describeConfigs(cluster, [{ type: ResourceType.topic, name }]);
  const own = (described?.entries ?? []).filter(
    (entry) => entry.source === ConfigSource.topic && entry.value !== null && !NOT_COPIED.test(entry.name),
  );
  return Object.fromEntries(own.map(({ name: key, value }) => [key, value as string]));
}

/** The largest batch that the topic takes; undefined where its configs may not be read. */
export async function maxMessageBytes(cluster: ClusterClient, name: string): Promise<number | undefined> {
  const [described] = await describeConfigs(cluster, [{ type: ResourceType.topic, name }]);
  const value = described?.entries.find((entry) => entry.name === 'max.message.bytes')?.value;
  return value ? Number(value) : undefined;
}

export async function prepareTarget(
  source: { readonly cluster: ClusterClient; readonly topic: TopicDescription },
  target: { readonly cluster: ClusterClient; readonly name: string },
): Promise<CopyTarget> {
  // Brokers only say that the name is invalid.
  checkTopicName(target.name);
  const present = await describeOne(target.cluster, target.name);
  if (present !== undefined) return { partitions: present.partitions.length };
  const { topic } = source;
  const partitions = topic.partitions.length;
  const wanted = topic.partitions[0]?.replicas.length ?? 1;
  const replicationFactor = Math.min(wanted, target.cluster.metadata.brokers.length || wanted);
  const configs = await ownConfigs(source.cluster, topic.name);
  const made = await createTopics(target.cluster, [{ name: target.name, partitions, replicationFactor, configs }]);
  const refusal = made.get(target.name);
  if (refusal) throw refusal;
  return { partitions, created: { replicationFactor, configs } };
}
