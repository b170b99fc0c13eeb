/** Creates a worker's internal topic, or checks that an existing topic cannot lose or reorder its records. */
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { describeConfigs, ResourceType } from '../../../client/admin/configs.ts';
import { createTopics } from '../../../client/admin/topics.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { waitForTopics } from '../../../client/cluster/wait-for-topics.ts';
import { toKafkaError } from '../../../client/error-text.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';

const DEFAULT_REPLICAS = 3;

export interface InternalTopic {
  readonly kind: 'config' | 'offset' | 'status';
  readonly name: string;
  /** -1 selects the broker's default. */
  readonly partitions: number;
  /** -1 selects the broker's default. If undefined, it is 3 or the number of brokers, whichever is lower. */
  readonly replicationFactor: number | undefined;
  readonly configs: Readonly<Record<string, string>>;
}

/** Resolves when a broker has registered. A broker that is starting responds before that. */
export async function waitForBroker(cluster: ClusterClient): Promise<void> {
  const deadline = cluster.deadline();
  for (let attempt = 0; (await cluster.refresh([], { deadline })).brokers.length === 0 && !deadline.passed; attempt++) {
    await cluster.pause(attempt, deadline);
  }
}

/** Returns the number of partitions. */
export async function prepareInternalTopic(cluster: ClusterClient, topic: InternalTopic): Promise<number> {
  const { kind, name } = topic;
  const errorCode = (await cluster.refresh([name])).topics[0]?.errorCode;
  const isMissing = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (errorCode && !isMissing && errorCode !== ErrorCode.LEADER_NOT_AVAILABLE) {
    throw new KtsError(`cannot use the ${kind} topic ${name}: ${toKafkaError(errorCode).message}`, {
      hint: `check ${kind}.storage.topic, and that the worker may read and write the topic`,
    });
  }
  const isNew = isMissing && (await create(cluster, topic));
  if (errorCode) await waitForTopics(cluster, [name]);
  if (!isNew) await checkCompacted(cluster, topic);
  const partitions = cluster.metadata.topic(name)?.partitions.length ?? 0;
  if (partitions === 0) throw new KtsError(`the ${kind} topic ${name} is not available yet`, { hint: 'try again' });
  if (kind !== 'config' || partitions === 1) return partitions;
  throw new KtsError(`the config topic ${name} has ${partitions} partitions, but needs exactly one`, {
    hint: 'choose another config.storage.topic',
    exitCode: EXIT.refused,
  });
}

/** Returns false if another worker has created the topic first. */
async function create(cluster: ClusterClient, topic: InternalTopic): Promise<boolean> {
  const { kind, name, partitions } = topic;
  const replicationFactor = topic.replicationFactor ?? Math.min(DEFAULT_REPLICAS, cluster.metadata.brokers.length);
  const configs = { ...topic.configs, 'cleanup.policy': 'compact' };
  const error = (await createTopics(cluster, [{ name, partitions, replicationFactor, configs }])).get(name);
  if (!error || error.code === ErrorCode.TOPIC_ALREADY_EXISTS) return !error;
  throw new KtsError(`cannot create the ${kind} topic ${name}: ${error.message}`, {
    hint:
      error.code === ErrorCode.INVALID_REPLICATION_FACTOR
        ? `lower ${kind}.storage.replication.factor`
        : 'create the topic with cleanup.policy=compact',
    cause: error,
  });
}

async function checkCompacted(cluster: ClusterClient, { kind, name }: InternalTopic): Promise<void> {
  // Java's worker skips the check if it lacks the DescribeConfigs permission, so existing ACLs often omit that.
  const described = await describeConfigs(cluster, [{ type: ResourceType.topic, name }]).catch((error: unknown) => {
    if (error instanceof KafkaError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED) return [];
    throw error;
  });
  const policy = described[0]?.entries.find((entry) => entry.name === 'cleanup.policy')?.value?.trim();
  if (policy === undefined || policy === 'compact') return;
  throw new KtsError(
    `the ${kind} topic ${name} has cleanup.policy=${policy}, which would delete the connectors' state`,
    {
      hint: `run kts configs --alter --topic ${name} --add-config cleanup.policy=compact`,
      exitCode: EXIT.refused,
    },
  );
}
