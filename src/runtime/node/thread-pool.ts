/**
 * A pool of worker threads for CPU-bound tasks. A thread starts when all others are busy, and exits when it has been
 * idle for a while. Tasks wait here and not in the threads, so that their owners take turns. A thread that fails is
 * replaced after a delay. Loaded on first use.
 *
 * The exception is a heavy load, under which a thread gets one more message in advance. It would otherwise be idle until
 * the event loop, which is busy too, has noticed its response.
 *
 * A task's bytes are copied into memory that is shared with its thread. They are not transferred, because V8 makes
 * every typed array access in the process slower once any buffer has been detached.
 */
import type { Worker } from 'node:worker_threads';
import { copyAllInto } from '../../base/copy-bytes.ts';
import type { PoolOptions, PoolTask, ThreadPool, TimerHandle, Timers } from '../runtime.ts';
import { startThread } from '../threads/thread.ts';
import { nodeTimers } from './node-timers.ts';

const MAX_DEFAULT_THREADS = 16;
const IDLE_EXIT_MS = 30_000;
/** After a failure, no thread starts for this long. The delay doubles with each failure until a task succeeds. */
const MIN_RESTART_DELAY_MS = 1000;
const MAX_RESTART_DELAY_MS = 300_000;
/** A hand-off costs the event loop about half of this. */
const MIN_TASK_MS = 0.08;
/** Waiting tasks share one message up to this size, which spreads the cost of the hand-off. */
const MESSAGE_BYTES = 128 * 1024;
/** With this much waiting, a busy thread gets a second message. Less is left for the first thread that becomes idle. */
export const ADVANCE_BYTES = 32 * 1024;
const MIN_BUFFER_BYTES = 1024 * 1024;
/**
 * The buffers that native codecs return are freed when the young generation is collected. With V8's default size, so many
 * are freed at once that the allocator returns their pages to the system, and the next buffers fault them in again.
 */
const YOUNG_GENERATION_MB = 12;

/** The parts of all tasks lie one after the other in the shared memory. A null message ends the thread. */
export interface PoolRequest<Input> {
  /** Which of the thread's two buffers has the parts. */
  readonly slot: number;
  /** The slot's buffer, sent only when it has changed. */
  readonly memory: SharedArrayBuffer | null;
  readonly tasks: readonly { readonly input: Input; readonly sizes: readonly number[] }[];
}

/** One entry per task. A thread reports that it is ready with an empty response. */
export type PoolResponse<Output> = readonly { readonly output: Output | null; readonly tookMs: number }[];

/**
 * Holds a task until it is done or cancelled. The pool's long-lived collections hold only tickets: V8 keeps the discarded
 * tables of a Map or Set until a full collection, and would promote every request that they refer to.
 */
interface Ticket<Task> {
  task: Task | null;
}

interface PoolThread<Task> {
  readonly worker: Worker;
  /** By slot. */
  readonly buffers: Buffer<SharedArrayBuffer>[];
  /** The messages that have no response yet, oldest first. There are at most two, in different slots. */
  readonly messages: { readonly slot: number; readonly tickets: readonly Ticket<Task>[] }[];
  isReady: boolean;
  wasUsed: boolean;
}

function ticketsOf<Task>({ messages }: PoolThread<Task>): Ticket<Task>[] {
  return messages.flatMap(({ tickets }) => tickets);
}

function bytesOf({ parts }: { readonly parts: readonly Buffer[] }): number {
  return parts.reduce((sum, { length }) => sum + length, 0);
}

/** Returns the ticket's task the first time, and then null. */
function takeTask<Task>(ticket: Ticket<Task>): Task | null {
  const { task } = ticket;
  ticket.task = null;
  return task;
}

/** Leaves the work to the owners of the tasks. */
function returnUndone<Input, Output>(tickets: readonly Ticket<PoolTask<Input, Output>>[]): void {
  for (const ticket of tickets) takeTask(ticket)?.done(null, 0);
}

export class NodeThreadPool<Input, Output> implements ThreadPool<Input, Output> {
  readonly minTaskMs = MIN_TASK_MS;
  readonly #options: PoolOptions;
  readonly #threads = new Set<PoolThread<PoolTask<Input, Output>>>();
  /** The tasks that no thread has yet, by owner. The first owner is next. */
  readonly #waiting = new Map<object, Ticket<PoolTask<Input, Output>>[]>();
  #waitingBytes = 0;
  readonly #timers: Timers;
  /** Zero once the pool is closed. */
  #maxThreads: number;
  #restartDelayMs = MIN_RESTART_DELAY_MS;
  #restartTimer: TimerHandle | null = null;
  #idleTimer: TimerHandle | null = null;

  constructor(options: PoolOptions, timers: Timers = nodeTimers) {
    this.#options = options;
    this.#timers = timers;
    const cores = process.getBuiltinModule('node:os').availableParallelism();
    this.#maxThreads =
      options.maxThreads ??
      Math.min(Math.max(cores - 1, 1), options.maxDefaultThreads ?? Infinity, MAX_DEFAULT_THREADS);
  }

  start(task: PoolTask<Input, Output>): (() => void) | null {
    if (!this.#hasReadyThread()) {
      this.#addThread();
      if (!task.isLong || this.#threads.size === 0) return null;
    }
    const ticket = { task };
    const tickets = this.#waiting.get(task.owner);
    if (tickets === undefined) this.#waiting.set(task.owner, [ticket]);
    else tickets.push(ticket);
    this.#waitingBytes += bytesOf(task);
    this.#dispatch();
    return () => this.#cancel(ticket);
  }

  close(): void {
    this.#maxThreads = 0;
    this.#idleTimer?.cancel();
    this.#restartTimer?.cancel();
    const running = [...this.#threads].flatMap(ticketsOf);
    for (const thread of this.#threads) this.#end(thread);
    this.#returnAll(running);
  }

  #hasReadyThread(): boolean {
    for (const { isReady } of this.#threads) if (isReady) return true;
    return false;
  }

  #cancel(ticket: Ticket<PoolTask<Input, Output>>): void {
    const task = takeTask(ticket);
    if (task === null) return;
    const tickets = this.#waiting.get(task.owner) ?? [];
    if (!tickets.includes(ticket)) return;
    this.#waitingBytes -= bytesOf(task);
    tickets.splice(tickets.indexOf(ticket), 1);
    if (tickets.length === 0) this.#waiting.delete(task.owner);
  }

  #dispatch(): void {
    for (const thread of this.#threads) {
      if (this.#waiting.size === 0) return;
      if (thread.isReady && thread.messages.length === 0) this.#send(thread);
    }
    if (this.#waiting.size > 0) this.#addThread();
    for (const thread of this.#threads) {
      if (this.#waitingBytes < ADVANCE_BYTES) return;
      if (thread.messages.length === 1) this.#send(thread);
    }
  }

  #send(thread: PoolThread<PoolTask<Input, Output>>): void {
    const tasks: PoolTask<Input, Output>[] = [];
    const tickets: Ticket<PoolTask<Input, Output>>[] = [];
    let bytes = 0;
    // An owner that still has tasks moves to the end of the map, where this loop visits it again.
    for (const [owner, ownTickets] of this.#waiting) {
      const ticket = ownTickets.shift() as Ticket<PoolTask<Input, Output>>;
      const task = ticket.task as PoolTask<Input, Output>;
      this.#waiting.delete(owner);
      if (ownTickets.length > 0) this.#waiting.set(owner, ownTickets);
      tickets.push(ticket);
      tasks.push(task);
      bytes += bytesOf(task);
      if (bytes >= MESSAGE_BYTES || task.isLong) break;
    }
    this.#waitingBytes -= bytes;
    const slot = thread.messages[0]?.slot === 0 ? 1 : 0;
    const kept = thread.buffers[slot];
    const fits = kept !== undefined && kept.length >= bytes;
    const memory = fits ? kept : Buffer.from(new SharedArrayBuffer(Math.max(2 * bytes, MIN_BUFFER_BYTES)));
    let at = 0;
    for (const { parts } of tasks) at = copyAllInto(memory, at, parts);
    thread.buffers[slot] = memory;
    thread.messages.push({ slot, tickets });
    thread.wasUsed = true;
    thread.worker.postMessage({
      slot,
      memory: fits ? null : memory.buffer,
      tasks: tasks.map(({ input, parts }) => ({ input, sizes: parts.map(({ length }) => length) })),
    } satisfies PoolRequest<Input>);
  }

  /** Starts one thread at a time, because a short burst is over before a thread is ready. */
  #addThread(): void {
    if (this.#restartTimer !== null || this.#threads.size >= this.#maxThreads) return;
    if ([...this.#threads].some(({ isReady }) => !isReady)) return;
    let worker: Worker;
    try {
      worker = startThread(this.#options.worker, null, { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB });
    } catch (error) {
      this.#delayRestart(error);
      return;
    }
    const thread = { worker, buffers: [], messages: [], isReady: false, wasUsed: true };
    this.#threads.add(thread);
    worker.on('message', (response: PoolResponse<Output>) => this.#receive(thread, response));
    worker.on('error', (error) => this.#fail(thread, error));
    worker.on('exit', (code) => this.#fail(thread, new Error(`the thread exited with code ${code}`)));
    // After the listeners, because adding one for messages references the thread again.
    worker.unref();
    this.#exitWhenIdle();
  }

  #receive(thread: PoolThread<PoolTask<Input, Output>>, response: PoolResponse<Output>): void {
    const tickets = thread.messages.shift()?.tickets ?? [];
    thread.isReady = true;
    if (response.length > 0) this.#restartDelayMs = MIN_RESTART_DELAY_MS;
    this.#dispatch();
    for (const [index, ticket] of tickets.entries()) {
      takeTask(ticket)?.done(response[index]?.output ?? null, response[index]?.tookMs ?? 0);
    }
  }

  #fail(thread: PoolThread<PoolTask<Input, Output>>, error: unknown): void {
    if (!this.#threads.delete(thread)) return;
    this.#delayRestart(error);
    if (this.#hasReadyThread()) returnUndone(ticketsOf(thread));
    else this.#returnAll(ticketsOf(thread));
  }

  #delayRestart(error: unknown): void {
    const allowRestart = (): void => {
      this.#restartTimer = null;
    };
    this.#restartTimer ??= this.#timers.after(this.#restartDelayMs, allowRestart, { unref: true });
    this.#restartDelayMs = Math.min(2 * this.#restartDelayMs, MAX_RESTART_DELAY_MS);
    this.#options.onFailure(error);
  }

  #returnAll(running: readonly Ticket<PoolTask<Input, Output>>[]): void {
    const tickets = [running, ...this.#waiting.values()].flat();
    this.#waiting.clear();
    this.#waitingBytes = 0;
    returnUndone(tickets);
  }

  /** The thread exits by itself, because not every runtime can safely terminate one that is in native code. */
  #end(thread: PoolThread<PoolTask<Input, Output>>): void {
    this.#threads.delete(thread);
    thread.worker.postMessage(null);
  }

  #exitWhenIdle(): void {
    const check = (): void => {
      this.#idleTimer = null;
      for (const thread of this.#threads) {
        if (!thread.wasUsed && thread.isReady && thread.messages.length === 0) this.#end(thread);
        thread.wasUsed = false;
      }
      if (this.#threads.size > 0) this.#exitWhenIdle();
    };
    this.#idleTimer ??= this.#timers.after(IDLE_EXIT_MS, check, { unref: true });
  }
}
