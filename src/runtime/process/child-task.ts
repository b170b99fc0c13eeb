/**
 * Runs one task in a child process with limits on time and memory. Unlike a thread, a process can be killed while it is
 * in native code.
 */
import { fork } from 'node:child_process';
import { Worker } from 'node:worker_threads';
import { nodeTimers } from '../node/node-timers.ts';
import { workerFile } from '../threads/thread.ts';

export interface ChildTaskOptions {
  readonly timeoutMs: number;
  readonly maxMemoryBytes: number;
  readonly signal?: AbortSignal | undefined;
}

export type ChildTaskOutcome<Response> =
  | { readonly kind: 'done'; readonly response: Response }
  | { readonly kind: 'timeout' }
  | { readonly kind: 'memory' }
  | { readonly kind: 'cancelled' };

/** `name` is the path of a `-worker.ts` file relative to src, without the extension. The file calls `serveChildTask`. */
export function runChildTask<Request, Response>(
  name: string,
  request: Request,
  { timeoutMs, maxMemoryBytes, signal }: ChildTaskOptions,
): Promise<ChildTaskOutcome<Response>> {
  if (signal?.aborted) return Promise.resolve({ kind: 'cancelled' });
  const stdio = ['ignore', 'ignore', 'ignore', 'ipc'] as const;
  const child = fork(workerFile(name), [String(maxMemoryBytes)], {
    execArgv: [],
    serialization: 'advanced',
    stdio: [...stdio],
  });
  const { promise, resolve, reject } = Promise.withResolvers<ChildTaskOutcome<Response>>();
  const cancel = () => resolve({ kind: 'cancelled' });
  const timer = nodeTimers.after(timeoutMs, () => resolve({ kind: 'timeout' }));
  signal?.addEventListener('abort', cancel);
  child.on('error', reject);
  child.on('message', (response) => resolve({ kind: 'done', response: response as Response }));
  child.on('exit', (code, killedBy) => {
    if (killedBy === 'SIGKILL' || killedBy === 'SIGABRT') resolve({ kind: 'memory' });
    else if (killedBy !== null) cancel();
    else reject(new Error(`the child process ${name} exited with code ${code}`));
  });
  // If sending fails, the child has exited, which is reported above.
  child.send({ request }, () => undefined);
  return promise.finally(() => {
    timer.cancel();
    signal?.removeEventListener('abort', cancel);
    child.kill('SIGKILL');
  });
}

/** Kills the process when it uses too much memory or its parent is gone. A thread keeps running while the task blocks. */
const WATCHDOG = `
  const { parentPid, maxMemoryBytes } = require('node:worker_threads').workerData;
  const pause = new Int32Array(new SharedArrayBuffer(4));
  while (process.ppid === parentPid && process.memoryUsage.rss() < maxMemoryBytes) Atomics.wait(pause, 0, 0, 20);
  process.kill(process.pid, 'SIGKILL');
`;

/** The main function of a child process. */
export function serveChildTask<Request, Response>(run: (request: Request) => Response): void {
  const workerData = { parentPid: process.ppid, maxMemoryBytes: Number(process.argv[2]) };
  new Worker(WATCHDOG, { eval: true, workerData }).unref();
  process.on('message', ({ request }: { request: Request }) => process.send?.(run(request)));
}
