/** Creates the topics that KAFKA_CREATE_TOPICS lists. */
import { type LocalListener, localNodeSecurity } from '../../admin/cluster/node-credentials.ts';
import { Admin } from '../../client/admin/admin.ts';
import type { TopicToCreate } from '../../config/sources/container-environment.ts';
import type { CommandContext } from '../../console/command.ts';
import { connect } from '../../console/connection/connect.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';

/** Returns a line with the outcome for each topic. Existing topics are left unchanged. */
export async function createTopics(
  context: CommandContext,
  target: LocalListener,
  topics: readonly TopicToCreate[],
): Promise<string[]> {
  const settings = { security: () => localNodeSecurity(target, context.runtime) };
  const admin = new Admin(connect(context, { bootstrap: target.address, clientId: 'kts', settings }));
  try {
    const requests = topics.map(({ cleanupPolicy, ...topic }) => ({
      ...topic,
      ...(cleanupPolicy === undefined ? {} : { configs: { 'cleanup.policy': cleanupPolicy } }),
    }));
    const outcomes = await admin.createTopics(requests);
    return [...outcomes].map(([name, error]) => {
      if (!(error instanceof KafkaError)) return `created topic ${name}`;
      const exists = error.code === ErrorCode.TOPIC_ALREADY_EXISTS;
      return exists ? `topic ${name} already exists` : `topic ${name} was not created: ${error.message}`;
    });
  } finally {
    await admin.close();
    admin.cluster.close();
  }
}
