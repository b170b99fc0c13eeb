/**
 * AlterClientQuotas: each entity is validated separately, and the records of all valid ones form one batch. The allowed
 * quotas depend on the entity's types: users and client ids can be combined, but an IP address cannot.
 */

import { inMapOrder } from '../../base/java/order.ts';
import { COSTLY_ITEMS_PER_STEP } from '../../base/steps.ts';
import { clientQuotaOf, type QuotaEntityPart } from '../../metadata/client-quotas.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { type MetadataRecord, metadataRecord } from '../../metadata/records.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { AlterClientQuotasRequest } from '../../protocol/messages/alter-client-quotas.ts';
import type { OperationContext, OperationSteps } from '../operation.ts';

export interface AlteredQuotas {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly entity: readonly QuotaEntityPart[];
}

type Entry = AlterClientQuotasRequest['entries'][number];
/** Entity names by entity type. */
type Entity = ReadonlyMap<string, string | null>;

interface QuotaKind {
  readonly type: 'DOUBLE' | 'INT' | 'LONG';
  /** The largest value of the type. */
  readonly max: number;
}

const DOUBLE: QuotaKind = { type: 'DOUBLE', max: Number.MAX_VALUE };
const INT: QuotaKind = { type: 'INT', max: 2 ** 31 - 1 };
const LONG: QuotaKind = { type: 'LONG', max: 2 ** 63 };

const USER = 'user';
const CLIENT_ID = 'client-id';
const IP = 'ip';

const CLIENT_QUOTAS: Readonly<Record<string, QuotaKind>> = {
  producer_byte_rate: LONG,
  consumer_byte_rate: LONG,
  request_percentage: DOUBLE,
  controller_mutation_rate: DOUBLE,
};
const IP_QUOTAS: Readonly<Record<string, QuotaKind>> = { connection_creation_rate: INT };

/** Values arrive as floating-point numbers, so those of integer types may be off by this much. */
const FRACTION = 1e-6;

function reject(message: string): never {
  throw new KafkaError(ErrorCode.INVALID_REQUEST, message);
}

function checkEntity(entity: Entity): void {
  if (entity.size === 0) reject('Invalid empty client quota entity');
  for (const [type, name] of entity) {
    if (type !== USER && type !== CLIENT_ID && type !== IP) reject(`Unhandled client quota entity type: ${type}`);
    if (name === '') reject(`Empty ${type} not supported`);
  }
}

function kindsOf(entity: Entity, unknownHosts: ReadonlySet<string>): Readonly<Record<string, QuotaKind>> {
  const ip = entity.get(IP);
  if (ip === undefined) return CLIENT_QUOTAS;
  // The missing space is in Kafka's message too.
  if (entity.size > 1) {
    reject('Invalid quota entity combination, IP entity shouldnot be combined with User or ClientId');
  }
  if (ip !== null && unknownHosts.has(ip)) reject(`${ip} is not a valid IP or resolvable host.`);
  return IP_QUOTAS;
}

function checkValue(kinds: Readonly<Record<string, QuotaKind>>, key: string, value: number): void {
  const kind = (Object.hasOwn(kinds, key) ? kinds[key] : undefined) ?? reject(`Invalid configuration key ${key}`);
  // The negated comparison also rejects NaN.
  if (!(value > 0)) reject(`Quota ${key} must be greater than 0`);
  if (kind.type === 'DOUBLE') return;
  if (value > kind.max) {
    reject(`Proposed value for ${key} is too large for ${kind.type === 'INT' ? 'an' : 'a'} ${kind.type}.`);
  }
  if (value % 1 > FRACTION) reject(`${key} cannot be a fractional value.`);
}

/** Returns the new values by key. Null removes a quota. */
function changesOf({ ops }: Entry): Map<string, number | null> {
  const changes = new Map(ops.map(({ key, value, remove }) => [key, remove ? null : value]));
  return inMapOrder(changes);
}

function alterEntity(
  image: MetadataImage,
  entity: Entity,
  entry: Entry,
  unknownHosts: ReadonlySet<string>,
): MetadataRecord[] {
  checkEntity(entity);
  const kinds = kindsOf(entity, unknownHosts);
  const parts = partsOf(entity);
  const records: MetadataRecord[] = [];
  for (const [key, value] of changesOf(entry)) {
    const current = clientQuotaOf(image.clientQuotas, parts, key);
    if (value !== null) checkValue(kinds, key, value);
    if ((current ?? null) === value) continue;
    records.push(metadataRecord('clientQuota', 0, { entity: parts, key, value: value ?? 0, remove: value === null }));
  }
  return records;
}

function partsOf(entity: Entity): QuotaEntityPart[] {
  return [...entity].map(([entityType, entityName]) => ({ entityType, entityName }));
}

/** Formats an entity as Java prints it. */
function entityText(entity: Entity): string {
  return `ClientQuotaEntity(entries={${[...entity].map(([type, name]) => `${type}=${name}`).join(', ')}})`;
}

/**
 * `unknownHosts` lists host names that cannot be resolved. An entity that appears twice is changed by its first entry
 * and gets a single result, with an error.
 */
export function* alterClientQuotas(
  { image }: OperationContext,
  request: AlterClientQuotasRequest,
  unknownHosts: ReadonlySet<string>,
): OperationSteps<AlteredQuotas[]> {
  const records: MetadataRecord[] = [];
  const results = new Map<string, AlteredQuotas>();
  for (const [index, entry] of request.entries.entries()) {
    if (index > 0 && index % COSTLY_ITEMS_PER_STEP === 0) yield;
    const entity = inMapOrder(new Map(entry.entity.map(({ entityType, entityName }) => [entityType, entityName])));
    const text = entityText(entity);
    const result = { errorCode: ErrorCode.NONE, errorMessage: null, entity: partsOf(entity) };
    try {
      const isDuplicate = results.has(text) || new Set(entry.ops.map(({ key }) => key)).size < entry.ops.length;
      if (isDuplicate) reject(`Ignoring duplicate entity ${text}`);
      records.push(...alterEntity(image, entity, entry, unknownHosts));
      results.set(text, result);
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      results.set(text, { ...result, errorCode: error.code, errorMessage: error.message });
    }
  }
  return { records: request.validateOnly ? [] : records, response: [...results.values()] };
}
