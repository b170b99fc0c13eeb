/** Replays the records of share groups. */
import { fromTopicPartitions, NO_ASSIGNMENT } from '../consumer/assignment.ts';
import type { GroupContext } from '../group-context.ts';
import { putRecord, replayedGroup } from '../replayed-group.ts';
import { ShareGroup, type ShareGroupData } from './share-group.ts';
import { LEAVE_EPOCH, newShareMember, type ShareAssignment, shareAssignment } from './share-member.ts';
import { sharePartitions } from './share-partitions.ts';
import type { ShareRecord } from './share-records.ts';

/** A member's state after its assignment tombstone. Only its subscription remains, and that tombstone follows. */
const LEFT: ShareAssignment = { epoch: LEAVE_EPOCH, previousEpoch: LEAVE_EPOCH, assigned: NO_ASSIGNMENT };

export class ShareReplay {
  readonly #context: GroupContext;

  constructor(context: GroupContext) {
    this.#context = context;
  }

  replay(offset: number, record: ShareRecord): void {
    const group = replayedGroup(this.#context.groups, offset, record, ShareGroup);
    if (group === undefined) return;
    const change = changeOf(record);
    change(group.latest);
    this.#context.changes.apply(offset, () => change(group.committed));
    if (record.kind === 'share-epoch' && record.value === null) this.#context.groups.put(group.groupId, null, offset);
  }
}

function changeOf(record: ShareRecord): (data: ShareGroupData) => void {
  switch (record.kind) {
    case 'share-epoch':
      return (data) => {
        data.epoch = record.value?.epoch ?? 0;
        data.metadataHash = record.value?.metadataHash ?? 0n;
      };
    case 'share-target-epoch':
      return (data) => {
        data.assignmentEpoch = record.value?.assignmentEpoch ?? -1;
        data.assignmentTimestampMs = record.value?.assignmentTimestamp ?? 0;
      };
    case 'share-target': {
      const target = record.value && fromTopicPartitions(record.value.topicPartitions);
      return ({ targets }) => putRecord(targets, record.memberId, target);
    }
    case 'share-partitions': {
      const partitions = sharePartitions(record.value);
      return (data) => {
        data.partitions = partitions;
      };
    }
    case 'share-member':
      return (data) => {
        const member = data.members.get(record.memberId) ?? newShareMember(record.memberId);
        putRecord(data.members, record.memberId, record.value && { ...member, subscription: record.value });
        data.topics = null;
      };
    case 'share-assignment': {
      const assignment = record.value === null ? LEFT : shareAssignment(record.value);
      return ({ members }) => {
        const member = members.get(record.memberId);
        // Create the member if its subscription record has not been replayed yet. A tombstone creates nothing.
        if (member !== undefined || record.value !== null)
          members.set(record.memberId, { ...(member ?? newShareMember(record.memberId)), ...assignment });
      };
    }
  }
}
