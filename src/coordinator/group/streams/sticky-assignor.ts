/**
 * Kafka's `sticky` assignor: a task stays with its current owner, otherwise goes to a member that has its state,
 * otherwise to the least loaded process. Standbys are assigned after all active tasks, and never to a process that
 * already has the task.
 */

import { ComputedMap, inSetOrder } from '../../../base/java/order.ts';
import { JavaPriorityQueue } from '../../../base/java/priority-queue.ts';
import { appendTo } from '../../../base/maps.ts';
import { compareNames } from '../../../base/sorted.ts';
import type { PureSteps } from '../../../base/steps.ts';
import type { AssignedPartitions } from '../consumer/assignment.ts';
import { ProcessLoad } from './process-load.ts';
import { hasTask, type TaskId, type Tasks, tasksIn } from './tasks.ts';

export interface AssignorMember {
  readonly memberId: string;
  readonly processId: string;
  /** The member's current tasks. */
  readonly active: AssignedPartitions;
  readonly standby: AssignedPartitions;
  /** The offsets of the member's local state, as far as it has reported them. */
  readonly offsets: ReadonlyMap<string, ReadonlyMap<number, number>>;
}

export interface AssignorSubtopology {
  readonly subtopologyId: string;
  readonly taskCount: number;
  /** Only stateful tasks have standbys. */
  readonly isStateful: boolean;
}

export interface AssignorGroup {
  readonly members: readonly AssignorMember[];
  /** Sorted by id. */
  readonly subtopologies: readonly AssignorSubtopology[];
  readonly standbyReplicas: number;
}

/** The maximum tasks per member, based on the remaining tasks and the members that still have room. */
class Quota {
  #tasks: number;
  #members: number;
  perMember: number;

  constructor(tasks: number, members: number) {
    this.#tasks = tasks;
    this.#members = members;
    this.perMember = this.#share();
  }

  /** Records a member's new task count. Once it reaches its quota, the quota is recomputed for the other members. */
  note(count: number): void {
    if (count !== this.perMember) return;
    this.#members--;
    this.#tasks -= count;
    this.perMember = this.#share();
  }

  #share(): number {
    return this.#members === 0 ? 0 : Math.ceil(this.#tasks / this.#members);
  }
}

interface Holder {
  readonly memberId: string;
  /** The member's process. */
  readonly host: ProcessLoad;
}

interface Candidate extends Holder {
  readonly isStandby: boolean;
  readonly offset: number;
}

const keyOf = ({ subtopologyId, partition }: TaskId): string => `${partition} ${subtopologyId}`;
const byPartition = (a: TaskId, b: TaskId): number =>
  a.partition - b.partition || compareNames(a.subtopologyId, b.subtopologyId);
const bySubtopology = (a: TaskId, b: TaskId): number =>
  compareNames(a.subtopologyId, b.subtopologyId) || a.partition - b.partition;
const byLoad = (a: ProcessLoad, b: ProcessLoad): number => a.load - b.load;

export interface TaskAssignment {
  readonly tasks: Map<string, Tasks>;
  /** The number of standbys left unassigned because there are too few processes. */
  readonly missingStandbys: number;
}

export function* assignTasks(group: AssignorGroup): PureSteps<TaskAssignment> {
  const assignment = new StickyAssignment(group);
  return { tasks: yield* assignment.run(), missingStandbys: assignment.missingStandbys };
}

class StickyAssignment {
  readonly #subtopologies: readonly AssignorSubtopology[];
  readonly #standbyReplicas: number;
  readonly #processes: ComputedMap<ProcessLoad>;
  readonly #previousOwners = new Map<string, Holder>();
  /** The members that have each task's state, best first. */
  readonly #withState = new Map<string, readonly Holder[]>();
  readonly #activeQuota: Quota;
  readonly #totalQuota: Quota;
  missingStandbys = 0;

  constructor({ members, subtopologies, standbyReplicas }: AssignorGroup) {
    this.#subtopologies = subtopologies;
    this.#standbyReplicas = standbyReplicas;
    this.#processes = new ComputedMap(members.length);
    const count = (each: readonly AssignorSubtopology[]) => each.reduce((sum, { taskCount }) => sum + taskCount, 0);
    const active = count(subtopologies);
    const standby = count(subtopologies.filter(({ isStateful }) => isStateful)) * standbyReplicas;
    this.#activeQuota = new Quota(active, members.length);
    this.#totalQuota = new Quota(active + standby, members.length);
    this.#indexPreviousTasks(inSetOrder(members, ({ memberId }) => memberId));
  }

  /** Indexes the members' previous tasks and state. */
  #indexPreviousTasks(members: readonly AssignorMember[]): void {
    const candidates = new Map<string, Candidate[]>();
    const propose = (task: TaskId, candidate: Candidate) => {
      const key = keyOf(task);
      appendTo(candidates, key, candidate);
    };
    for (const { memberId, processId, active, standby, offsets } of members) {
      const host = this.#processes.computeIfAbsent(processId, () => new ProcessLoad());
      host.addMember(memberId);
      const holder = { memberId, host };
      for (const task of tasksIn(active)) this.#previousOwners.set(keyOf(task), holder);
      const offsetOf = ({ subtopologyId, partition }: TaskId) => offsets.get(subtopologyId)?.get(partition) ?? 0;
      for (const task of tasksIn(standby)) propose(task, { ...holder, isStandby: true, offset: offsetOf(task) });
      for (const task of tasksIn(offsets))
        if (!hasTask(standby, task)) propose(task, { ...holder, isStandby: false, offset: offsetOf(task) });
    }
    for (const [key, each] of candidates)
      this.#withState.set(
        key,
        each.sort((a, b) => Number(b.isStandby) - Number(a.isStandby) || b.offset - a.offset),
      );
  }

  *run(): PureSteps<Map<string, Tasks>> {
    yield* this.#assignActive(this.#tasks(this.#subtopologies));
    if (this.#standbyReplicas > 0)
      yield* this.#assignStandbys(this.#tasks(this.#subtopologies.filter(({ isStateful }) => isStateful)));
    return new Map(this.#processes.entries().flatMap(([, host]) => [...host.assignments()]));
  }

  #tasks(subtopologies: readonly AssignorSubtopology[]): TaskId[] {
    return subtopologies.flatMap(({ subtopologyId, taskCount }) =>
      Array.from({ length: taskCount }, (_, partition) => ({ subtopologyId, partition })),
    );
  }

  #queue(): JavaPriorityQueue<ProcessLoad> {
    return new JavaPriorityQueue(
      byLoad,
      this.#processes.entries().map(([, host]) => host),
    );
  }

  *#assignActive(tasks: readonly TaskId[]): PureSteps<void> {
    const take = (task: TaskId, holder: Holder | undefined): boolean => {
      if (holder === undefined || holder.host.taskCountOf(holder.memberId) >= this.#activeQuota.perMember) return false;
      this.#noteActive(holder.host.assign(holder.memberId, 'active', task));
      return true;
    };
    const unowned: TaskId[] = [];
    for (const task of tasks.toSorted(byPartition)) {
      if (!take(task, this.#previousOwners.get(keyOf(task)))) unowned.push(task);
      yield;
    }
    const left: TaskId[] = [];
    for (const task of unowned) {
      const holder = this.#leastLoadedWithState(task, () => true);
      if (!take(task, holder)) left.push(task);
      yield;
    }
    const queue = this.#queue();
    for (const task of left.sort(bySubtopology)) {
      yield;
      const host = queue.poll();
      if (host === undefined) return;
      this.#noteActive(host.assignToLeastLoaded('active', task));
      queue.add(host);
    }
  }

  #noteActive(count: number): void {
    this.#activeQuota.note(count);
    this.#totalQuota.note(count);
  }

  /** A later candidate is better only if both its process and the member itself have less load. */
  #leastLoadedWithState(task: TaskId, isFree: (host: ProcessLoad) => boolean): Holder | undefined {
    let best: Holder | undefined;
    for (const holder of this.#withState.get(keyOf(task)) ?? []) {
      if (!isFree(holder.host)) continue;
      const isBetter =
        best === undefined ||
        (holder.host.load < best.host.load &&
          holder.host.taskCountOf(holder.memberId) < best.host.taskCountOf(best.memberId));
      if (isBetter) best = holder;
    }
    return best;
  }

  *#assignStandbys(tasks: readonly TaskId[]): PureSteps<void> {
    const left: { readonly task: TaskId; readonly replicas: number }[] = [];
    for (const task of tasks.toSorted((a, b) => byPartition(b, a))) {
      let replicas = this.#standbyReplicas;
      while (replicas > 0 && this.#keepStandby(task)) replicas--;
      if (replicas > 0) left.push({ task, replicas });
      yield;
    }
    const queue = this.#queue();
    for (const { task, replicas } of left.sort((a, b) => bySubtopology(b.task, a.task))) {
      let missing = replicas;
      while (missing > 0 && this.#placeStandby(queue, task)) missing--;
      this.missingStandbys += missing;
      yield;
    }
  }

  /** Assigns the standby to a member that previously had the task, as active or standby. */
  #keepStandby(task: TaskId): boolean {
    const hasRoom = ({ memberId, host }: Holder) => host.taskCountOf(memberId) < this.#totalQuota.perMember;
    const isFree = (host: ProcessLoad) => !host.has(task);
    const owner = this.#previousOwners.get(keyOf(task));
    const isOwner = owner !== undefined && isFree(owner.host) && hasRoom(owner);
    const holder = isOwner ? owner : this.#leastLoadedWithState(task, isFree);
    if (holder === undefined || !hasRoom(holder)) return false;
    this.#totalQuota.note(holder.host.assign(holder.memberId, 'standby', task));
    return true;
  }

  /** Returns false if every process already has the task. */
  #placeStandby(queue: JavaPriorityQueue<ProcessLoad>, task: TaskId): boolean {
    const passed: ProcessLoad[] = [];
    let host = queue.poll();
    while (host?.has(task) === true) {
      passed.push(host);
      host = queue.poll();
    }
    if (host !== undefined) {
      this.#totalQuota.note(host.assignToLeastLoaded('standby', task));
      queue.add(host);
    }
    for (const each of passed.reverse()) queue.add(each);
    return host !== undefined;
  }
}
