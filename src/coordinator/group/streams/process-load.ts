/** One application process during task assignment: its members and their load. */
import { inSetOrder } from '../../../base/java/order.ts';
import { JavaPriorityQueue } from '../../../base/java/priority-queue.ts';
import { type TaskId, type Tasks, TaskTable } from './tasks.ts';

interface Load {
  readonly memberId: string;
  readonly tasks: TaskTable;
  count: number;
}

export class ProcessLoad {
  readonly #members = new Map<string, Load>();
  readonly #tasks = new TaskTable();
  #taskCount = 0;
  /** The members ordered by load. Assigning a task to a specific member invalidates the queue. */
  #queue: JavaPriorityQueue<Load> | null = null;

  addMember(memberId: string): void {
    this.#members.set(memberId, { memberId, tasks: new TaskTable(), count: 0 });
  }

  /** The average number of tasks per member. */
  get load(): number {
    return this.#taskCount / this.#members.size;
  }

  taskCountOf(memberId: string): number {
    return this.#members.get(memberId)?.count ?? 0;
  }

  /** Reports whether any member has the task, in any role. */
  has(task: TaskId): boolean {
    return this.#tasks.has('active', task);
  }

  /** Assigns the task and returns the member's new task count. */
  assign(memberId: string, role: 'active' | 'standby', task: TaskId): number {
    this.#queue = null;
    return this.#add(this.#members.get(memberId) as Load, role, task);
  }

  assignToLeastLoaded(role: 'active' | 'standby', task: TaskId): number {
    this.#queue ??= new JavaPriorityQueue(
      (a: Load, b: Load) => a.count - b.count,
      inSetOrder([...this.#members.values()], ({ memberId }) => memberId),
    );
    const least = this.#queue.poll() as Load;
    const count = this.#add(least, role, task);
    this.#queue.add(least);
    return count;
  }

  #add(member: Load, role: 'active' | 'standby', task: TaskId): number {
    this.#taskCount++;
    this.#tasks.add('active', task);
    member.tasks.add(role, task);
    return ++member.count;
  }

  *assignments(): Iterable<readonly [string, Tasks]> {
    for (const { memberId, tasks } of this.#members.values()) yield [memberId, tasks.withoutEpochs()];
  }
}
