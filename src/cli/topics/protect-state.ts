/** Requires --force for a change that can destroy the state of a service. Strict mode has no such check. */
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { Command } from '../command.ts';

export async function protectStateTopics(
  { context, options }: Command<unknown>,
  cluster: ClusterClient,
  topics: readonly string[],
): Promise<void> {
  if (context.mode === 'strict' || options.has('force') || topics.length === 0) return;
  const { rejectStateTopics } = await import('../../admin/topics/state-topics.ts');
  await rejectStateTopics(cluster, topics, 'leave this topic out, or pass --force');
}
