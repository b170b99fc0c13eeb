/** The side of a thread pool that runs in each thread. See thread-pool.ts. */
import { parentPort } from 'node:worker_threads';
import type { PoolFunction } from '../runtime.ts';
import type { PoolRequest, PoolResponse } from './thread-pool.ts';

/** Runs the pool's tasks until the pool ends the thread. The parts are valid only until `run` returns. */
export function servePool<Input, Output>(run: PoolFunction<Input, Output>): void {
  const buffers: Buffer[] = [];
  /** Tasks get a copy, because native codecs do not accept shared memory on every runtime. */
  let own = Buffer.alloc(0);

  const serve = ({ slot, memory, tasks }: PoolRequest<Input>): PoolResponse<Output> => {
    if (memory !== null) buffers[slot] = Buffer.from(memory);
    const shared = buffers[slot] as Buffer;
    if (own.length < shared.length) own = Buffer.allocUnsafeSlow(shared.length);
    let at = 0;
    const nextPart = (size: number): Buffer => {
      const start = at;
      at += shared.copy(own, start, start, start + size);
      return own.subarray(start, at);
    };
    return tasks.map(({ input, sizes }) => {
      const startMs = performance.now();
      const parts = sizes.map(nextPart);
      try {
        return { output: run(input, parts), tookMs: performance.now() - startMs };
      } catch {
        // The main thread repeats the task, and so gets the same error where it can report it.
        return { output: null, tookMs: performance.now() - startMs };
      }
    });
  };

  const receive = (request: PoolRequest<Input> | null): void => {
    // A thread without a listener exits. Deno has no `parentPort.close`.
    if (request === null) parentPort?.off('message', receive);
    else parentPort?.postMessage(serve(request));
  };
  parentPort?.on('message', receive);
  parentPort?.postMessage([]);
}
