/**
 * IncrementalAlterConfigs and AlterConfigs: each resource is validated separately, and the records of all valid ones
 * form one batch.
 */

import { inMapOrder } from '../../base/java/order.ts';
import { COSTLY_ITEMS_PER_STEP, mapInSteps } from '../../base/steps.ts';
import { type ConfigMap, ConfigResourceType, configsOf, elrEnabled, type MetadataImage } from '../../metadata/image.ts';
import { type MetadataRecord, metadataRecord } from '../../metadata/records.ts';
import { FOLLOWED_VALUES, REPORT_TYPE, SET_BY_OPERATOR } from '../../metadata/reported-settings.ts';
import { configRecord } from '../../metadata/snapshot-records.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { AlterConfigsRequest } from '../../protocol/messages/alter-configs.ts';
import type { IncrementalAlterConfigsRequest } from '../../protocol/messages/incremental-alter-configs.ts';
import { MIN_INSYNC_REPLICAS } from '../activation.ts';
import type { OperationContext, OperationSteps } from '../operation.ts';
import {
  checkBrokerConfigs,
  checkContent,
  checkExists,
  checkRemoteRecordsAreKept,
  checkResource,
  checkValueSizes,
  fail,
  type Resource,
} from './resource-checks.ts';

export interface ConfigResourceResult {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

const OP = { set: 0, delete: 1, append: 2, subtract: 3 } as const;
const OP_NAMES = ['SET', 'DELETE', 'APPEND', 'SUBTRACT'];

type AlterableConfig = IncrementalAlterConfigsRequest['resources'][number]['configs'][number];

/** Returns a config's new value, or null to delete it. */
function newValue(
  context: OperationContext,
  resource: Resource,
  current: ConfigMap,
  { name, configOperation, value }: AlterableConfig,
): string | null {
  if (configOperation === OP.delete) return null;
  if (value === null) return fail(ErrorCode.INVALID_REQUEST, `Null value not supported for : ${name}`);
  if (configOperation === OP.set) return value;
  if (configOperation !== OP.append && configOperation !== OP.subtract) {
    return fail(ErrorCode.INVALID_REQUEST, `Unknown operation type ${configOperation}`);
  }
  if (!context.configRules.isList(resource.resourceType, name)) {
    const operation = OP_NAMES[configOperation];
    fail(ErrorCode.INVALID_CONFIG, `Can't ${operation} to key ${name} because its type is not LIST.`);
  }
  const text = current.get(name) ?? context.configRules.defaultOf(resource.resourceType, name) ?? '';
  const before = text === '' ? [] : text.split(',').map((part) => part.trim());
  const parts = value.split(',').map((part) => part.trim());
  const after =
    configOperation === OP.append
      ? [...before, ...parts.filter((part) => !before.includes(part))]
      : before.filter((part) => !parts.includes(part));
  return after.join(',');
}

/**
 * Clears the eligible leader replicas, which were computed with the old minimum ISR. A record with an empty name
 * applies to all topics. These records come after all config records.
 */
export function clearElrRecords(image: MetadataImage, records: readonly MetadataRecord[]): MetadataRecord[] {
  if (!elrEnabled(image)) return [];
  const cleared: MetadataRecord[] = [];
  for (const record of records) {
    if (record.type !== 'config' || record.value.name !== MIN_INSYNC_REPLICAS) continue;
    const { resourceType, resourceName } = record.value;
    const topicName = resourceType === ConfigResourceType.TOPIC ? resourceName : '';
    cleared.push(metadataRecord('clearElr', 0, { topicName }));
  }
  return cleared;
}

/** Returns the records for one resource. Throws the KafkaError to return for it. */
function alterResource(
  context: OperationContext,
  resource: Resource,
  changes: ReadonlyMap<string, string | null>,
  forwarded: boolean,
): MetadataRecord[] {
  const { image } = context;
  const { resourceType, resourceName } = resource;
  const current = configsOf(image, resourceType, resourceName);
  const after = new Map(current);
  const records: MetadataRecord[] = [];
  for (const [name, value] of changes) {
    if (value === null) after.delete(name);
    else after.set(name, value);
    // Broker configs are written even if unchanged, because setting the same value makes a broker reload files such as
    // key stores.
    const isChange = (current.get(name) ?? null) !== value || resourceType === ConfigResourceType.BROKER;
    if (isChange) records.push(configRecord(resourceType, resourceName, name, value));
  }
  checkResource(resource);
  checkValueSizes(changes.values());
  checkBrokerConfigs(context, resource, changes, forwarded);
  checkContent(context, resource, after);
  if (resourceType === ConfigResourceType.TOPIC) checkRemoteRecordsAreKept(current, after);
  checkExists(context, resource);
  const isClusterWide = resourceType === ConfigResourceType.BROKER && resourceName === '';
  if (context.reports !== undefined && isClusterWide && changes.has(MIN_INSYNC_REPLICAS)) {
    records.push(configRecord(REPORT_TYPE, FOLLOWED_VALUES, MIN_INSYNC_REPLICAS, SET_BY_OPERATOR));
  }
  return records;
}

interface AlterRequest<R extends Resource> {
  readonly resources: readonly R[];
  readonly validateOnly: boolean;
}

function* alterAll<R extends Resource>(
  context: OperationContext,
  request: AlterRequest<R>,
  forwarded: boolean,
  changesOf: (resource: R) => ReadonlyMap<string, string | null>,
): OperationSteps<ConfigResourceResult[]> {
  const records: MetadataRecord[] = [];
  const seen = new Map<string, number>();
  const keyOf = (resource: Resource): string => `${resource.resourceType}:${resource.resourceName}`;
  for (const resource of request.resources) seen.set(keyOf(resource), (seen.get(keyOf(resource)) ?? 0) + 1);
  const response = yield* mapInSteps(
    request.resources,
    (resource): ConfigResourceResult => {
      const { resourceType, resourceName } = resource;
      try {
        if ((seen.get(keyOf(resource)) ?? 0) > 1) {
          fail(ErrorCode.INVALID_REQUEST, 'Each resource must appear at most once.');
        }
        records.push(...alterResource(context, resource, changesOf(resource), forwarded));
        return { resourceType, resourceName, errorCode: ErrorCode.NONE, errorMessage: null };
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
        return { resourceType, resourceName, errorCode: error.code, errorMessage: error.message };
      }
    },
    COSTLY_ITEMS_PER_STEP,
  );
  records.push(...clearElrRecords(context.image, records));
  return { records: request.validateOnly ? [] : records, response };
}

/** `forwarded` means that a broker has already validated the request. */
export function incrementalAlterConfigs(
  context: OperationContext,
  request: IncrementalAlterConfigsRequest,
  forwarded = true,
): OperationSteps<ConfigResourceResult[]> {
  return alterAll(context, request, forwarded, (resource) => {
    const current = configsOf(context.image, resource.resourceType, resource.resourceName);
    const requested = new Map(resource.configs.map((config) => [config.name, config]));
    if (requested.size < resource.configs.length) fail(ErrorCode.INVALID_REQUEST, 'Error due to duplicate config keys');
    const changes = new Map<string, string | null>();
    for (const [name, config] of inMapOrder(requested)) {
      changes.set(name, newValue(context, resource, current, config));
    }
    return changes;
  });
}

/** AlterConfigs replaces all configs of a resource: any that the request omits are deleted. */
export function alterConfigs(
  context: OperationContext,
  request: AlterConfigsRequest,
  forwarded = true,
): OperationSteps<ConfigResourceResult[]> {
  return alterAll(context, request, forwarded, (resource) => {
    const requested = new Map<string, string | null>();
    for (const { name, value } of resource.configs) {
      if (value === null) fail(ErrorCode.INVALID_REQUEST, `Null value not supported for : ${name}`);
      requested.set(name, value);
    }
    if (requested.size < resource.configs.length) fail(ErrorCode.INVALID_REQUEST, 'Error due to duplicate config keys');
    const changes = inMapOrder(requested);
    for (const name of configsOf(context.image, resource.resourceType, resource.resourceName).keys()) {
      if (!changes.has(name)) changes.set(name, null);
    }
    return changes;
  });
}
