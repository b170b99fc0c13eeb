/**
 * Waits until a topic exists or has been created automatically, so that a missing topic fails quickly instead of after
 * `max.block.ms`. A topic that the command causes to be created is reported, because its name may be a typo.
 */
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { isUnknownTopic, pollTopics } from '../../client/cluster/wait-for-topics.ts';
import type { CommandContext } from '../command.ts';

export async function awaitTopic(context: CommandContext, cluster: ClusterClient, topic: string): Promise<void> {
  if (await pollTopics(cluster, [topic], isUnknownTopic, { timeoutMs: 0 })) return;
  const { createAutomatically } = await import('./auto-creation.ts');
  await createAutomatically(context, cluster, topic);
}
