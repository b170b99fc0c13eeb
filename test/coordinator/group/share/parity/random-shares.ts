/**
 * Seeded random share groups for the assignor: topics, subscriptions and an earlier assignment with different members
 * and fewer partitions. They are serialized as text, so that Kafka's class can run on the same groups.
 */

import { Seeded } from '../../../../../src/base/seeded.ts';
import { finishSteps } from '../../../../../src/base/steps.ts';
import type { Uuid } from '../../../../../src/base/uuid.ts';
import type { Assignment } from '../../../../../src/coordinator/group/consumer/assignment.ts';
import { inTopicOrder } from '../../../../../src/coordinator/group/consumer/assignors/topic-order.ts';
import { assignShares, type ShareAssignorMember } from '../../../../../src/coordinator/group/share/share-assignor.ts';

export const GROUP_COUNT = 2_000;

export interface DrawnGroup {
  readonly isHomogeneous: boolean;
  readonly assignable: Assignment;
  readonly members: readonly ShareAssignorMember[];
}

export function drawGroup(index: number): DrawnGroup {
  const random = new Seeded(`share group ${index}`);
  const isHomogeneous = random.int(2) === 0;
  const topicIds = Array.from({ length: 1 + random.int(5) }, () => {
    const bytes = Buffer.alloc(16);
    for (let at = 0; at < 16; at += 4) bytes.writeUInt32BE(random.next(), at);
    return bytes.toString('base64url');
  });
  const counts = topicIds.map(() => 1 + random.int(random.int(4) === 0 ? 30 : 6));
  const upTo = (fewer: boolean) =>
    new Map(
      topicIds.map((id, i) => {
        const count = counts[i] as number;
        return [id, new Set(Array.from({ length: fewer ? random.int(count + 1) : count }, (_, number) => number))];
      }),
    );
  const names = Array.from({ length: 1 + random.int(random.int(3) === 0 ? 40 : 9) }, () => `m${random.next()}`);
  const member = (memberId: string, assignment: Assignment): ShareAssignorMember => ({
    memberId,
    topicIds: new Set(isHomogeneous ? topicIds : topicIds.filter(() => random.int(3) > 0)),
    assignment,
  });
  const before = names.filter(() => random.int(3) > 0).map((name) => member(name, new Map()));
  const previous = assign({ isHomogeneous, assignable: upTo(true), members: before });
  // Sorted as Kafka's class receives them, because the order within a set can matter.
  const sorted = (assignment: Assignment) =>
    new Map(Array.from(assignment, ([id, numbers]) => [id, new Set([...numbers].sort((a, b) => a - b))]));
  const members = names.map((name) => member(name, sorted(previous.get(name) ?? new Map())));
  return { isHomogeneous, assignable: upTo(false), members };
}

function assign({ members, isHomogeneous, assignable }: DrawnGroup): ReadonlyMap<string, Assignment> {
  if (members.length === 0) return new Map();
  return finishSteps(
    assignShares({
      members,
      isHomogeneous,
      partitionCount: (topicId) => assignable.get(topicId)?.size ?? 0,
      isAssignable: (topicId: Uuid, partition) => assignable.get(topicId)?.has(partition) === true,
    }),
  );
}

const textsOf = (assignment: Assignment): string[] =>
  Array.from(assignment, ([id, numbers]) => `${id}=${[...numbers].sort((a, b) => a - b).join(',')}`);

export function textOf({ isHomogeneous, assignable, members }: DrawnGroup): string {
  const each = members.map(({ memberId, topicIds, assignment }) =>
    [memberId, [...topicIds].join(','), textsOf(assignment).join(';')].join('/'),
  );
  return [isHomogeneous, textsOf(assignable).join(';'), ...each].join(' ');
}

export function responseOf(group: DrawnGroup): string {
  const targets = assign(group);
  const names = group.members.map(({ memberId }) => memberId).sort();
  const inOrder = (target: Assignment) =>
    new Map(inTopicOrder(target.keys()).map((id) => [id, target.get(id) ?? new Set<number>()]));
  return names.map((name) => `${name}/${textsOf(inOrder(targets.get(name) ?? new Map())).join(';')}`).join(' ');
}
