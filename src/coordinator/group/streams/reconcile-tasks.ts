/**
 * Moves a member one step towards its target (KIP-1071): it revokes tasks assigned to others, enters the target epoch,
 * and receives each new task once it is free. A standby that is being promoted keeps its state until the task becomes
 * active.
 *
 * Invariant: an active task is assigned only while no other member has it, and a process never has a task twice.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { type CurrentTasks, MemberState, type StreamsMember } from './streams-member.ts';
import type { TaskOwners } from './task-owners.ts';
import {
  assignedIn,
  hasTask,
  NO_TASKS,
  ROLES,
  type Role,
  type TaskId,
  type Tasks,
  TaskTable,
  tasksIn,
} from './tasks.ts';

export interface TaskTarget {
  readonly epoch: number;
  readonly tasks: Tasks;
  /** The tasks of all members of the group, including this one. */
  readonly owners: TaskOwners;
  /** The tasks that the member reports owning, or null if its heartbeat omits them. */
  readonly owned: Tasks | null;
}

/** Returns the same member object if nothing changes. */
export function reconcileTasks(member: StreamsMember, target: TaskTarget): StreamsMember {
  switch (member.state) {
    case MemberState.STABLE:
      return member.epoch === target.epoch ? member : nextStep(member, target, member.epoch);
    case MemberState.UNREVOKED_TASKS:
      return stillOwns(target.owned, member.pendingRevocation) ? member : nextStep(member, target, member.epoch + 1);
    case MemberState.UNRELEASED_TASKS:
      return nextStep(member, target, member.epoch);
    default:
      // A newer Kafka wrote a state that kts does not know. The member starts over without tasks.
      if (target.owned === null || ROLES.some((role) => target.owned?.[role].size !== 0)) throw unknownState();
      return nextStep(member, target, target.epoch);
  }
}

function unknownState(): KafkaError {
  return new KafkaError(
    ErrorCode.FENCED_MEMBER_EPOCH,
    'The streams group member is in a unknown state. The member must abandon all its tasks and rejoin.',
  );
}

/** A member that does not report its tasks may still own all of them. */
function stillOwns(owned: Tasks | null, revoked: CurrentTasks['assigned']): boolean {
  if (owned === null) return true;
  return ROLES.some((role) => [...tasksIn(owned[role])].some((task) => hasTask(revoked[role], task)));
}

function nextStep(member: StreamsMember, target: TaskTarget, epoch: number): StreamsMember {
  const step = new Step(member, target);
  step.changeRoles();
  const mustRevoke = !step.revoked.isEmpty && stillOwns(target.owned, step.revoked.tasks);
  step.keepState(mustRevoke);
  if (mustRevoke) {
    return {
      ...member,
      ...{ epoch, previousEpoch: member.epoch, state: MemberState.UNREVOKED_TASKS },
      ...{ assigned: step.kept.tasks, pendingRevocation: step.revoked.tasks },
    };
  }
  step.kept.addAll(step.added);
  return {
    ...member,
    ...{ epoch: target.epoch, previousEpoch: member.epoch },
    state: step.hasUnreleased ? MemberState.UNRELEASED_TASKS : MemberState.STABLE,
    ...{ assigned: step.kept.tasks, pendingRevocation: NO_TASKS },
  };
}

/** The two roles in which a member keeps a task's state without running it. */
const REPLICAS = ['standby', 'warmup'] as const;

/** Splits tasks into those that the member keeps, must revoke, and can take now. */
class Step {
  readonly kept = new TaskTable();
  readonly revoked = new TaskTable();
  readonly added = new TaskTable();
  hasUnreleased = false;
  readonly #member: StreamsMember;
  readonly #target: Tasks;

  constructor(member: StreamsMember, { epoch, tasks, owners }: TaskTarget) {
    this.#member = member;
    this.#target = tasks;
    for (const role of ROLES) {
      for (const [task, since] of assignedIn(member.assigned[role]))
        (hasTask(tasks[role], task) ? this.kept : this.revoked).add(role, task, since);
      for (const task of tasksIn(tasks[role])) {
        if (this.kept.has(role, task)) continue;
        if (owners.isTaken(role, task, member)) this.hasUnreleased = true;
        else this.added.add(role, task, role === 'active' ? epoch : 0);
      }
    }
  }

  /** A task that the member already has in another role changes role immediately, because no state has to be copied. */
  changeRoles(): void {
    this.#convert('active', 'standby');
    for (const task of this.#convert('standby', 'warmup')) this.revoked.remove('standby', task);
    for (const task of this.#convert('warmup', 'standby')) this.revoked.remove('warmup', task);
    for (const role of REPLICAS) for (const task of this.#promoted(role)) this.revoked.remove(role, task);
  }

  #convert(from: Role, to: Role): TaskId[] {
    const converted = [...tasksIn(this.#member.assigned[from])].filter((task) => this.added.remove(to, task));
    for (const task of converted) this.kept.add(to, task);
    return converted;
  }

  /** A replica that is being promoted stays a replica until it can become active. */
  keepState(mustRevoke: boolean): void {
    for (const role of REPLICAS) {
      for (const task of this.#promoted(role))
        if (mustRevoke || !this.added.has('active', task)) this.kept.add(role, task);
    }
  }

  #promoted(role: Role): TaskId[] {
    return [...tasksIn(this.#member.assigned[role])].filter((task) => hasTask(this.#target.active, task));
  }
}
