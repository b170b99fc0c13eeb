/**
 * Creates and checks a state topic: a compacted topic in which a service keeps its own state. Retention never deletes
 * records from a topic that is created here, and an existing topic from which it could is rejected or reported.
 */
import { maxReplicationFactor } from '../../base/broker-hosts.ts';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import type { NewTopic } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { errorText, toKafkaError } from '../../client/error-text.ts';
import { isRetriable } from '../../client/unreachable-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { hasErrorCode } from '../../protocol/kafka-error.ts';
import { describeTopicConfigs } from '../records/topic-settings.ts';
import { createIfMissing } from '../topics/create-if-missing.ts';

const DEFAULT_REPLICAS = 3;

export interface StateTopic extends Omit<NewTopic, 'assignment'> {
  /** Without a `replicationFactor`, the topic gets as many replicas as the cluster allows, up to this number. */
  readonly maxReplicas?: number;
  /** Configs that are omitted if the cluster rejects them. */
  readonly preferredConfigs?: (replicas: number) => Readonly<Record<string, string>>;
}

interface StateChecks {
  /** Names the records in messages, such as `schemas`. */
  readonly content: string;
  /** For state that needs a single partition to stay in order: the setting that selects the topic. */
  readonly orderedTopicSetting?: string | undefined;
  /** Receives a warning about a topic that is not compacted. Without this function, such a topic is an error. */
  readonly warn?: (message: string) => void;
}

/** Creates the topic, or checks an existing topic without changing it. Returns the number of partitions. */
export async function prepareStateTopic(cluster: ClusterClient, topic: StateTopic & StateChecks): Promise<number> {
  const { name, content, orderedTopicSetting, warn } = topic;
  const { partitions, isNew } = await ensureStateTopic(cluster, topic);
  if (isNew) return partitions;
  if (orderedTopicSetting !== undefined && partitions > 1) {
    throw new KtsError(`the topic ${name} has ${partitions} partitions, but needs exactly one`, {
      hint: `choose another topic with ${orderedTopicSetting}`,
      exitCode: EXIT.refused,
    });
  }
  const configs = await describeTopicConfigs(cluster, name).catch((error: unknown) => {
    // Java's Connect worker skips the check without the DescribeConfigs permission, so existing ACLs often omit it.
    if (warn !== undefined || hasErrorCode(error, ErrorCode.TOPIC_AUTHORIZATION_FAILED)) return [];
    throw error;
  });
  const policy = configs.find((entry) => entry.name === 'cleanup.policy')?.value?.trim();
  if (policy === undefined || policy === 'compact') return partitions;
  const problem = `the topic ${name} has cleanup.policy=${policy}, which would delete ${content}`;
  const hint = `run kts configs --alter --topic ${name} --add-config cleanup.policy=compact`;
  if (warn === undefined) throw new KtsError(problem, { hint, exitCode: EXIT.refused });
  warn(`${problem}; ${hint}`);
  return partitions;
}

/**
 * Creates the topic unless it exists. The lookup comes first, so an existing topic needs no Create permission, and it
 * never auto-creates the topic, which would apply the broker's cleanup policy. `isNew` is false if another client
 * created the topic in between, since that client may have chosen other settings.
 */
export async function ensureStateTopic(
  cluster: ClusterClient,
  topic: StateTopic,
): Promise<{ partitions: number; isNew: boolean }> {
  const { name } = topic;
  let isNew: boolean | undefined;
  for (let attempt = 0, deadline = cluster.deadline(); ; attempt++) {
    const { brokers, topics } = await cluster.refresh([name]);
    const { errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, partitions = [] } = topics[0] ?? {};
    if (errorCode === ErrorCode.NONE) return { partitions: partitions.length, isNew: isNew === true };
    const isMissing = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const isPending = isMissing || errorCode === ErrorCode.LEADER_NOT_AVAILABLE;
    if (deadline.passed || !isPending) {
      const problem = isPending ? 'timed out waiting for' : 'cannot use';
      throw toKafkaError(errorCode, `${problem} the topic ${name}: ${errorText(errorCode)}`, { topic: name });
    }
    const hosts = maxReplicationFactor(brokers.map((broker) => ({ ...broker, id: broker.nodeId })));
    // A broker that is starting responds before it has registered.
    if (isMissing && isNew === undefined && hosts > 0) isNew = await create(cluster, topic, hosts);
    else await cluster.pause(attempt, deadline);
  }
}

function create(cluster: ClusterClient, topic: StateTopic, onlineHosts: number): Promise<boolean> {
  const { name, partitions, replicationFactor: fixed, maxReplicas = DEFAULT_REPLICAS } = topic;
  // A broker that is down may never return, so configs such as `min.insync.replicas` do not count on it.
  const preferredFor = (replicas: number) => topic.preferredConfigs?.(Math.min(replicas, onlineHosts));
  const attempt = (replicationFactor: number, preferred = preferredFor(replicationFactor)) => {
    const configs = { ...preferred, ...topic.configs, 'cleanup.policy': 'compact' };
    return createIfMissing(cluster, { name, partitions, replicationFactor, configs });
  };
  // The metadata omits a broker that is down, but a KRaft controller can place replicas on it. Asking for them keeps
  // a restart from lowering the replication factor for good. A majority must be online for the topic to be writable.
  const replicas = fixed ?? Math.min(maxReplicas, 2 * onlineHosts - 1);
  return attempt(replicas)
    .catch((error: unknown) => {
      if (fixed === undefined && replicas > onlineHosts && !isRetriable(error)) return attempt(onlineHosts);
      throw error;
    })
    .catch((error: unknown) => {
      // Managed services restrict these settings.
      if (hasErrorCode(error, ErrorCode.POLICY_VIOLATION, ErrorCode.INVALID_CONFIG, ErrorCode.INVALID_REQUEST))
        return attempt(fixed ?? -1, {});
      throw error;
    });
}
