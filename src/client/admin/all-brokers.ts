/**
 * Sends a request to every broker and combines the responses. If a broker fails or is not ready, all brokers are asked
 * again, because another one may have taken over its partitions. This repeats until the broker disappears from the
 * metadata or the deadline passes.
 */
import type { Deadline } from '../../runtime/scheduling/deadline.ts';
import type { CallOptions, ClusterClient } from '../cluster/cluster-client.ts';
import { isRetriable, isUnreachable } from '../unreachable-error.ts';

export interface AllBrokersOptions {
  readonly deadline: Deadline;
  readonly operation: string;
  /**
   * Called for each broker that does not respond, which is then skipped. Without this callback, the request is retried.
   */
  readonly leaveOut?: ((node: number, error: unknown) => void) | undefined;
  /** Until this deadline, failed brokers are retried before they are skipped. */
  readonly retryUntil?: Deadline | undefined;
}

/** How to treat brokers that do not respond. */
export type Silence = Pick<AllBrokersOptions, 'leaveOut' | 'retryUntil'>;

interface Round<T> {
  readonly results: readonly T[];
  readonly failures: readonly { readonly node: number; readonly error: unknown }[];
}

export async function askAllBrokers<T>(
  cluster: ClusterClient,
  { deadline, operation, leaveOut, retryUntil }: AllBrokersOptions,
  ask: (options: CallOptions & { readonly node: number }) => Promise<T>,
): Promise<readonly T[]> {
  const until = leaveOut === undefined ? deadline : retryUntil;
  let best: Round<T> | undefined;
  for (let attempt = 0; ; attempt++) {
    const failures: Round<T>['failures'][number][] = [];
    const results = await Promise.all(
      cluster.metadata.brokers.map(async ({ id: node }) => {
        try {
          return [await ask({ node, deadline, operation, once: true })];
        } catch (error) {
          if (!isRetriable(error) || cluster.isClosed) throw error;
          failures.push({ node, error });
          return [];
        }
      }),
    );
    // Keep the best round: the last attempt may have too little time left even for healthy brokers.
    if (best === undefined || failures.length <= best.failures.length) {
      best = { results: results.flat() as T[], failures };
    }
    const [failure] = best.failures;
    if (failure === undefined) return best.results;
    if (until?.passed === false) await cluster.pause(attempt, until);
    if (until?.passed !== false) {
      const { node, error } = failure;
      if (leaveOut === undefined) throw isUnreachable(error) ? cluster.unreachable({ node, operation }, error) : error;
      for (const { node, error } of best.failures) leaveOut(node, error);
      return best.results;
    }
    await cluster.refresh([], { deadline, operation });
  }
}
