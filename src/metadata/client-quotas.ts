/**
 * Reads client quotas (KIP-546) from an image, which stores Kafka's records verbatim. A quota is a named limit for an
 * entity: a user, a client id, a user and client id pair, or an IP address.
 */

import { getOrCreate } from '../base/maps.ts';
import { forEachInSteps, type PureSteps } from '../base/steps.ts';
import type { MetadataDelta } from './delta.ts';
import type { VerbatimRecords } from './image.ts';
import type { MetadataRecord } from './records.ts';
import { quotaKey } from './verbatim-replay.ts';

/** One component of an entity. A null name means the default for that entity type. */
export interface QuotaEntityPart {
  readonly entityType: string;
  readonly entityName: string | null;
}

export interface EntityQuotas {
  readonly entity: readonly QuotaEntityPart[];
  readonly values: ReadonlyMap<string, number>;
}

/** A null value removes the quota. */
export interface QuotaChange {
  readonly entity: readonly QuotaEntityPart[];
  readonly key: string;
  readonly value: number | null;
}

function quotaOf(record: MetadataRecord | undefined) {
  return record?.type === 'clientQuota' ? record.value : undefined;
}

/** Returns undefined if the entity has no quota with this key. */
export function clientQuotaOf(
  quotas: VerbatimRecords,
  entity: readonly QuotaEntityPart[],
  key: string,
): number | undefined {
  return quotaOf(quotas.get(quotaKey(entity, key)))?.value;
}

export function* clientQuotasByEntity(
  quotas: VerbatimRecords,
  isWanted: (entity: readonly QuotaEntityPart[]) => boolean,
): PureSteps<EntityQuotas[]> {
  const byEntity = new Map<string, { entity: readonly QuotaEntityPart[]; values: Map<string, number> }>();
  yield* forEachInSteps(quotas.values(), (record) => {
    const quota = quotaOf(record);
    if (quota === undefined || !isWanted(quota.entity)) return;
    const { entity, key, value } = quota;
    const id = quotaKey(entity, '');
    const quotasOfEntity = getOrCreate(byEntity, id, () => ({ entity, values: new Map() }));
    quotasOfEntity.values.set(key, value);
  });
  return [...byEntity.values()];
}

/** Returns the quota changes of a delta in record order. */
export function clientQuotaChanges({ base, verbatim }: MetadataDelta): QuotaChange[] {
  const changes: QuotaChange[] = [];
  for (const [id, record] of verbatim.clientQuotas) {
    const quota = quotaOf(record) ?? quotaOf(base.clientQuotas.get(id));
    if (quota === undefined) continue;
    const { entity, key, value } = quota;
    changes.push({ entity, key, value: record === undefined ? null : value });
  }
  return changes;
}
