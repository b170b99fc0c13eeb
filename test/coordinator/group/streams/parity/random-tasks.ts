/**
 * Seeded random streams groups for the task assignor: subtopologies, processes with several members, and an earlier
 * assignment with different members and fewer tasks. They are serialized as text, so that Kafka's class can run on the
 * same groups.
 */

import { Seeded } from '../../../../../src/base/seeded.ts';
import { finishSteps } from '../../../../../src/base/steps.ts';
import {
  type AssignorGroup,
  type AssignorMember,
  type AssignorSubtopology,
  assignTasks,
} from '../../../../../src/coordinator/group/streams/sticky-assignor.ts';

export const GROUP_COUNT = 1_000;

type Numbers = ReadonlyMap<string, ReadonlyMap<number, number>>;

const NOTHING: Numbers = new Map();

export function drawTasks(index: number): AssignorGroup {
  const random = new Seeded(`tasks ${index}`);
  const subtopologies = Array.from({ length: 1 + random.int(4) }, (_, id): AssignorSubtopology => {
    const taskCount = 1 + random.int(random.int(5) === 0 ? 30 : 8);
    return { subtopologyId: String(id), taskCount, isStateful: random.int(3) > 0 };
  });
  const processes = Array.from({ length: 1 + random.int(6) }, () => `p${random.next()}`);
  const standbyReplicas = random.int(3);
  const names = Array.from({ length: 1 + random.int(10) }, () => `m${random.next()}`);
  const member = (memberId: string): AssignorMember => {
    const processId = processes[random.int(processes.length)] as string;
    return { memberId, processId, active: NOTHING, standby: NOTHING, offsets: NOTHING };
  };
  const all = names.map(member);
  const before = all.filter(() => random.int(4) > 0);
  const fewer = subtopologies.map((one) => ({ ...one, taskCount: 1 + random.int(one.taskCount) }));
  if (before.length === 0) return { members: all, subtopologies, standbyReplicas };
  const previous = finishSteps(
    assignTasks({ members: before, subtopologies: fewer, standbyReplicas: random.int(3) }),
  ).tasks;
  const members = all.map((one): AssignorMember => {
    const tasks = previous.get(one.memberId);
    const numbered = (assignment: ReadonlyMap<string, ReadonlySet<number>> | undefined): Numbers =>
      new Map(Array.from(assignment ?? [], ([id, numbers]) => [id, new Map([...numbers].map((n) => [n, 0]))]));
    const reported = fewer.filter(() => random.int(4) === 0);
    const offsets = new Map(
      reported.map((each) => [each.subtopologyId, new Map([[random.int(each.taskCount), random.int(9)]])]),
    );
    // Some members have restarted, and only their local state shows which tasks they had.
    if (random.int(6) === 0) return { ...one, offsets };
    return { ...one, active: numbered(tasks?.active), standby: numbered(tasks?.standby), offsets };
  });
  return { members, subtopologies, standbyReplicas };
}

function textOfTasks(tasks: ReadonlyMap<string, { keys(): Iterable<number> }>): string {
  return Array.from(tasks, ([id, numbers]) => `${id}=${[...numbers.keys()].sort((a, b) => a - b).join(',')}`)
    .sort()
    .join(';');
}

export function textOf({ members, subtopologies, standbyReplicas }: AssignorGroup): string {
  const topology = subtopologies.map(
    ({ subtopologyId, taskCount, isStateful }) => `${subtopologyId}=${taskCount}:${isStateful}`,
  );
  const each = members.map(({ memberId, processId, active, standby, offsets }) => {
    const reported = Array.from(
      offsets,
      ([id, numbers]) => `${id}=${[...numbers].map((pair) => pair.join(':')).join(',')}`,
    );
    return [memberId, processId, textOfTasks(active), textOfTasks(standby), reported.join(';')].join('/');
  });
  return [standbyReplicas, topology.join(';'), ...each].join(' ');
}

export function responseOf(group: AssignorGroup): string {
  const { tasks } = finishSteps(assignTasks(group));
  const names = group.members.map(({ memberId }) => memberId).sort();
  return names
    .map((name) => {
      const of = tasks.get(name);
      return [name, textOfTasks(of?.active ?? new Map()), textOfTasks(of?.standby ?? new Map())].join('/');
    })
    .join(' ');
}
