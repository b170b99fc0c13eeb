/**
 * The Runtime backed by the operating system. Engine code never imports it; the executable and the library entry points
 * inject it.
 */

import type { Runtime } from '../runtime.ts';
import { startMessagingThread } from '../threads/messaging-thread.ts';
import { nodeFiles } from './node-files.ts';
import { nodeSockets } from './node-sockets.ts';
import { nodeClock, nodeRandom } from './node-time.ts';
import { nodeTimers } from './node-timers.ts';
import { processMemory } from './process-limit.ts';

export const nodeRuntime: Runtime = {
  clock: nodeClock,
  timers: nodeTimers,
  random: nodeRandom,
  files: nodeFiles,
  sockets: nodeSockets,
  startThread: async (worker) => startMessagingThread(worker),
  openPool: async (options) => new (await import('./thread-pool.ts')).NodeThreadPool(options),
  openNetworkThreads: async (options) =>
    (await import('./network-threads/network-threads.ts')).openNetworkThreads(options),
  processMemory,
  coreCount: () => process.getBuiltinModule('node:os').availableParallelism(),
};
