/**
 * Makes the groups of a partition consistent after loading. A log lacks tombstones if its replica was offline for longer
 * than `delete.retention.ms`, or if it was compacted while it was loaded (KAFKA-19862).
 *
 * Invariant: no request sees an inconsistent group. A repair is applied in memory before it is written, and if the write
 * fails, the next load repeats it.
 */
import { getOrCreate } from '../../../base/maps.ts';
import { ClassicGroup } from '../classic/classic-group.ts';
import { ConsumerGroup } from '../consumer/consumer-group.ts';
import type { Group, GroupType } from '../group.ts';
import { type GroupContext, groupResult } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { ShareGroup } from '../share/share-group.ts';
import { outlineOf } from './group-outline.ts';
import { type MemberRecords, planRepair } from './plan-repair.ts';

const MAX_LOGGED_FINDINGS = 5;

export class LoadRepair {
  readonly #context: GroupContext;
  readonly #members = new WeakMap<Group, Map<string, MemberRecords>>();
  /** The type of each group that a group of another type replaced without tombstones. */
  readonly #replaced = new Map<string, GroupType>();

  constructor(context: GroupContext) {
    this.#context = context;
  }

  /** Replays a loaded record with `replay`, and notes its effect. */
  observe(offset: number, record: GroupRecord, replay: () => void): void {
    const { groups } = this.#context;
    const groupId = 'groupId' in record ? record.groupId : record.group;
    const before = groups.get(groupId);
    replay();
    const group = groups.get(groupId);
    if (group === undefined) return;
    // Offsets that precede a group's own records create an empty classic group.
    const wasFree = before === undefined || (before instanceof ClassicGroup && before.memberCount === 0);
    if (!wasFree && before.type !== group.type) this.onReplaced(groupId, before.type);
    if ('memberId' in record) this.#noteMemberRecord(group, offset, record);
  }

  /** Called when a group of another type replaces a group that had no tombstones. */
  onReplaced(groupId: string, previousType: GroupType): void {
    this.#replaced.set(groupId, previousType);
  }

  #noteMemberRecord(group: Group, offset: number, record: Extract<GroupRecord, { memberId: string }>): void {
    const [type, part] = record.kind.split('-') as [GroupType, keyof MemberRecords];
    if (type !== group.type) return;
    const members = getOrCreate(this.#members, group, () => new Map());
    const records = members.get(record.memberId) ?? {};
    if (record.value === null) delete records[part];
    else records[part] = offset;
    if (Object.keys(records).length === 0) members.delete(record.memberId);
    else members.set(record.memberId, records);
  }

  /** Called after the last record. `apply` replays a record as if it were committed. */
  finish(apply: (record: GroupRecord) => void): void {
    const { groups, offsets, clock, timeline } = this.#context;
    // The replaced group gets no tombstones, because Kafka would apply them to its successor.
    for (const [groupId, type] of this.#replaced)
      this.#warn(groupId, [`a group of another type replaced the ${type} group`]);
    for (const groupId of offsets.groups()) {
      if (groups.get(groupId) !== undefined) continue;
      // Without a group, the offsets could neither expire nor be deleted.
      groups.put(groupId, new ClassicGroup(groupId, clock.nowMs()), timeline.committedOffset);
      this.#warn(groupId, ['the group was deleted, but its offsets remain']);
    }
    for (const group of groups.committed()) {
      this.#repair(group, apply);
      if (group instanceof ConsumerGroup) group.reindex();
      if (group instanceof ShareGroup) group.needsStateCheck = true;
    }
  }

  #repair(group: Group, apply: (record: GroupRecord) => void): void {
    const outline = outlineOf(group);
    const repair = outline && planRepair(outline, (memberId) => this.#members.get(group)?.get(memberId) ?? {});
    if (repair === null) return;
    this.#warn(group.groupId, repair.findings);
    for (const record of repair.records) apply(record);
    this.#context.submit('group-repair', () => groupResult(undefined, repair.records));
  }

  #warn(groupId: string, findings: readonly string[]): void {
    const omitted = findings.length - MAX_LOGGED_FINDINGS;
    const text = findings.slice(0, MAX_LOGGED_FINDINGS).join('; ') + (omitted > 0 ? `; and ${omitted} more` : '');
    this.#context.logger.warn(`[GroupId ${groupId}] Repaired the group, because the log lacks tombstones: ${text}.`);
  }
}
