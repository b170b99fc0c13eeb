/**
 * Waits until a topic exists or has been auto-created, so that a missing topic fails quickly instead of after
 * `max.block.ms`.
 */
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { isUnknownTopic, pollTopics } from '../../client/cluster/wait-for-topics.ts';

/** How long the brokers may take to create a topic. */
const AUTO_CREATE_TIMEOUT_MS = 3_000;

export async function awaitTopic(cluster: ClusterClient, topic: string): Promise<void> {
  if (await pollTopics(cluster, [topic], isUnknownTopic, { timeoutMs: AUTO_CREATE_TIMEOUT_MS, create: true })) return;
  const { listTopics } = await import('../../client/admin/topics.ts');
  const { noSuchTopic } = await import('../topics/select.ts');
  throw noSuchTopic(
    topic,
    (await listTopics(cluster)).map((t) => t.name),
  );
}
