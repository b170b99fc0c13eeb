/** Brokers omit the topics that the user may not describe from a listing, so a name that is not listed may still exist. */

import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { toKafkaError } from '../../client/error-text.ts';
import { isTopicName } from '../../client/topic-name.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';

/** Throws TOPIC_AUTHORIZATION_FAILED if `name` is a topic name that the user may not describe. */
export async function rejectHiddenTopic(cluster: ClusterClient, name: string): Promise<void> {
  if (!isTopicName(name)) return;
  const code = (await cluster.refresh([name])).topics[0]?.errorCode;
  if (code !== ErrorCode.TOPIC_AUTHORIZATION_FAILED) return;
  throw toKafkaError(code, `not authorized to describe topic '${name}'`, { topic: name });
}
