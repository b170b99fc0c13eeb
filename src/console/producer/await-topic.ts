/** Checks that the topic exists or is created by the brokers. So a person need not wait for `max.block.ms`. */
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';

/** How long the brokers may take to create a topic. */
const TOPIC_MS = 3_000;

export async function awaitTopic(cluster: ClusterClient, topic: string): Promise<void> {
  const deadline = cluster.deadline(TOPIC_MS);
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
