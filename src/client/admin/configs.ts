/** Describes and changes the configs of topics, brokers and groups. */

import { api } from '../../network/api.ts';
import type { KafkaError } from '../../protocol/kafka-error.ts';
import { describeConfigsRequest, describeConfigsResponse } from '../../protocol/messages/describe-configs.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../protocol/messages/incremental-alter-configs.ts';
import {
  listConfigResourcesRequest,
  listConfigResourcesResponse,
} from '../../protocol/messages/list-config-resources.ts';
import type { Deadline } from '../../runtime/scheduling/deadline.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { throwOnError, toKafkaError } from '../error-text.ts';

export const DESCRIBE_CONFIGS = api(describeConfigsRequest, describeConfigsResponse);
const INCREMENTAL_ALTER_CONFIGS = api(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse);

/** A controller writes one record per change, and at most 10,000 records per request. */
const CHANGES_PER_REQUEST = 5_000;

const LIST_CONFIG_RESOURCES = api(listConfigResourcesRequest, listConfigResourcesResponse);

/** The types of resources that have configs. */
export const ResourceType = { topic: 2, broker: 4, brokerLogger: 8, clientMetrics: 16, group: 32 } as const;
export type ResourceType = (typeof ResourceType)[keyof typeof ResourceType];

/** The possible sources of a config value, for comparison with `ConfigEntry.source`. */
export const ConfigSource = {
  unknown: 0,
  topic: 1,
  dynamicBroker: 2,
  dynamicDefaultBroker: 3,
  staticBroker: 4,
  default: 5,
  dynamicBrokerLogger: 6,
  clientMetrics: 7,
  group: 8,
} as const;

/** A topic, broker, group or other resource that has configs. */
export interface Resource {
  readonly type: ResourceType;
  readonly name: string;
}

/** A config with its value and source. The value of a sensitive config is null. */
export interface ConfigEntry {
  readonly name: string;
  readonly value: string | null;
  readonly source: number;
  readonly isReadOnly: boolean;
  readonly isSensitive: boolean;
  readonly synonyms: readonly { readonly name: string; readonly value: string | null; readonly source: number }[];
}

/** The configs of one resource. */
export interface ResourceConfigs {
  readonly resource: Resource;
  readonly entries: readonly ConfigEntry[];
}

interface RoutingOptions {
  /**
   * Set when connected to controllers: the connected controller responds on behalf of nodes that are not controllers.
   */
  readonly anyNode?: boolean;
}

/** The configs of a named node are requested from that node. */
function nodeOf({ metadata }: ClusterClient, resource: Resource, { anyNode }: RoutingOptions): number | 'any' {
  const single = resource.type === ResourceType.broker || resource.type === ResourceType.brokerLogger;
  if (!single || resource.name === '') return 'any';
  const id = Number(resource.name);
  return anyNode && metadata.broker(id) === undefined ? 'any' : id;
}

export async function describeConfigs(
  cluster: ClusterClient,
  resources: readonly Resource[],
  options: RoutingOptions & { readonly synonyms?: boolean } = {},
): Promise<ResourceConfigs[]> {
  const byNode = Map.groupBy(resources, (resource) => nodeOf(cluster, resource, options));
  const results = await Promise.all([...byNode].map(([node, list]) => describeAt(cluster, node, list, options)));
  return results.flat();
}

/** Asks a node for some of its own keys. */
export async function brokerConfigValues(
  cluster: ClusterClient,
  node: number,
  keys: readonly string[],
): Promise<Map<string, string | null> | Error> {
  const [values] = await configValues(cluster, node, ResourceType.broker, [String(node)], keys);
  return values as Map<string, string | null> | Error;
}

/** Asks one node for some keys of many resources. The results are in the order of `names`, each with its own error. */
export async function configValues(
  cluster: ClusterClient,
  node: number | 'any',
  resourceType: ResourceType,
  names: readonly string[],
  configurationKeys: readonly string[],
): Promise<(Map<string, string | null> | Error)[]> {
  const resources = names.map((resourceName) => ({ resourceType, resourceName, configurationKeys }));
  const { results } = await cluster.call(DESCRIBE_CONFIGS, { resources }, { node, operation: 'describeConfigs' });
  const byName = new Map(results.map((result) => [result.resourceName, result]));
  return names.map((name) => {
    const { errorCode = -1, errorMessage, configs = [] } = byName.get(name) ?? {};
    if (errorCode !== 0) return toKafkaError(errorCode, errorMessage);
    return new Map(configs.map(({ name, value }) => [name, value]));
  });
}

async function describeAt(
  cluster: ClusterClient,
  node: number | 'any',
  resources: readonly Resource[],
  options: { readonly synonyms?: boolean },
): Promise<ResourceConfigs[]> {
  const response = await cluster.call(
    DESCRIBE_CONFIGS,
    {
      resources: resources.map((r) => ({ resourceType: r.type, resourceName: r.name, configurationKeys: null })),
      includeSynonyms: options.synonyms ?? false,
    },
    { node, operation: 'describeConfigs' },
  );
  return response.results.map((result) => {
    throwOnError(result.errorCode, result.errorMessage);
    return {
      resource: { type: result.resourceType as ResourceType, name: result.resourceName },
      entries: result.configs.map((c) => ({
        name: c.name,
        value: c.value,
        source: c.configSource,
        isReadOnly: c.readOnly,
        isSensitive: c.isSensitive,
        synonyms: c.synonyms,
      })),
    };
  });
}

/** A change to one config of a resource. */
export interface ConfigChange {
  readonly resource: Resource;
  readonly name: string;
  /** 0 sets the value, 1 deletes it, 2 appends to a list, and 3 subtracts from a list. */
  readonly operation: 0 | 1 | 2 | 3;
  readonly value: string | null;
}

interface AlterOptions extends RoutingOptions {
  readonly validateOnly?: boolean;
  readonly deadline?: Deadline;
}

interface AlterRequest {
  readonly node: number | 'any';
  /** The changes of each resource. */
  readonly lists: (readonly ConfigChange[])[];
  size: number;
}

/** Packs the changes into as few requests as possible, without splitting the changes of one resource. */
function alterRequests(
  cluster: ClusterClient,
  changes: readonly ConfigChange[],
  options: RoutingOptions,
): AlterRequest[] {
  const requests: AlterRequest[] = [];
  const latest = new Map<number | 'any', AlterRequest>();
  for (const list of Map.groupBy(changes, ({ resource }) => `${resource.type} ${resource.name}`).values()) {
    const { resource } = list[0] as ConfigChange;
    // The active controller alters the configs of all nodes, except their log levels.
    const goesToActiveController = options.anyNode && resource.type !== ResourceType.brokerLogger;
    const node = goesToActiveController ? 'any' : nodeOf(cluster, resource, options);
    let request = latest.get(node);
    if (request === undefined || request.size + list.length > CHANGES_PER_REQUEST) {
      request = { node, lists: [], size: 0 };
      latest.set(node, request);
      requests.push(request);
    }
    request.lists.push(list);
    request.size += list.length;
  }
  return requests;
}

function alteredResource(list: readonly ConfigChange[]) {
  const { type, name } = (list[0] as ConfigChange).resource;
  const configs = list.map((c) => ({ name: c.name, configOperation: c.operation, value: c.value }));
  return { resourceType: type, resourceName: name, configs };
}

/** Returns the errors of the rejected resources. The other resources are still changed. */
export async function alterEach(
  cluster: ClusterClient,
  changes: readonly ConfigChange[],
  options: AlterOptions = {},
): Promise<KafkaError[]> {
  const { validateOnly = false, deadline } = options;
  const errors: KafkaError[] = [];
  for (const { node, lists } of alterRequests(cluster, changes, options)) {
    const { responses } = await cluster.call(
      INCREMENTAL_ALTER_CONFIGS,
      { resources: lists.map(alteredResource), validateOnly },
      { node, operation: 'incrementalAlterConfigs', ...(deadline === undefined ? {} : { deadline }) },
    );
    for (const { errorCode, errorMessage } of responses) {
      if (errorCode !== 0) errors.push(toKafkaError(errorCode, errorMessage));
    }
  }
  return errors;
}

export async function alterConfigs(
  cluster: ClusterClient,
  changes: readonly ConfigChange[],
  options: AlterOptions = {},
): Promise<void> {
  const [first] = await alterEach(cluster, changes, options);
  if (first !== undefined) throw first;
}

/** Lists the resources that have configs, of the given types or of all. */
export async function listConfigResources(
  cluster: ClusterClient,
  types: readonly ResourceType[] = [],
): Promise<Resource[]> {
  const response = await cluster.call(LIST_CONFIG_RESOURCES, types.length === 0 ? {} : { resourceTypes: [...types] }, {
    operation: 'listConfigResources',
  });
  throwOnError(response.errorCode);
  return response.configResources.map(({ resourceName, resourceType }) => {
    return { type: resourceType as ResourceType, name: resourceName };
  });
}
