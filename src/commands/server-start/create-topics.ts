/** Creates the topics that KAFKA_CREATE_TOPICS lists. */
import { type LocalListener, localNodeSecurity } from '../../admin/cluster/node-credentials.ts';
import type { CommandContext } from '../../cli/command.ts';
import { connect } from '../../cli/connection/connect.ts';
import { Admin } from '../../client/admin/admin.ts';
import type { TopicToCreate } from '../../config/sources/container-environment.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { hasErrorCode, KafkaError } from '../../protocol/kafka-error.ts';
import { Deadline, pause } from '../../runtime/scheduling/deadline.ts';

/** How long a topic with several replicas waits for brokers that start at the same time. */
const PEER_WAIT_MS = 60_000;
const RETRY_MS = 500;

function lacksBrokers(outcome: unknown): boolean {
  return hasErrorCode(outcome, ErrorCode.INVALID_REPLICATION_FACTOR);
}

/** Returns a line with the outcome for each topic. Existing topics are left unchanged. */
export async function createTopics(
  context: CommandContext,
  target: LocalListener,
  topics: readonly TopicToCreate[],
  start: { readonly mayHavePeers: boolean; readonly whenAskedToStop: Promise<unknown> | undefined },
): Promise<string[]> {
  const settings = { security: () => localNodeSecurity(target, context.runtime) };
  const admin = new Admin(connect(context, { bootstrap: target.address, clientId: 'kts', settings }));
  try {
    const requests = topics.map(({ cleanupPolicy, ...topic }) => ({
      ...topic,
      ...(cleanupPolicy === undefined ? {} : { configs: { 'cleanup.policy': cleanupPolicy } }),
    }));
    const outcomes = new Map(await admin.createTopics(requests));
    const deadline = new Deadline(context.runtime, PEER_WAIT_MS);
    let isWaiting = start.mayHavePeers;
    void start.whenAskedToStop?.then(() => {
      isWaiting = false;
    });
    while (isWaiting && !deadline.passed) {
      const pending = requests.filter(({ name }) => lacksBrokers(outcomes.get(name)));
      if (pending.length === 0) break;
      await pause(context.runtime, RETRY_MS);
      for (const [name, outcome] of await admin.createTopics(pending)) outcomes.set(name, outcome);
    }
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
