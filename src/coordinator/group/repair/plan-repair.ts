/**
 * Finds what missing tombstones have left in a loaded group, and plans the records that remove it. Of two members that
 * contradict each other, the one with the older last record must have left before the other took its place. A departed
 * member that contradicts nothing cannot be recognized, and is removed when its session expires.
 */
import { LEAVE_EPOCH } from '../consumer/consumer-member.ts';
import type { GroupRecord } from '../group-records.ts';
import type { GroupOutline, MemberOutline } from './group-outline.ts';

/** The offsets of a member's latest records. An offset is absent if the record is missing or a tombstone. */
export type MemberRecords = Partial<Record<'member' | 'assignment' | 'target', number>>;

export interface Repair {
  readonly findings: string[];
  readonly records: GroupRecord[];
}

/** Returns null if the group is consistent. */
export function planRepair(group: GroupOutline, recordsOf: (memberId: string) => MemberRecords): Repair | null {
  const { groupId, type, epoch, assignmentEpoch } = group;
  const repair: Repair = { findings: [], records: [] };
  if (assignmentEpoch < 0) repair.findings.push('the group is partly deleted');
  if (assignmentEpoch > epoch) repair.findings.push(`assignment epoch ${assignmentEpoch} exceeds group epoch ${epoch}`);
  const remaining = removeDepartedMembers(group, recordsOf, repair);
  const claimed = new Set<string>();
  for (const [memberId, claims] of newestFirst(group.targets, ([id]) => recordsOf(id).target ?? -1)) {
    if (remaining.has(memberId) && claim(claimed, claims) === undefined) continue;
    repair.findings.push(`the target assignment of member ${memberId} is outdated`);
    repair.records.push({ kind: `${type}-target`, groupId, memberId, value: null });
  }
  if (repair.findings.length === 0) return null;
  const lastEpoch = Math.max(epoch, assignmentEpoch);
  const value = { assignmentEpoch: lastEpoch, assignmentTimestamp: 0 };
  repair.records.push(group.epochRecord(lastEpoch + 1), { kind: `${type}-target-epoch`, groupId, value });
  return repair;
}

/** Returns the ids of the remaining members. */
function removeDepartedMembers(
  group: GroupOutline,
  recordsOf: (memberId: string) => MemberRecords,
  repair: Repair,
): Set<string> {
  const { groupId, type } = group;
  const remaining = new Set<string>();
  const claimed = new Set<string>();
  const lastOffsetOf = ({ memberId }: MemberOutline) => Math.max(-1, ...Object.values(recordsOf(memberId)));
  for (const member of newestFirst(group.members, lastOffsetOf)) {
    const { memberId } = member;
    const evidence = departureEvidence(group, member, recordsOf(memberId), claimed);
    if (evidence === null) {
      remaining.add(memberId);
      continue;
    }
    repair.findings.push(`member ${memberId} ${evidence}`);
    // Kafka replays a member's tombstones only in this order.
    for (const part of ['assignment', 'target', 'member'] as const)
      repair.records.push({ kind: `${type}-${part}`, groupId, memberId, value: null });
  }
  return remaining;
}

function departureEvidence(
  group: GroupOutline,
  member: MemberOutline,
  records: MemberRecords,
  claimed: Set<string>,
): string | null {
  if (records.member === undefined || member.epoch === LEAVE_EPOCH) return 'is partly removed';
  if (member.epoch > Math.max(group.epoch, group.assignmentEpoch)) return 'belongs to a deleted group';
  const conflict = claim(claimed, member.claims);
  return conflict === undefined ? null : `has lost ${conflict} to another member`;
}

/** Adds all the claims, or returns the first one that is taken. */
function claim(claimed: Set<string>, claims: readonly string[]): string | undefined {
  const conflict = claims.find((each) => claimed.has(each));
  if (conflict === undefined) for (const each of claims) claimed.add(each);
  return conflict;
}

function newestFirst<Item>(items: Iterable<Item>, offsetOf: (item: Item) => number): Item[] {
  return [...items].sort((a, b) => offsetOf(b) - offsetOf(a));
}
