/**
 * Waits for an answer of a broker as long as the cluster counts it in. A hung process keeps its connections and answers
 * nothing; the other brokers know that it is gone long before the request times out, and who has taken over.
 */
import { LinkError } from '../../network/client/link.ts';
import type { ClusterClient } from './cluster-client.ts';

export async function whileInCluster<T>(
  cluster: ClusterClient,
  node: number | 'any' | 'controller',
  answer: Promise<T>,
): Promise<T> {
  const { memberCheckMs } = cluster;
  if (memberCheckMs === undefined || typeof node !== 'number') return answer;
  const { timers } = cluster.runtime;
  const gone = Promise.withResolvers<never>();
  const check = async () => {
    // Without an answer nothing is known.
    const answered = await cluster.refresh([], { deadline: cluster.deadline(memberCheckMs) }).catch(() => undefined);
    if (timer === undefined) return;
    const isGone = answered !== undefined && cluster.metadata.broker(node) === undefined;
    if (isGone) gone.reject(new LinkError(`broker ${node} is not in the cluster`));
    else timer = timers.after(memberCheckMs, check);
  };
  let timer = timers.after(memberCheckMs, check) as ReturnType<typeof timers.after> | undefined;
  return Promise.race([answer, gone.promise]).finally(() => {
    timer?.cancel();
    timer = undefined;
  });
}
