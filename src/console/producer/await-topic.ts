/**
 * Waits until a topic exists or has been auto-created, so that a missing topic fails quickly instead of after
 * `max.block.ms`.
 */
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';

/** How long the brokers may take to create a topic. */
const AUTO_CREATE_TIMEOUT_MS = 3_000;

export async function awaitTopic(cluster: ClusterClient, topic: string): Promise<void> {
  const deadline = cluster.deadline(AUTO_CREATE_TIMEOUT_MS);
  for (let attempt = 0; ; attempt++) {
    await cluster.refresh([topic], { create: true });
    if (cluster.metadata.topic(topic)?.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return;
    if (deadline.passed) break;
    await cluster.pause(attempt, deadline);
  }
  const { listTopics } = await import('../../client/admin/topics.ts');
  const { noSuchTopic } = await import('../topics/select.ts');
  throw noSuchTopic(
    topic,
    (await listTopics(cluster)).map((t) => t.name),
  );
}
