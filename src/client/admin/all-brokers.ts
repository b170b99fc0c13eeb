/**
 * Combines an answer of every broker. When a broker dies or is not ready all of them are asked again, since another one
 * may have taken over its partitions, until the metadata no longer names the broker or the time is over.
 */
import type { Deadline } from '../../runtime/deadline.ts';
import type { CallOptions, ClusterClient } from '../cluster/cluster-client.ts';
import { isUnreachable, mayPass } from '../unreachable-error.ts';

export interface AllBrokersOptions {
  readonly deadline: Deadline;
  readonly doing: string;
  /** Called for each broker without an answer, which is then left out. By default it is asked again. */
  readonly leaveOut?: ((node: number, error: unknown) => void) | undefined;
  /** Until then brokers that fail are asked again before they are left out. */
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
    // The last attempt may have no time left, so that the others do not answer either.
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
