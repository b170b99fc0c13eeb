/** Creates the compacted topics in which a mirror keeps state. */
import { describeTopicIfExists } from '../admin/records/copy/target.ts';
import { EXIT, KtsError } from '../base/kts-error.ts';
import { throwFirstError } from '../base/throw-first.ts';
import { createTopics } from '../client/admin/topics.ts';
import type { ClusterClient } from '../client/cluster/cluster-client.ts';
import { waitForTopics } from '../client/cluster/wait-for-topics.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { reasonOf } from './problems.ts';

const MAX_REPLICAS = 3;

export interface CompactedTopic {
  readonly name: string;
  readonly partitions: number;
  /** Defaults to 3, limited by the number of brokers. */
  readonly replicationFactor: number | undefined;
  readonly configs?: Readonly<Record<string, string>>;
}

/** Leaves an existing topic unchanged, and returns its partition count. */
export async function createCompactedTopic(cluster: ClusterClient, topic: CompactedTopic): Promise<number | undefined> {
  const { name, partitions } = topic;
  const present = await describeTopicIfExists(cluster, name);
  if (present !== undefined) return present.partitions.length;
  await cluster.refresh([]);
  const { replicationFactor = Math.min(MAX_REPLICAS, cluster.metadata.brokers.length) } = topic;
  const configs = { 'cleanup.policy': 'compact', ...topic.configs };
  const outcomes = await createTopics(cluster, [{ name, partitions, replicationFactor, configs }]);
  const error = outcomes.get(name);
  if (error?.code === ErrorCode.INVALID_REPLICATION_FACTOR) {
    const message = `cannot create the topic ${name} with ${replicationFactor} replicas: ${reasonOf(error)}`;
    throw new KtsError(message, { hint: 'lower the replication factor', exitCode: EXIT.refused, cause: error });
  }
  throwFirstError(outcomes.values(), ErrorCode.TOPIC_ALREADY_EXISTS);
  await waitForTopics(cluster, [name]);
  return undefined;
}
