/** Runs a task that blocks in a child process or a thread, with limits on time, memory and disk space. */
import fs from 'node:fs';
import { tryOr } from '../../base/try-or.ts';
import { nodeTimers } from '../node/node-timers.ts';
import { startTaskProcess, startTaskThread, type TaskHost } from './task-hosts.ts';

export interface ChildTaskOptions {
  readonly maxMemoryBytes: number;
  /** The task is killed when half of the space that was free in this directory is gone. */
  readonly directory?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  /**
   * Whether this process has no other work. The task then runs in a thread, which is smaller and faster than a child
   * process, but whose memory cannot be distinguished from the rest.
   */
  readonly ownsProcess?: boolean | undefined;
}

export type ChildTaskEnd = 'timeout' | 'memory' | 'disk' | 'cancelled';
type Outcome<Response> = { readonly kind: 'done'; readonly response: Response } | { readonly kind: ChildTaskEnd };

const DISK_CHECK_MS = 100;
const MAX_TIMER_MS = 2 ** 31 - 1;

const freeBlocks = (directory: string): number => tryOr(() => fs.statfsSync(directory).bavail, Number.NaN);

/** Requests must be JSON. Responses may hold any value that can be cloned. */
export class ChildTask<Request, Response> {
  readonly #child: TaskHost;
  readonly #signal: AbortSignal | undefined;
  /** The child responds in the order of the requests. */
  readonly #calls: ((outcome: Outcome<Response> | Error) => void)[] = [];
  #ended: Outcome<Response> | Error | undefined;
  #diskTimer: { cancel(): void } | undefined;

  /** `name` is the path of a `-worker.ts` file relative to src, without the extension. The file calls `serveChildTask`. */
  constructor(name: string, { maxMemoryBytes, directory, signal, ownsProcess }: ChildTaskOptions) {
    this.#child = (ownsProcess ? startTaskThread : startTaskProcess)<Response>(name, maxMemoryBytes, {
      onResponse: (response) => this.#calls.shift()?.({ kind: 'done', response }),
      onEnd: (cause) => this.#end(typeof cause === 'string' ? { kind: cause } : cause),
    });
    if (directory !== undefined) this.#watchDisk(directory, freeBlocks(directory) / 2);
    this.#signal = signal;
    signal?.addEventListener('abort', this.close);
    if (signal?.aborted) this.close();
  }

  /** Any outcome but `done` ends the task, and is also the outcome of all later calls. */
  call(request: Request, timeoutMs: number): Promise<Outcome<Response>> {
    this.#child.send(request);
    return this.#nextOutcome(timeoutMs);
  }

  readonly close = (): void => this.#end({ kind: 'cancelled' });

  async #nextOutcome(timeoutMs: number): Promise<Outcome<Response>> {
    const timer = nodeTimers.after(Math.min(timeoutMs, MAX_TIMER_MS), () => this.#end({ kind: 'timeout' }));
    const outcome =
      this.#ended ?? (await new Promise<Outcome<Response> | Error>((resolve) => this.#calls.push(resolve)));
    timer.cancel();
    if (outcome instanceof Error) throw outcome;
    return outcome;
  }

  #watchDisk(directory: string, minBlocks: number): void {
    this.#diskTimer = nodeTimers.after(DISK_CHECK_MS, () => {
      if (freeBlocks(directory) < minBlocks) this.#end({ kind: 'disk' });
      else this.#watchDisk(directory, minBlocks);
    });
  }

  #end(outcome: Outcome<Response> | Error): void {
    this.#ended ??= outcome;
    this.#diskTimer?.cancel();
    this.#signal?.removeEventListener('abort', this.close);
    this.#child.kill();
    for (const resolve of this.#calls.splice(0)) resolve(this.#ended);
  }
}
