/**
 * Sends a request to every broker and combines the responses. If a broker fails or is not ready, all brokers are asked
 * again, because another one may have taken over its partitions. This repeats until the broker disappears from the
 * metadata or the deadline passes.
 */
import type { Deadline } from '../../runtime/deadline.ts';
import type { CallOptions, ClusterClient } from '../cluster/cluster-client.ts';
import { isUnreachable, mayPass } from '../unreachable-error.ts';

export interface AllBrokersOptions {
  readonly deadline: Deadline;
  readonly doing: string;
  /**
   * Called for each broker that does not respond, which is then skipped. Without this callback, the request is retried.
   */
  readonly leaveOut?: ((node: number, error: unknown) => void) | undefined;
  /** Until this deadline, failed brokers are retried before they are skipped. */
  readonly patience?: Deadline | undefined;
}

interface Round<T> {
  readonly answers: readonly T[];
  readonly failures: readonly { readonly node: number; readonly error: unknown }[];
}

export async function askAllBrokers<T>(
  cluster: ClusterClient,
  { deadline, doing, leaveOut, patience }: AllBrokersOptions,
  ask: (options: CallOptions & { readonly node: number }) => Promise<T>,
): Promise<readonly T[]> {
  const until = leaveOut === undefined ? deadline : patience;
  let best: Round<T> | undefined;
  for (let attempt = 0; ; attempt++) {
    const failures: Round<T>['failures'][number][] = [];
    const answers = await Promise.all(
      cluster.metadata.brokers.map(async ({ id: node }) => {
        try {
          return [await ask({ node, deadline, doing, once: true })];
        } catch (error) {
          if (!mayPass(error) || cluster.isClosed) throw error;
          failures.push({ node, error });
          return [];
        }
      }),
    );
    // Keep the best round: the last attempt may have too little time left even for healthy brokers.
    if (best === undefined || failures.length <= best.failures.length) {
      best = { answers: answers.flat() as T[], failures };
    }
    const [failure] = best.failures;
    if (failure === undefined) return best.answers;
    if (until?.passed === false) await cluster.pause(attempt, until);
    if (until?.passed !== false) {
      const { node, error } = failure;
      if (leaveOut === undefined) throw isUnreachable(error) ? cluster.unreachable({ node, doing }, error) : error;
      for (const { node, error } of best.failures) leaveOut(node, error);
      return best.answers;
    }
    await cluster.refresh([], { deadline, doing });
  }
}
