/**
 * Reads the configs of topics, brokers, loggers, groups and client metrics with the source of each value, and quotas
 * and credentials.
 */

import { compareNames } from '../../base/sorted.ts';
import {
  type ConfigEntry,
  ConfigSource,
  describeConfigs,
  listConfigResources,
  ResourceType,
} from '../../client/admin/configs.ts';
import { listGroups } from '../../client/admin/groups.ts';
import { type ClientQuotas, describeClientQuotas } from '../../client/admin/quotas.ts';
import { describeScramCredentials, type UserScramCredentials } from '../../client/admin/scram.ts';
import { listTopics } from '../../client/admin/topics.ts';
import { type AdminClient, clusterNodes, requireBrokers } from '../admin-client.ts';
import {
  checkEntityType,
  type Entities,
  quotaFilter,
  RESOURCE_TYPES,
  type ResourceEntityType,
} from './config-entities.ts';

/** The configs of one entity, as returned by `describeEntityConfigs`. */
export interface EntityConfigs {
  readonly type: ResourceEntityType;
  /** An empty name is the default entity of the type. */
  readonly name: string;
  /** The entries sorted by name. */
  readonly entries: readonly ConfigEntry[];
}

/** Returns the names of all entities of the type. */
export async function entityNames(client: AdminClient, type: ResourceEntityType): Promise<string[]> {
  const { cluster } = client;
  switch (type) {
    case 'topics':
      requireBrokers(client);
      return (await listTopics(cluster)).map(({ name }) => name);
    case 'brokers':
    case 'broker-loggers':
      return (await clusterNodes(client)).nodes.map(({ id }) => String(id));
    case 'client-metrics':
      requireBrokers(client);
      return (await listConfigResources(cluster, [ResourceType.clientMetrics])).map(({ name }) => name);
    case 'groups': {
      requireBrokers(client);
      const groups = (await listGroups(cluster)).map(({ id }) => id);
      const configured = await listConfigResources(cluster, [ResourceType.group]);
      return [...new Set([...groups, ...configured.map(({ name }) => name)])];
    }
  }
}

/**
 * Returns the config source of values set on the entity itself. Undefined for loggers, whose levels are all dynamic.
 */
export function dynamicSource(type: ResourceEntityType, name: string): number | undefined {
  if (type === 'topics') return ConfigSource.topic;
  if (type === 'brokers') return name === '' ? ConfigSource.dynamicDefaultBroker : ConfigSource.dynamicBroker;
  if (type === 'client-metrics') return ConfigSource.clientMetrics;
  return type === 'groups' ? ConfigSource.group : undefined;
}

/**
 * Returns the configs that are set on the named entities, each with its source. `all` includes inherited values and
 * defaults.
 */
export async function describeEntityConfigs(
  { cluster, ofControllers = false }: AdminClient,
  type: ResourceEntityType,
  names: readonly string[],
  { all = false }: { readonly all?: boolean } = {},
): Promise<EntityConfigs[]> {
  checkEntityType(type);
  const resources = names.map((name) => ({ type: RESOURCE_TYPES[type], name }));
  const described = await describeConfigs(cluster, resources, { synonyms: true, anyNode: ofControllers });
  const byName = new Map(described.map(({ resource, entries }) => [resource.name, entries]));
  return names.map((name) => {
    const source = all ? undefined : dynamicSource(type, name);
    const entries = (byName.get(name) ?? []).filter((entry) => source === undefined || entry.source === source);
    return { type, name, entries: entries.sort((a, b) => compareNames(a.name, b.name)) };
  });
}

export interface EntityQuotas {
  readonly quotas: readonly ClientQuotas[];
  /** The mechanisms and iterations of users' credentials; passwords are never returned. */
  readonly credentials: readonly UserScramCredentials[];
  /** The error that prevented reading the credentials after the quotas were read. */
  readonly failure?: unknown;
}

/** Returns quotas, and also SCRAM credentials if the entities are users that are not combined with clients. */
export async function describeEntityQuotas({ cluster }: AdminClient, entities: Entities): Promise<EntityQuotas> {
  const { types, names } = entities;
  const quotas = await describeClientQuotas(cluster, quotaFilter(entities));
  if (!types.includes('users') || types.includes('clients') || names.includes('')) return { quotas, credentials: [] };
  try {
    return { quotas, credentials: await describeScramCredentials(cluster, names) };
  } catch (failure) {
    return { quotas, credentials: [], failure };
  }
}
