/**
 * Kafka Streams tasks: one per subtopology and partition, grouped by subtopology. A member runs active tasks, keeps the
 * state of standby tasks, and builds up the state of warm-up tasks that are about to move to it.
 */
import { getOrCreate } from '../../../base/maps.ts';
import { type AssignedPartitions, type Assignment, sameAssigned, sameAssignment } from '../consumer/assignment.ts';

export const ROLES = ['active', 'standby', 'warmup'] as const;
export type Role = (typeof ROLES)[number];

export type Tasks = Readonly<Record<Role, Assignment>>;
/** Tasks with the member epoch in which each was assigned. Only active tasks have an epoch; the others have 0. */
export type AssignedTasks = Readonly<Record<Role, AssignedPartitions>>;

const NONE = new Map<string, never>();
export const NO_TASKS: AssignedTasks = { active: NONE, standby: NONE, warmup: NONE };
export const NO_TARGET: Tasks = NO_TASKS as unknown as Tasks;

/** Tasks in the form used by requests, responses and records. */
export interface TaskIds {
  readonly subtopologyId: string;
  readonly partitions: readonly number[];
}

export interface TaskIdsWithEpochs extends TaskIds {
  readonly assignmentEpochs: readonly number[] | null;
}

/** Sorted, as Kafka writes them. */
export function toTaskIds(tasks: ReadonlyMap<string, { keys(): Iterable<number> }>): {
  subtopologyId: string;
  partitions: number[];
}[] {
  return [...tasks]
    .map(([subtopologyId, partitions]) => {
      return { subtopologyId, partitions: [...partitions.keys()].sort((a, b) => a - b) };
    })
    .sort((a, b) => (a.subtopologyId < b.subtopologyId ? -1 : 1));
}

export function toTaskIdsWithEpochs(tasks: AssignedPartitions): {
  subtopologyId: string;
  partitions: number[];
  assignmentEpochs: number[];
}[] {
  return toTaskIds(tasks).map(({ subtopologyId, partitions }) => {
    const epochs = tasks.get(subtopologyId);
    return { subtopologyId, partitions, assignmentEpochs: partitions.map((partition) => epochs?.get(partition) ?? 0) };
  });
}

export function fromTaskIds(ids: readonly TaskIds[]): Assignment {
  return new Map(ids.map(({ subtopologyId, partitions }) => [subtopologyId, new Set(partitions)]));
}

/** If the per-partition epochs are missing, the member epoch is used instead. */
export function fromTaskIdsWithEpochs(ids: readonly TaskIdsWithEpochs[], memberEpoch: number): AssignedPartitions {
  return new Map(
    ids.map(({ subtopologyId, partitions, assignmentEpochs }) => {
      const epochs = assignmentEpochs?.length === partitions.length ? assignmentEpochs : null;
      return [subtopologyId, new Map(partitions.map((partition, i) => [partition, epochs?.[i] ?? memberEpoch]))];
    }),
  );
}

export function sameTasks(a: AssignedTasks, b: AssignedTasks): boolean {
  return ROLES.every((role) => sameAssigned(a[role], b[role]));
}

export function sameTarget(a: Tasks, b: Tasks): boolean {
  return ROLES.every((role) => sameAssignment(a[role], b[role]));
}

/** A mutable set of tasks, by role. */
export class TaskTable {
  readonly #tasks: Readonly<Record<Role, Map<string, Map<number, number>>>> = {
    active: new Map(),
    standby: new Map(),
    warmup: new Map(),
  };

  get tasks(): AssignedTasks {
    return this.#tasks;
  }

  withoutEpochs(): Tasks {
    const { active, standby, warmup } = this.#tasks;
    const numbers = (tasks: AssignedPartitions): Assignment =>
      new Map(Array.from(tasks, ([id, partitions]) => [id, new Set(partitions.keys())]));
    return { active: numbers(active), standby: numbers(standby), warmup: numbers(warmup) };
  }

  get isEmpty(): boolean {
    return ROLES.every((role) => this.#tasks[role].size === 0);
  }

  has(role: Role, { subtopologyId, partition }: TaskId): boolean {
    return this.#tasks[role].get(subtopologyId)?.has(partition) === true;
  }

  add(role: Role, { subtopologyId, partition }: TaskId, epoch = 0): void {
    getOrCreate(this.#tasks[role], subtopologyId, () => new Map()).set(partition, epoch);
  }

  /** Returns whether the task was present. */
  remove(role: Role, { subtopologyId, partition }: TaskId): boolean {
    const partitions = this.#tasks[role].get(subtopologyId);
    const wasPresent = partitions?.delete(partition) === true;
    if (partitions?.size === 0) this.#tasks[role].delete(subtopologyId);
    return wasPresent;
  }

  addAll(other: TaskTable): void {
    for (const role of ROLES) {
      for (const [task, epoch] of assignedIn(other.tasks[role])) this.add(role, task, epoch);
    }
  }
}

export interface TaskId {
  readonly subtopologyId: string;
  readonly partition: number;
}

export function* tasksIn(tasks: ReadonlyMap<string, { keys(): Iterable<number> }>): Iterable<TaskId> {
  for (const [subtopologyId, partitions] of tasks) {
    for (const partition of partitions.keys()) yield { subtopologyId, partition };
  }
}

/** Yields the tasks with their epochs. */
export function* assignedIn(tasks: AssignedPartitions): Iterable<readonly [TaskId, number]> {
  for (const [subtopologyId, partitions] of tasks) {
    for (const [partition, epoch] of partitions) yield [{ subtopologyId, partition }, epoch];
  }
}

export function hasTask(
  tasks: ReadonlyMap<string, { has(partition: number): boolean }>,
  { subtopologyId, partition }: TaskId,
): boolean {
  return tasks.get(subtopologyId)?.has(partition) === true;
}
