/** Runs the schema registry of a local node in a worker thread. The main thread loads none of the registry's code. */
import type { Environment } from '../../config/sources/environment.ts';
import type { Timers } from '../../runtime/runtime.ts';
import { type ServiceThread, startServiceThread } from '../../runtime/threads/service-thread.ts';

/** Above this the registry's thread ends, before it can exhaust the memory of the node's process. */
export const MAX_HEAP_MB = 1_024;

export interface RegistryThreadOptions {
  /** The keys of Confluent's `schema-registry.properties`. */
  readonly properties: ReadonlyMap<string, string>;
  readonly env: Environment;
}

export function startRegistryThread(
  options: RegistryThreadOptions,
  timers: Timers,
  log: (line: string) => void,
): ServiceThread {
  const service = { name: 'the schema registry', worker: 'addons/registry/registry-worker', maxHeapMb: MAX_HEAP_MB };
  return startServiceThread(service, options, timers, log);
}
