/** Starts the process or the thread of a `ChildTask`, limits its memory, and carries its messages. */
import { nodeTimers } from '../node/node-timers.ts';
import { startThread, workerFile } from '../threads/thread.ts';
import { keepHeapMinimal } from './small-heap.ts';

export interface TaskEvents<Response> {
  onResponse(response: Response): void;
  onEnd(cause: 'memory' | 'cancelled' | Error): void;
}

export interface TaskHost {
  send(request: unknown): void;
  kill(): void;
}

const MEMORY_CHECK_MS = 20;
/**
 * Hardly any object of a task survives, so a larger young generation would hold only garbage. The default
 * range for code can exceed `ulimit -v`.
 */
const THREAD_LIMITS = { maxYoungGenerationSizeMb: 3, codeRangeSizeMb: 32 };

/** Requests travel as JSON, because V8's serializer leaves a buffer behind for each one until a full garbage collection. */
export function startTaskProcess<Response>(
  name: string,
  maxMemoryBytes: number,
  events: TaskEvents<Response>,
): TaskHost {
  const child = process.getBuiltinModule('node:child_process').fork(workerFile(name), [String(maxMemoryBytes)], {
    execArgv: [],
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  const { deserialize } = process.getBuiltinModule('node:v8');
  child.on('error', events.onEnd);
  child.on('message', (text) => events.onResponse(deserialize(Buffer.from(text as string, 'base64'))));
  child.on('exit', (code, killedBy) => {
    if (killedBy === null) events.onEnd(new Error(`the child process ${name} exited with code ${code}`));
    else events.onEnd(killedBy === 'SIGKILL' || killedBy === 'SIGABRT' ? 'memory' : 'cancelled');
  });
  // If sending fails, the child has exited, which ends the task.
  return { send: (request) => child.send({ request }, () => undefined), kill: () => child.kill('SIGKILL') };
}

/** All growth of this process counts towards the limit. */
export function startTaskThread<Response>(
  name: string,
  maxMemoryBytes: number,
  events: TaskEvents<Response>,
): TaskHost {
  const thread = startThread(name, undefined, THREAD_LIMITS);
  thread.on('message', events.onResponse);
  thread.on('error', (error: NodeJS.ErrnoException) =>
    events.onEnd(error.code === 'ERR_WORKER_OUT_OF_MEMORY' ? 'memory' : error),
  );
  const limit = process.memoryUsage.rss() + maxMemoryBytes;
  const check = () => {
    if (process.memoryUsage.rss() < limit) timer = nodeTimers.after(MEMORY_CHECK_MS, check);
    else events.onEnd('memory');
  };
  let timer = nodeTimers.after(MEMORY_CHECK_MS, check);
  return {
    send: (request) => thread.postMessage(request),
    kill() {
      timer.cancel();
      void thread.terminate();
    },
  };
}

/** Kills the process when it uses too much memory or its parent is gone. A thread keeps running while the task blocks. */
const WATCHDOG = `
  const { parentPid, maxMemoryBytes, checkMs } = require('node:worker_threads').workerData;
  const pause = new Int32Array(new SharedArrayBuffer(4));
  while (process.ppid === parentPid && process.memoryUsage.rss() < maxMemoryBytes) Atomics.wait(pause, 0, 0, checkMs);
  process.kill(process.pid, 'SIGKILL');
`;

/** The main function of a task's process or thread. */
export function serveChildTask<Request, Response>(run: (request: Request) => Response): void {
  const { parentPort, Worker } = process.getBuiltinModule('node:worker_threads');
  if (parentPort !== null) {
    parentPort.on('message', (request: Request) => parentPort.postMessage(run(request)));
    return;
  }
  const { serialize } = process.getBuiltinModule('node:v8');
  const workerData = { parentPid: process.ppid, maxMemoryBytes: Number(process.argv[2]), checkMs: MEMORY_CHECK_MS };
  keepHeapMinimal();
  new Worker(WATCHDOG, { eval: true, workerData }).unref();
  process.on('message', ({ request }: { request: Request }) =>
    process.send?.(serialize(run(request)).toString('base64')),
  );
}
