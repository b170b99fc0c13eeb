/** Indexes which processes have each task in each role, including tasks pending revocation. */
import type { StreamsMember } from './streams-member.ts';
import { hasTask, ROLES, type Role, type TaskId, tasksIn } from './tasks.ts';

type Processes = Map<string, Set<string>>;

const keyOf = ({ subtopologyId, partition }: TaskId): string => `${partition} ${subtopologyId}`;

export class TaskOwners {
  readonly #processes: Readonly<Record<Role, Processes>> = { active: new Map(), standby: new Map(), warmup: new Map() };

  constructor(members: Iterable<StreamsMember>) {
    for (const { metadata, assigned, pendingRevocation } of members) {
      for (const role of ROLES) {
        for (const tasks of [assigned[role], pendingRevocation[role]])
          for (const task of tasksIn(tasks)) this.#add(role, task, metadata.processId);
      }
    }
  }

  #add(role: Role, task: TaskId, processId: string): void {
    const key = keyOf(task);
    const processes = this.#processes[role].get(key);
    if (processes === undefined) this.#processes[role].set(key, new Set([processId]));
    else processes.add(processId);
  }

  /** Reports whether the member must wait before taking the task in this role. */
  isTaken(role: Role, task: TaskId, member: StreamsMember): boolean {
    if (role === 'active' && this.#processes.active.has(keyOf(task))) return true;
    return ROLES.some((other) => {
      const isHere = this.#processes[other].get(keyOf(task))?.has(member.metadata.processId) === true;
      // The member's own task does not block another role, except that an active task cannot also be a warm-up.
      const isOwn = hasTask(member.assigned[other], task) && !(role === 'warmup' && other === 'active');
      return isHere && (other === role || !isOwn);
    });
  }
}
