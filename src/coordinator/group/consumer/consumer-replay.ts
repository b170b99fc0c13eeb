/** Replays the records of consumer groups. */
import type { GroupContext } from '../group-context.ts';
import { putRecord, replayedGroup } from '../replayed-group.ts';
import { fromTopicPartitions, NO_PARTITIONS } from './assignment.ts';
import { ConsumerGroup, type ConsumerGroupData } from './consumer-group.ts';
import { type ConsumerMember, currentAssignment, LEAVE_EPOCH, newConsumerMember } from './consumer-member.ts';
import type { ConsumerRecord } from './consumer-records.ts';

/** A member's state after its assignment tombstone. Only its subscription remains, and that tombstone follows. */
const LEFT: Omit<ConsumerMember, 'memberId' | 'subscription'> = {
  epoch: LEAVE_EPOCH,
  previousEpoch: LEAVE_EPOCH,
  state: 0,
  assigned: NO_PARTITIONS,
  pendingRevocation: NO_PARTITIONS,
};

export class ConsumerReplay {
  readonly #context: GroupContext;

  constructor(context: GroupContext) {
    this.#context = context;
  }

  replay(offset: number, record: ConsumerRecord, timestampMs: number): void {
    const group = replayedGroup(this.#context.groups, offset, record, ConsumerGroup);
    if (group === undefined) return;
    const change = replayInto(group, record);
    if (record.kind === 'consumer-partition-metadata') group.hasPartitionMetadata = record.value !== null;
    if (record.kind === 'consumer-epoch') group.latest.epochTimestampMs = timestampMs;
    this.#context.changes.apply(offset, () => change(group.committed));
    if (record.kind === 'consumer-epoch' && record.value === null)
      this.#context.groups.put(group.groupId, null, offset);
  }
}

/** Applies a record to a group's latest state and returns the same change for its committed state. */
export function replayInto(group: ConsumerGroup, record: ConsumerRecord): Change {
  const change = changeOf(record);
  const memberId = 'memberId' in record && record.kind !== 'consumer-target' ? record.memberId : null;
  const previous = memberId === null ? undefined : group.latest.members.get(memberId);
  change(group.latest);
  if (record.kind === 'consumer-member' || record.kind === 'consumer-regex') group.latest.topics = null;
  if (memberId !== null) group.index(memberId, previous, group.latest.members.get(memberId) ?? null);
  return change;
}

type Change = (data: ConsumerGroupData) => void;

function changeOf(record: ConsumerRecord): Change {
  switch (record.kind) {
    case 'consumer-epoch':
      return (data) => {
        data.epoch = record.value?.epoch ?? 0;
        data.metadataHash = record.value?.metadataHash ?? 0n;
      };
    case 'consumer-partition-metadata':
      return () => {};
    case 'consumer-target-epoch':
      return (data) => {
        data.assignmentEpoch = record.value?.assignmentEpoch ?? -1;
        data.assignmentTimestampMs = record.value?.assignmentTimestamp ?? 0;
      };
    case 'consumer-target': {
      const target = record.value && fromTopicPartitions(record.value.topicPartitions);
      return ({ targets }) => putRecord(targets, record.memberId, target);
    }
    case 'consumer-regex':
      return ({ regexes }) => putRecord(regexes, record.regularExpression, record.value);
    case 'consumer-member':
      return ({ members }) => {
        const member = members.get(record.memberId) ?? newConsumerMember(record.memberId);
        putRecord(members, record.memberId, record.value && { ...member, subscription: record.value });
      };
    case 'consumer-assignment': {
      const current = record.value === null ? LEFT : currentAssignment(record.value);
      return ({ members }) => {
        const member = members.get(record.memberId);
        // Create the member if its subscription record has not been replayed yet. A tombstone creates nothing.
        if (member !== undefined || record.value !== null)
          members.set(record.memberId, { ...(member ?? newConsumerMember(record.memberId)), ...current });
      };
    }
  }
}
