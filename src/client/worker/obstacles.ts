/** Retries a worker's requests for as long as the cluster is unavailable, and reports what the worker is waiting for. */
import { asError } from '../../base/as-error.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { isRetriable } from '../unreachable-error.ts';

export class Obstacles {
  readonly #cluster: ClusterClient;
  /** The latest error of each call that is being retried. */
  readonly #current = new Map<object, string>();

  constructor(cluster: ClusterClient) {
    this.#cluster = cluster;
  }

  /** The longest-standing obstacle, if there is one. */
  get first(): string | undefined {
    return this.#current.values().next().value;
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
