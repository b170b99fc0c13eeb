/** Runs the Connect worker of a local node in a thread. The main thread loads none of Connect's code. */
import type { Environment } from '../../../config/sources/environment.ts';
import type { Timers } from '../../../runtime/runtime.ts';
import { type ServiceThread, startServiceThread } from '../../../runtime/threads/service-thread.ts';

/** Above this the thread ends, before it can exhaust the memory of the node's process. */
export const MAX_HEAP_MB = 1_024;
/** The tasks commit their offsets when they stop, which takes at most 5 seconds by default. */
const STOP_TIMEOUT_MS = 12_000;

export interface ConnectThreadOptions {
  /** The keys of Kafka's `connect-distributed.properties`. */
  readonly properties: ReadonlyMap<string, string>;
  readonly env: Environment;
}

export function startConnectThread(
  options: ConnectThreadOptions,
  timers: Timers,
  log: (line: string) => void,
): ServiceThread {
  const limits = { maxHeapMb: MAX_HEAP_MB, stopTimeoutMs: STOP_TIMEOUT_MS };
  const service = { name: 'Kafka Connect', worker: 'addons/connect/worker/connect-worker', ...limits };
  return startServiceThread(service, options, timers, log);
}
