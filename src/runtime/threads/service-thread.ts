/**
 * Runs an HTTP service, such as the dashboard, in a worker thread beside a node. The service's work does not delay the
 * node's event loop, and its failure does not stop the node.
 */
import { KtsError } from '../../base/kts-error.ts';
import { causeText } from '../../base/logger.ts';
import type { Timers } from '../runtime.ts';
import { connectToMainThread, startMessagingThread } from './messaging-thread.ts';
import { threadLimits } from './thread-limits.ts';

/** How long a service may take to close before its thread is terminated. */
const STOP_TIMEOUT_MS = 1_000;

/** A message from the worker. */
type Report = { url: string } | { failure: string; hint: string | undefined } | { log: string } | { isStopped: true };

export interface ServiceDefinition {
  /** The name in messages, such as `the dashboard`. */
  readonly name: string;
  /** The path of the file that calls `runService`, relative to src and without the extension. */
  readonly worker: string;
  readonly maxHeapMb: number;
  /** Replaces STOP_TIMEOUT_MS. */
  readonly stopTimeoutMs?: number;
}

export interface ServiceThread {
  /** Resolves when the service listens, and rejects if it cannot start. */
  readonly url: Promise<string>;
  stop(): Promise<void>;
}

interface Service {
  readonly url: string;
  close(): Promise<void>;
}

export function startServiceThread(
  { name, worker, maxHeapMb, stopTimeoutMs = STOP_TIMEOUT_MS }: ServiceDefinition,
  options: object,
  timers: Timers,
  log: (line: string) => void,
): ServiceThread {
  const heapMb = Math.min(maxHeapMb, threadLimits.serviceHeapMb);
  const thread = startMessagingThread(worker, heapMb);
  const url = Promise.withResolvers<string>();
  const stopped = Promise.withResolvers<void>();
  let isListening = false;
  thread.onMessage((message) => {
    const report = message as Report;
    if ('log' in report) log(report.log);
    else if ('url' in report) {
      isListening = true;
      url.resolve(report.url);
    } else {
      if ('failure' in report) url.reject(new KtsError(report.failure, report.hint ? { hint: report.hint } : {}));
      void thread.stop();
    }
  });
  thread.onEnd((error) => {
    const isOverBudget =
      heapMb < maxHeapMb && (error as NodeJS.ErrnoException | null)?.code === 'ERR_WORKER_OUT_OF_MEMORY';
    const cause = isOverBudget
      ? `it needs more than ${heapMb} MiB; raise the container's limit or kts.memory.bytes`
      : String(error);
    if (error && isListening) log(`${name} stopped after an error: ${cause}`);
    url.reject(new KtsError(`${name} did not start${error ? `: ${cause}` : ''}`));
    stopped.resolve();
  });
  thread.post(options);
  return {
    url: url.promise,
    async stop() {
      const timer = timers.after(isListening ? stopTimeoutMs : 0, () => void thread.stop());
      thread.post('stop');
      await stopped.promise;
      timer.cancel();
    },
  };
}

/** Called in the worker. `start` receives the options that were passed to `startServiceThread`. */
export function runService<Options extends object>(
  start: (options: Options, log: (line: string) => void) => Promise<Service>,
): void {
  let service: Service | undefined;
  const report = connectToMainThread<Options | 'stop', Report>(async (message) => {
    if (message === 'stop') {
      await service?.close();
      return report({ isStopped: true });
    }
    try {
      service = await start(message, (log) => report({ log }));
      report({ url: service.url });
    } catch (error) {
      const failure = error instanceof Error ? error.message : causeText(error);
      report({ failure, hint: error instanceof KtsError ? error.hint : undefined });
    }
  });
}
