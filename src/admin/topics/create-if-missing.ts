/** Creates a topic that other clients may be creating at the same time. */
import { createTopics, type NewTopic } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { waitForTopics } from '../../client/cluster/wait-for-topics.ts';
import { toKafkaError } from '../../client/error-text.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';

/** Waits for the topic's leaders. Returns false if the topic already existed. */
export async function createIfMissing(cluster: ClusterClient, topic: NewTopic): Promise<boolean> {
  const { name } = topic;
  const error = (await createTopics(cluster, [topic])).get(name);
  if (error && error.code !== ErrorCode.TOPIC_ALREADY_EXISTS)
    throw toKafkaError(error.code, `cannot create the topic ${name}: ${error.message}`, { topic: name });
  await waitForTopics(cluster, [name]);
  return !error;
}
