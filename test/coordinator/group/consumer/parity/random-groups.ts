/**
 * Seeded random groups for the assignors: topics, subscriptions, static members and an earlier assignment with
 * different members and fewer partitions. They are serialized as text, so that Kafka's classes can run on the same
 * groups.
 */

import { createHash } from 'node:crypto';
import { Seeded } from '../../../../../src/base/seeded.ts';
import { finishSteps } from '../../../../../src/base/steps.ts';
import type { Uuid } from '../../../../../src/base/uuid.ts';
import type { Assignment } from '../../../../../src/coordinator/group/consumer/assignment.ts';
import type { AssignorMember } from '../../../../../src/coordinator/group/consumer/assignors/assignor.ts';
import { assignRanges } from '../../../../../src/coordinator/group/consumer/assignors/range.ts';
import { assignUniformly } from '../../../../../src/coordinator/group/consumer/assignors/uniform.ts';

export const GROUP_COUNT = 2_000;

export interface DrawnGroup {
  readonly assignor: 'uniform' | 'range';
  readonly isHomogeneous: boolean;
  readonly partitions: ReadonlyMap<Uuid, number>;
  readonly members: readonly AssignorMember[];
}

export function drawGroup(index: number): DrawnGroup {
  const random = new Seeded(`group ${index}`);
  const assignor = random.int(3) === 0 ? 'range' : 'uniform';
  const isHomogeneous = random.int(2) === 0;
  const topicIds = Array.from({ length: 1 + random.int(6) }, () => {
    const bytes = Buffer.alloc(16);
    for (let at = 0; at < 16; at += 4) bytes.writeUInt32BE(random.next(), at);
    return bytes.toString('base64url');
  });
  const partitions = new Map(topicIds.map((id) => [id, 1 + random.int(random.int(4) === 0 ? 40 : 9)]));
  const names = Array.from({ length: 1 + random.int(12) }, () => `m${random.next()}`);
  const member = (memberId: string, assignment: Assignment): AssignorMember => ({
    memberId,
    instanceId: random.int(4) === 0 ? `i${random.next()}` : null,
    topicIds: new Set(isHomogeneous ? topicIds : topicIds.filter(() => random.int(3) > 0)),
    assignment,
  });
  const before = names.filter(() => random.int(4) > 0).map((name) => member(name, new Map()));
  const fewer = new Map([...partitions].map(([id, count]) => [id, 1 + random.int(count)]));
  const previous =
    before.length === 0
      ? new Map<string, Assignment>()
      : assign({ assignor, isHomogeneous, partitions: fewer, members: before });
  const members = names.map((name) => member(name, previous.get(name) ?? new Map()));
  return { assignor, isHomogeneous, partitions, members };
}

export function assign({ assignor, partitions, ...group }: DrawnGroup): ReadonlyMap<string, Assignment> {
  const run = assignor === 'range' ? assignRanges : assignUniformly;
  return finishSteps(run({ ...group, partitionCount: (id) => partitions.get(id) ?? 0 }));
}

const topicTexts = (assignment: Assignment): string[] =>
  Array.from(assignment, ([id, numbers]) => `${id}=${[...numbers].sort((a, b) => a - b).join(',')}`);

export function textOf({ assignor, isHomogeneous, partitions, members }: DrawnGroup): string {
  const topics = Array.from(partitions, ([id, count]) => `${id}=${count}`).join(';');
  const each = members.map(({ memberId, instanceId, topicIds, assignment }) =>
    [memberId, instanceId ?? '', [...topicIds].join(','), topicTexts(assignment).join(';')].join('/'),
  );
  return [assignor, isHomogeneous, topics, ...each].join(' ');
}

/** The digest of a result that is stored. */
export function digest(response: string): string {
  return createHash('sha1').update(response).digest('hex').slice(0, 8);
}

export function responseOf(group: DrawnGroup): string {
  const targets = assign(group);
  const names = group.members.map(({ memberId }) => memberId).sort();
  return names
    .map(
      (name) =>
        `${name}/${topicTexts(targets.get(name) ?? new Map())
          .sort()
          .join(';')}`,
    )
    .join(' ');
}
