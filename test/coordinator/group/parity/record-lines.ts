/** Formats a group's records as lines, without timestamps, generated ids and hosts. */
import type { GroupRecord } from '../../../../src/coordinator/group/group-records.ts';
import type { MemberScenario } from './member-scenario.ts';

const LEFT_OUT = new Set([
  'assignmentTimestamp',
  'clientHost',
  'clientId',
  'commitTimestampMs',
  'currentStateTimestamp',
  'group',
  'groupId',
  'metadataHash',
  'topicId',
]);

const PARTITION_LISTS = new Set(['partitions', 'assignmentEpochs']);

function lengthOf(value: { readonly length?: number; readonly data?: readonly number[] } | null): number {
  return value?.data?.length ?? value?.length ?? 0;
}

export function recordLines(records: readonly GroupRecord[], scenario: MemberScenario): string[] {
  const nameOf = (memberId: string) => scenario.nameOf(memberId);
  const own = records.filter((record) => ('group' in record ? record.group : record.groupId) === scenario.groupId);
  return own.map((record) => lineOf(record, nameOf, scenario.isMixed));
}

function lineOf(record: GroupRecord, nameOf: (memberId: string) => string, isMixed: boolean): string {
  const byName = (a: { memberId: string }, b: { memberId: string }) =>
    nameOf(a.memberId).localeCompare(nameOf(b.memberId));
  const text = JSON.stringify(record, (key, value) => {
    if (LEFT_OUT.has(key)) return undefined;
    if ((key === 'memberId' || key === 'leader') && value !== null) return nameOf(value);
    // Kafka keeps a group's members in hash table order.
    if (isMixed && (PARTITION_LISTS.has(key) || key === 'assignment')) return lengthOf(value);
    if (key === 'members') return value.toSorted(byName);
    if (value?.type === 'Buffer') return Buffer.from(value.data).toString('hex');
    if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
    if (typeof value === 'bigint') return String(value);
    return value;
  });
  return text.replace(/"/g, '');
}
