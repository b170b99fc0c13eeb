/**
 * Waits for a broker's response only while the broker is a member of the cluster. A hung process keeps its connections
 * open without responding, and the other brokers detect that, and take over, long before the request times out.
 */
import { LinkError } from '../../network/client/link.ts';
import type { ClusterClient } from './cluster-client.ts';

export async function whileInCluster<T>(
  cluster: ClusterClient,
  node: number | 'any' | 'controller',
  response: Promise<T>,
): Promise<T> {
  const { memberCheckMs } = cluster;
  if (memberCheckMs === undefined || typeof node !== 'number') return response;
  const { timers } = cluster.runtime;
  const gone = Promise.withResolvers<never>();
  const check = async () => {
    // If the metadata request fails, assume that the broker is still alive.
    const metadata = await cluster.refresh([], { deadline: cluster.deadline(memberCheckMs) }).catch(() => undefined);
    if (timer === undefined) return;
    const isGone = metadata !== undefined && cluster.metadata.broker(node) === undefined;
    if (isGone) gone.reject(new LinkError(`broker ${node} is not in the cluster`));
    else timer = timers.after(memberCheckMs, check);
  };
  let timer = timers.after(memberCheckMs, check) as ReturnType<typeof timers.after> | undefined;
  return Promise.race([response, gone.promise]).finally(() => {
    timer?.cancel();
    timer = undefined;
  });
}
