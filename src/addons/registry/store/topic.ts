/** Creates the topic that stores the schemas, or checks that an existing topic cannot lose or reorder them. */
import { prepareStateTopic } from '../../../admin/state-topic/prepare.ts';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { api } from '../../../network/api.ts';
import { metadataRequest, metadataResponse } from '../../../protocol/messages/metadata.ts';

const METADATA = api(metadataRequest, metadataResponse);
/** The codes of ACL operations. A registry without Write still serves its schemas. */
const REQUIRED_OPERATIONS = { Read: 3, DescribeConfigs: 10 };
const DESCRIBE = 8;

export interface TopicOptions {
  readonly topic: string;
  /** Lowered to the number of brokers. */
  readonly replicationFactor: number;
}

export async function prepareTopic(cluster: ClusterClient, { topic, replicationFactor }: TopicOptions): Promise<void> {
  await prepareStateTopic(cluster, {
    name: topic,
    partitions: 1,
    maxReplicas: replicationFactor,
    content: 'schemas',
    orderedTopicSetting: '--topic or kafkastore.topic',
  });
  await checkPermissions(cluster, topic);
}

/** Without this check, a registry that may not read its empty topic would report that it is ready. */
async function checkPermissions(cluster: ClusterClient, topic: string): Promise<void> {
  const request = { topics: [{ name: topic }], allowAutoTopicCreation: false, includeTopicAuthorizedOperations: true };
  const allowed = (await cluster.call(METADATA, request, {})).topics[0]?.topicAuthorizedOperations ?? 0;
  const isAllowed = (code: number): boolean => (allowed & (1 << code)) !== 0;
  // Describing has just succeeded, so a broker that omits it does not report permissions.
  if (!isAllowed(DESCRIBE)) return;
  const missing = Object.entries(REQUIRED_OPERATIONS).flatMap(([name, code]) => (isAllowed(code) ? [] : [name]));
  if (missing.length === 0) return;
  const operations = missing.map((name) => `--operation ${name}`).join(' ');
  throw new KtsError(`the schema registry needs ${missing.join(' and ')} permission on the topic ${topic}`, {
    hint: `run kts acls --add --allow-principal User:NAME ${operations} --topic ${topic}`,
    exitCode: EXIT.refused,
  });
}
