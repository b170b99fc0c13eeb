/** Creates the target topic of a copy, with the source's settings as far as the target cluster allows. */
import { createTopics, describeTopics, type TopicDescription } from '../../../client/admin/topics.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { checkTopicName } from '../../../protocol/topic-name.ts';
import { portableConfigs, readTopicConfigs } from '../topic-settings.ts';

export interface CopyTarget {
  readonly partitions: number;
  /** The settings of the new topic. Undefined if the topic already existed. */
  readonly created?: { readonly replicationFactor: number; readonly configs: Readonly<Record<string, string>> };
}

export async function describeTopicIfExists(
  cluster: ClusterClient,
  name: string,
): Promise<TopicDescription | undefined> {
  const topic = (await describeTopics(cluster, [name])).get(name);
  if (!(topic instanceof KafkaError)) return topic;
  if (topic.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return undefined;
  throw topic;
}

/** Returns how long a topic keeps records: Infinity without a time limit, and undefined if its configs cannot be read. */
export async function readRetentionMs(cluster: ClusterClient, topic: string): Promise<number | undefined> {
  const configs = new Map((await readTopicConfigs(cluster, topic)).map(({ name, value }) => [name, value]));
  if (!configs.has('retention.ms')) return undefined;
  const retentionMs = Number(configs.get('retention.ms'));
  return retentionMs >= 0 && configs.get('cleanup.policy')?.includes('delete') ? retentionMs : Number.POSITIVE_INFINITY;
}

export async function prepareTarget(
  source: { readonly cluster: ClusterClient; readonly topic: TopicDescription },
  target: { readonly cluster: ClusterClient; readonly name: string },
  options: { readonly validateOnly?: boolean } = {},
): Promise<CopyTarget> {
  // A broker would only report that the name is invalid, without the reason.
  checkTopicName(target.name);
  const present = await describeTopicIfExists(target.cluster, target.name);
  if (present !== undefined) return { partitions: present.partitions.length };
  const { topic } = source;
  const partitions = topic.partitions.length;
  const wanted = topic.partitions[0]?.replicas.length ?? 1;
  const replicationFactor = Math.min(wanted, target.cluster.metadata.brokers.length || wanted);
  let configs = portableConfigs(await readTopicConfigs(source.cluster, topic.name));
  const create = async () =>
    (await createTopics(target.cluster, [{ name: target.name, partitions, replicationFactor, configs }], options)).get(
      target.name,
    );
  let error = await create();
  // The target cluster may have no tiered storage.
  if (error?.errorName === 'INVALID_CONFIG' && configs['remote.storage.enable'] === 'true') {
    configs = Object.fromEntries(Object.entries(configs).filter(([key]) => !/^(?:remote|local)\./.test(key)));
    error = await create();
  }
  if (error) throw error;
  return { partitions, created: { replicationFactor, configs } };
}
