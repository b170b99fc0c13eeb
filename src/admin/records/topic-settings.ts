/** The settings that a topic needs in order to be recreated elsewhere. Used by export, import and copy. */
import { type ConfigEntry, ConfigSource, describeConfigs, ResourceType } from '../../client/admin/configs.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';

export interface TopicSettings {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  /** Absent if the client was not allowed to read the configs. */
  readonly configs?: Readonly<Record<string, string>>;
  /** The broker defaults that decide which records the topic accepts and keeps. */
  readonly inherited?: Readonly<Record<string, string>>;
}

/** The configs that decide which records a topic accepts and keeps. Every Kafka-compatible service supports them. */
export const DATA_CONFIGS: readonly string[] = [
  'cleanup.policy',
  'retention.ms',
  'retention.bytes',
  'max.message.bytes',
];

/** These configs contain broker ids, which have no meaning in another cluster. */
const BROKER_SPECIFIC = /\.replication\.throttled\.replicas$/;

export async function describeTopicConfigs(cluster: ClusterClient, name: string): Promise<readonly ConfigEntry[]> {
  return (await describeConfigs(cluster, [{ type: ResourceType.topic, name }]))[0]?.entries ?? [];
}

/** Returns a topic's configs, or no entries if the broker rejects the request. */
export async function readTopicConfigs(cluster: ClusterClient, name: string): Promise<readonly ConfigEntry[]> {
  try {
    return await describeTopicConfigs(cluster, name);
  } catch (error) {
    if (error instanceof KafkaError) return [];
    throw error;
  }
}

/** Selects the topic's overrides, and the data configs that it inherits from non-default broker settings. */
export function portableConfigs(entries: readonly ConfigEntry[]): Record<string, string> {
  const portable = entries.filter(({ name, value, source }) => {
    if (value === null || BROKER_SPECIFIC.test(name)) return false;
    return source === ConfigSource.topic || (source !== ConfigSource.default && DATA_CONFIGS.includes(name));
  });
  return Object.fromEntries(portable.map(({ name, value }) => [name, value as string]));
}
