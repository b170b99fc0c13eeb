/**
 * The range assignor: each member gets a contiguous range of partitions from every topic that it subscribes to. Topics
 * of equal size get the same ranges, which joins require. Static members come first, ordered by instance id, so that
 * they keep their position across restarts.
 */

import { compareNames } from '../../../../base/sorted.ts';
import type { PureSteps } from '../../../../base/steps.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import type { Assignment } from '../assignment.ts';
import type { AssignorGroup, AssignorMember } from './assignor.ts';

export function* assignRanges({ members, partitionCount }: AssignorGroup): PureSteps<Map<string, Assignment>> {
  const subscribers = new Map<Uuid, number>();
  for (const { topicIds } of members) {
    for (const topicId of topicIds) subscribers.set(topicId, (subscribers.get(topicId) ?? 0) + 1);
    yield;
  }
  /** The number of each topic's subscribers that already have their range. */
  const served = new Map<Uuid, number>();
  const targets = new Map<string, Assignment>();
  for (const { memberId, topicIds } of members.toSorted(byInstanceThenMemberId)) {
    const assignment = new Map<Uuid, Set<number>>();
    for (const topicId of topicIds) {
      const position = served.get(topicId) ?? 0;
      served.set(topicId, position + 1);
      const range = rangeOf(partitionCount(topicId), subscribers.get(topicId) ?? 1, position);
      if (range.size > 0) assignment.set(topicId, range);
    }
    targets.set(memberId, assignment);
    yield;
  }
  return targets;
}

/** The first members get one extra partition if the partitions do not divide evenly. */
function rangeOf(partitions: number, subscribers: number, position: number): Set<number> {
  const least = Math.floor(partitions / subscribers);
  const longer = partitions % subscribers;
  const from = position * least + Math.min(position, longer);
  const count = least + (position < longer ? 1 : 0);
  return new Set(Array.from({ length: count }, (_, i) => from + i));
}

function byInstanceThenMemberId(a: AssignorMember, b: AssignorMember): number {
  if (a.instanceId !== null && b.instanceId !== null) return compareNames(a.instanceId, b.instanceId);
  if (a.instanceId !== null || b.instanceId !== null) return a.instanceId !== null ? -1 : 1;
  return compareNames(a.memberId, b.memberId);
}
