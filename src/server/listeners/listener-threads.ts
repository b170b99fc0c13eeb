/** Decides which of a node's listeners use network threads, and logs the decision and their failures. */
import { causeText, type Logger } from '../../base/logger.ts';
import { counted } from '../../base/plural.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { NETWORK_THREADS } from '../../config/keys/kts-keys.ts';
import { threadedListeners } from '../../config/threaded-listeners.ts';
import type { NetworkThreads, Runtime } from '../../runtime/runtime.ts';

/** With fewer cores, the threads would only compete with the event loop and the kernel. */
const MIN_CORES = 4;

export interface ListenerThreads {
  readonly threads: NetworkThreads;
  readonly listeners: readonly string[];
}

export interface ListenerThreadOptions {
  readonly runtime: Pick<Runtime, 'openNetworkThreads' | 'coreCount'>;
  readonly logger: Logger;
  /** Returns the current configuration, including dynamic configs. */
  readonly config: () => BrokerConfig;
  /** The most threads that the memory budget allows, unless `num.network.threads` is set. */
  readonly maxDefaultThreads: number;
}

/** Returns null if the event loop serves all listeners. No thread starts before a connection arrives. */
export async function openListenerThreads(options: ListenerThreadOptions): Promise<ListenerThreads | null> {
  const { runtime, logger } = options;
  const config = options.config();
  const listeners = threadedListeners(config);
  if (listeners.length === 0 || runtime.openNetworkThreads === undefined) return null;
  const isForced = config[NETWORK_THREADS] === 'always';
  const cores = runtime.coreCount?.() ?? 1;
  const maxThreads = (): number => {
    const current = options.config();
    const affordable = current.values.given.has('num.network.threads') ? Infinity : options.maxDefaultThreads;
    return Math.min(current['num.network.threads'], affordable, Math.max(1, cores - 1));
  };
  const onFailure = (error: unknown, dropped: number): void =>
    logger.error(`A network thread has failed, which closed ${counted(dropped, 'connection')}: ${causeText(error)}`);
  const threads =
    cores < MIN_CORES && !isForced
      ? `they need at least ${MIN_CORES} cores for the node, or ${NETWORK_THREADS}=always`
      : await runtime.openNetworkThreads({ maxThreads, onFailure });
  if (typeof threads === 'string') {
    logger[isForced ? 'warn' : 'info'](`Network threads are not used: ${threads}`);
    return null;
  }
  logger.info(`Using network threads for ${listeners.join(', ')}`);
  return { threads, listeners };
}
