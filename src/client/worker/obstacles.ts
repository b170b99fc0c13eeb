/** Retries a worker's requests for as long as the cluster is unavailable, and reports what the worker is waiting for. */
import { asError } from '../../base/as-error.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { isRetriable } from '../unreachable-error.ts';

/** A producer retries for minutes before it reports an error, so a write counts as an obstacle after this time. */
const SLOW_WRITE_MS = 5_000;

interface Write {
  readonly records: readonly { readonly topic: string }[];
  readonly sinceMs: number;
}

export class Obstacles {
  readonly #cluster: ClusterClient;
  /** The latest error of each call that is being retried. */
  readonly #current = new Map<object, string>();
  /** Oldest first. */
  readonly #writes = new Set<Write>();

  constructor(cluster: ClusterClient) {
    this.#cluster = cluster;
  }

  /** The longest-standing obstacle, if there is one. */
  get first(): string | undefined {
    return this.#current.values().next().value ?? this.#slowWrite();
  }

  /** Reports the write if it takes long. */
  watch(records: Write['records'], writing: Promise<void>): Promise<void> {
    const write = { records, sinceMs: this.#cluster.runtime.clock.monotonicMs() };
    this.#writes.add(write);
    return writing.finally(() => this.#writes.delete(write));
  }

  #slowWrite(): string | undefined {
    const [oldest] = this.#writes;
    if (oldest === undefined) return undefined;
    const ms = this.#cluster.runtime.clock.monotonicMs() - oldest.sinceMs;
    if (ms < SLOW_WRITE_MS) return undefined;
    const topics = [...new Set(oldest.records.map(({ topic }) => topic))].join(', ');
    return `${topics ? `a write to ${topics}` : 'a transaction'} has not finished after ${Math.floor(ms / 1_000)} s`;
  }

  /** Repeats `call` until it succeeds or `isCancelled` returns true. Rejects with an error that is not temporary. */
  async retry(
    activity: string,
    call: () => Promise<unknown>,
    isCancelled: () => boolean,
    isTemporary: (error: unknown) => boolean = isRetriable,
  ): Promise<void> {
    const cluster = this.#cluster;
    try {
      for (let attempt = 0; !isCancelled(); attempt++) {
        try {
          await call();
          if (attempt > 0) cluster.reporter.resolved(activity, 'works again');
          return;
        } catch (error) {
          if (isCancelled()) return;
          if (!isTemporary(error) || cluster.isClosed) throw error;
          const { message } = asError(error);
          if (this.#current.size === 0) cluster.reporter.reportProblem(activity, message, '; retrying');
          this.#current.set(call, `${activity}: ${message}`);
        }
        await cluster.pause(attempt, cluster.deadline());
      }
    } finally {
      this.#current.delete(call);
    }
  }
}
