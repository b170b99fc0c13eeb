/** Worker threads that exchange messages with the main thread. */
import type { Thread } from '../runtime.ts';
import { startThread } from './thread.ts';

export function startMessagingThread(name: string, maxHeapMb?: number): Thread {
  const worker = startThread(name, null, maxHeapMb === undefined ? {} : { maxOldGenerationSizeMb: maxHeapMb });
  // An idle thread must not keep the process alive.
  worker.unref();
  return {
    post: (message) => worker.postMessage(message),
    onMessage: (receive) => void worker.on('message', receive),
    onEnd(ended) {
      worker.on('error', ended);
      worker.on('exit', () => ended(null));
    },
    stop: async () => void (await worker.terminate()),
  };
}

/** Called in the worker. Registers `receive` and returns a function that sends to the main thread. */
export function connectToMainThread<In, Out>(receive: (message: In) => void): (message: Out) => void {
  const { parentPort } = process.getBuiltinModule('node:worker_threads');
  parentPort?.on('message', receive);
  return (message) => parentPort?.postMessage(message);
}
