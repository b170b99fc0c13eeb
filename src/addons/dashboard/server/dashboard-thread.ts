/** Runs the dashboard of a local node in a worker thread. The main thread loads none of the dashboard's code. */

import type { Timers } from '../../../runtime/runtime.ts';
import { type ServiceThread, startServiceThread } from '../../../runtime/threads/service-thread.ts';
import { type AccessOptions, accessOptionsFromEnvironment } from './access-options.ts';
import type { StorageOptions } from './storage.ts';

/** Above this the dashboard's thread ends, before it can exhaust the memory of the node's process. */
export const MAX_HEAP_MB = 1_024;

export interface DashboardThreadOptions extends StorageOptions, AccessOptions {
  readonly bootstrapServers: string;
  /** Java client properties, such as those for TLS and SASL. */
  readonly clientProperties: ReadonlyMap<string, string>;
  readonly commandArguments: readonly string[];
  /** The URL of the registry beside the node. `schema.registry.url` in the client properties takes precedence. */
  readonly schemaRegistryUrl?: string | undefined;
  /** The URL of the Connect worker beside the node. `connect.url` in the client properties takes precedence. */
  readonly connectUrl?: string | undefined;
  readonly port: number;
  /** JVM options for the dashboard's client. They must not name the node's JAAS file. */
  readonly javaOptions?: string | undefined;
}

/** The KTS_UI_* variables in `env` control access, as they do for `kts ui`. */
export function startDashboardThread(
  options: DashboardThreadOptions,
  env: NodeJS.ProcessEnv,
  timers: Timers,
  log: (line: string) => void,
): ServiceThread {
  const service = { name: 'the dashboard', worker: 'addons/dashboard/server/dashboard-worker', maxHeapMb: MAX_HEAP_MB };
  return startServiceThread(service, { ...accessOptionsFromEnvironment(env), ...options }, timers, log);
}
