/**
 * Replays quotas, ACLs, SCRAM credentials and delegation tokens. The image stores their records verbatim, and consumers
 * of the image read the records directly.
 */
import { unreachable } from '../base/assert.ts';
import type { MetadataDelta } from './delta.ts';
import type { MetadataRecord } from './records.ts';

export type VerbatimRecord = Extract<
  MetadataRecord,
  {
    type:
      | 'clientQuota'
      | 'accessControlEntry'
      | 'removeAccessControlEntry'
      | 'userScramCredential'
      | 'removeUserScramCredential'
      | 'delegationToken'
      | 'removeDelegationToken';
  }
>;

type QuotaEntity = readonly { readonly entityType: string; readonly entityName: string | null }[];

/** Returns a map key for a quota that does not depend on the order of the entity's components. */
export function quotaKey(entity: QuotaEntity, key: string): string {
  const parts = entity.map((part) => [part.entityType, part.entityName]).sort();
  return JSON.stringify([parts, key]);
}

export function scramKey(mechanism: number, user: string): string {
  return `${mechanism}:${user}`;
}

export function replayVerbatimRecord(delta: MetadataDelta, record: VerbatimRecord): void {
  switch (record.type) {
    case 'clientQuota': {
      const { entity, key, remove } = record.value;
      delta.verbatim.clientQuotas.set(quotaKey(entity, key), remove ? undefined : record);
      return;
    }
    case 'accessControlEntry':
      delta.verbatim.acls.set(record.value.id, record);
      return;
    case 'removeAccessControlEntry':
      delta.verbatim.acls.set(record.value.id, undefined);
      return;
    case 'userScramCredential':
      delta.verbatim.scram.set(scramKey(record.value.mechanism, record.value.name), record);
      return;
    case 'removeUserScramCredential':
      delta.verbatim.scram.set(scramKey(record.value.mechanism, record.value.name), undefined);
      return;
    case 'delegationToken':
      delta.verbatim.delegationTokens.set(record.value.tokenId, record);
      return;
    case 'removeDelegationToken':
      delta.verbatim.delegationTokens.set(record.value.tokenId, undefined);
      return;
    default:
      unreachable(record, 'metadata record type');
  }
}
