/** Reads the parts of a cluster that a cluster file can describe. */

import { chunksOf } from '../../base/lists.ts';
import { allInOrder } from '../../base/map-concurrently.ts';
import { compareNames } from '../../base/sorted.ts';
import { type Acl, describeAcls } from '../../client/admin/acls.ts';
import { type ConfigEntry, ConfigSource, describeConfigs, ResourceType } from '../../client/admin/configs.ts';
import { describeClientQuotas, QUOTA_ENTITIES, type QuotaEntityPart } from '../../client/admin/quotas.ts';
import { listTopics } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { hasErrorCode } from '../../protocol/kafka-error.ts';
import type { ClusterFile, Configs } from './cluster-file.ts';

export const BROKER_DEFAULTS = { type: ResourceType.broker, name: '' } as const;
const TOPICS_PER_REQUEST = 500;

export interface TopicState {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  /** The topic's overrides. Empty for a topic that the file does not list. */
  readonly configs: Configs;
}

export interface QuotaState {
  readonly entity: readonly QuotaEntityPart[];
  readonly configs: Configs;
}

export interface ClusterState {
  readonly topics: readonly TopicState[];
  readonly brokerDefaults: Configs;
  /** Undefined if the cluster has no authorizer. */
  readonly acls: readonly Acl[] | undefined;
  /** Undefined if the brokers cannot describe quotas, as before Kafka 2.6. */
  readonly quotas: readonly QuotaState[] | undefined;
}

/** Topics such as `__consumer_offsets` and `_schemas` belong to Kafka and its services. */
export function isServiceTopic(name: string): boolean {
  return name.startsWith('_');
}

/** Reassignments set and remove these configs. */
export function isThrottle(name: string): boolean {
  return name.includes('.replication.throttled.');
}

function overrides(entries: readonly ConfigEntry[], source: number): Configs {
  const own = entries.filter((entry) => entry.source === source).sort((a, b) => compareNames(a.name, b.name));
  return new Map(own.flatMap(({ name, value }) => (value === null ? [] : [[name, value] as const])));
}

async function readTopics(cluster: ClusterClient, hasConfigs: (name: string) => boolean): Promise<TopicState[]> {
  const names = (await listTopics(cluster)).map(({ name }) => name).sort(compareNames);
  const topics = names.map((name) => {
    const partitions = cluster.metadata.topic(name)?.partitions ?? [];
    // A partition has additional replicas while it is being reassigned.
    const replicationFactor = partitions.reduce((least, { replicas }) => Math.min(least, replicas.length), Infinity);
    return { name, partitions: partitions.length, replicationFactor };
  });
  const resources = names.filter(hasConfigs).map((name) => ({ type: ResourceType.topic, name }));
  const configs = new Map<string, Configs>();
  for (const some of chunksOf(resources, TOPICS_PER_REQUEST)) {
    for (const { resource, entries } of await describeConfigs(cluster, some)) {
      configs.set(resource.name, overrides(entries, ConfigSource.topic));
    }
  }
  return topics.map((topic) => ({ ...topic, configs: configs.get(topic.name) ?? new Map() }));
}

async function readBrokerDefaults(cluster: ClusterClient): Promise<Configs> {
  const [result] = await describeConfigs(cluster, [BROKER_DEFAULTS]);
  return overrides(result?.entries ?? [], ConfigSource.dynamicDefaultBroker);
}

async function readAcls(cluster: ClusterClient): Promise<Acl[] | undefined> {
  try {
    return await describeAcls(cluster);
  } catch (error) {
    if (hasErrorCode(error, ErrorCode.SECURITY_DISABLED)) return undefined;
    throw error;
  }
}

async function readQuotas(cluster: ClusterClient): Promise<QuotaState[] | undefined> {
  const filters = QUOTA_ENTITIES.map((types) => types.map((type) => ({ type })));
  const found = await Promise.all(filters.map((filter) => describeClientQuotas(cluster, filter))).catch(
    (error: unknown) => {
      if (hasErrorCode(error, ErrorCode.UNSUPPORTED_VERSION)) return undefined;
      throw error;
    },
  );
  return found?.flat().map(({ entity, values }) => {
    const sorted = [...values].sort(([a], [b]) => compareNames(a, b));
    return { entity, configs: new Map(sorted.map(([name, value]) => [name, String(value)])) };
  });
}

/** With a file, reads only the sections that it has, so that a client needs no permission for the others. */
export async function readClusterState(cluster: ClusterClient, file?: ClusterFile): Promise<ClusterState> {
  const listed = new Set(file?.topics?.map(({ name }) => name));
  const hasConfigs = (name: string) => (file === undefined ? !isServiceTopic(name) : listed.has(name));
  const has = (section: keyof ClusterState) => file === undefined || file[section] !== undefined;
  const [topics, brokerDefaults, acls, quotas] = await allInOrder([
    has('topics') ? readTopics(cluster, hasConfigs) : [],
    has('brokerDefaults') ? readBrokerDefaults(cluster) : new Map<string, string>(),
    has('acls') ? readAcls(cluster) : [],
    has('quotas') ? readQuotas(cluster) : [],
  ]);
  return { topics, brokerDefaults, acls, quotas };
}
