/**
 * The uniform assignor: members' partition counts differ by at most one, and members keep their partitions where
 * possible.
 */

import { numbersInSetOrder } from '../../../../base/java/order.ts';
import type { PureSteps } from '../../../../base/steps.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import type { Assignment } from '../assignment.ts';
import { type AssignorGroup, Draft } from './assignor.ts';
import { inTopicOrder } from './topic-order.ts';
import { assignHeterogeneous } from './uniform-mixed.ts';

interface MemberSlots {
  readonly draft: Draft;
  /** How many more partitions the member needs. */
  readonly room: number;
}

export function* assignUniformly(group: AssignorGroup): PureSteps<ReadonlyMap<string, Assignment>> {
  const { members, isHomogeneous, partitionCount } = group;
  if (!isHomogeneous) return yield* assignHeterogeneous(group);
  const topicIds = members[0]?.topicIds ?? new Set<Uuid>();
  if (topicIds.size === 0) return new Map();
  let total = 0;
  for (const topicId of topicIds) total += partitionCount(topicId);
  const least = Math.floor(total / members.length);
  const free = yield* unassigned(group, topicIds);
  /** The number of members that get one extra partition. */
  let extraCount = total % members.length;
  const slots: MemberSlots[] = [];
  for (const [i, { assignment }] of members.entries()) {
    const mayHaveMore = extraCount > 0;
    const { draft, room } = trimmed(assignment, topicIds, least + (mayHaveMore ? 1 : 0), free);
    // A member that cannot fill the extra slot from its own partitions leaves it to later members, while enough remain.
    const leaves = mayHaveMore && room > 0 && members.length - i > extraCount;
    if (mayHaveMore && !leaves) extraCount--;
    slots.push({ draft, room: leaves ? room - 1 : room });
    yield;
  }
  yield* fill(slots, free);
  return new Map(members.map(({ memberId }, i) => [memberId, (slots[i] as MemberSlots).draft.assignment]));
}

type Free = (readonly [Uuid, number])[];

function* unassigned({ members, partitionCount }: AssignorGroup, topicIds: ReadonlySet<Uuid>): PureSteps<Free> {
  const assigned = new Map<Uuid, Set<number>>();
  for (const { assignment } of members) {
    yield;
    for (const [topicId, partitions] of assignment) {
      const ofTopic = assigned.get(topicId) ?? new Set<number>();
      for (const partition of partitions) ofTopic.add(partition);
      assigned.set(topicId, ofTopic);
    }
  }
  const free: Free = [];
  for (const topicId of inTopicOrder(topicIds)) {
    yield;
    const ofTopic = assigned.get(topicId);
    for (let partition = 0; partition < partitionCount(topicId); partition++) {
      if (ofTopic?.has(partition) !== true) free.push([topicId, partition]);
    }
  }
  return free;
}

/**
 * Returns the part of its assignment that a member may keep. Other partitions of subscribed topics are added to `free`.
 */
function trimmed(assignment: Assignment, topicIds: ReadonlySet<Uuid>, quota: number, free: Free): MemberSlots {
  const draft = new Draft(assignment);
  let room = quota;
  for (const topicId of inTopicOrder(assignment.keys())) {
    if (!topicIds.has(topicId)) {
      draft.removeTopic(topicId);
      continue;
    }
    for (const partition of numbersInSetOrder([...(assignment.get(topicId) ?? [])])) {
      if (room > 0) {
        room--;
        continue;
      }
      draft.remove(topicId, partition);
      free.push([topicId, partition]);
    }
  }
  return { draft, room };
}

function* fill(slots: readonly MemberSlots[], free: Free): PureSteps<void> {
  let next = 0;
  for (const { draft, room } of slots) {
    for (const [topicId, partition] of free.slice(next, next + room)) draft.add(topicId, partition);
    next += room;
    yield;
  }
}
