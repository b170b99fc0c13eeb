/** Replays the records of streams groups. */
import type { GroupContext } from '../group-context.ts';
import { putRecord, replayedGroup } from '../replayed-group.ts';
import { NO_METADATA, StreamsGroup, type StreamsGroupData } from './streams-group.ts';
import { type CurrentTasks, currentTasks, MemberState, newStreamsMember } from './streams-member.ts';
import type { StreamsRecord } from './streams-records.ts';
import { fromTaskIds, NO_TASKS } from './tasks.ts';

/** A member's state after its assignment tombstone. Only its metadata remains, and that tombstone follows. */
const LEFT: CurrentTasks = {
  epoch: -1,
  previousEpoch: -1,
  state: MemberState.STABLE,
  assigned: NO_TASKS,
  pendingRevocation: NO_TASKS,
};

export class StreamsReplay {
  readonly #context: GroupContext;

  constructor(context: GroupContext) {
    this.#context = context;
  }

  replay(offset: number, record: StreamsRecord, timestampMs: number): void {
    const group = replayedGroup(this.#context.groups, offset, record, StreamsGroup);
    if (group === undefined) return;
    const change = changeOf(record);
    change(group.latest);
    if (record.kind === 'streams-member' && record.value === null) group.forget(record.memberId);
    if (record.kind === 'streams-epoch') group.latest.epochTimestampMs = timestampMs;
    this.#context.changes.apply(offset, () => change(group.committed));
    // The topology's tombstone comes last, after the group has been removed here.
    if (record.kind === 'streams-epoch' && record.value === null) this.#context.groups.put(group.groupId, null, offset);
  }
}

function changeOf(record: StreamsRecord): (data: StreamsGroupData) => void {
  switch (record.kind) {
    case 'streams-epoch':
      return (data) => {
        data.metadata = record.value ?? NO_METADATA;
      };
    case 'streams-topology':
      return (data) => {
        data.topology = record.value;
      };
    case 'streams-target-epoch':
      return (data) => {
        data.assignmentEpoch = record.value?.assignmentEpoch ?? -1;
        data.assignmentTimestampMs = record.value?.assignmentTimestamp ?? 0;
      };
    case 'streams-target': {
      const { value, memberId } = record;
      const target = value && {
        active: fromTaskIds(value.activeTasks),
        standby: fromTaskIds(value.standbyTasks),
        warmup: fromTaskIds(value.warmupTasks),
      };
      return ({ targets }) => putRecord(targets, memberId, target);
    }
    case 'streams-member':
      return ({ members }) => {
        const member = members.get(record.memberId) ?? newStreamsMember(record.memberId);
        putRecord(members, record.memberId, record.value && { ...member, metadata: record.value });
      };
    case 'streams-assignment': {
      const current = record.value === null ? LEFT : currentTasks(record.value);
      return ({ members }) => {
        const member = members.get(record.memberId);
        // Create the member if its metadata record has not been replayed yet. A tombstone creates nothing.
        if (member !== undefined || record.value !== null)
          members.set(record.memberId, { ...(member ?? newStreamsMember(record.memberId)), ...current });
      };
    }
  }
}
