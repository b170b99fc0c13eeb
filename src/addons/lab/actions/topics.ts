/** The actions of an administrator. Replicas are placed by a fixed rule, so that a lesson can name the leader. */
import { expandUnit } from '../../../base/config-units.ts';
import { throwFirstError } from '../../../base/throw-first.ts';
import { alterConfigs, ResourceType } from '../../../client/admin/configs.ts';
import { electLeaders } from '../../../client/admin/partitions.ts';
import { createPartitions, createTopics } from '../../../client/admin/topics.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { hasErrorCode } from '../../../protocol/kafka-error.ts';
import type { ActionOf } from '../action-types.ts';
import type { Stage } from './stage.ts';

export const BROKERS = 3;

export function placement(partitions = 1, replicationFactor: number = BROKERS): number[][] {
  return Array.from({ length: partitions }, (_, partition) =>
    Array.from({ length: replicationFactor }, (_, replica) => ((partition + replica) % BROKERS) + 1),
  );
}

/** Without a quorum, a broker would hold the request and might apply it minutes later, so none is sent. */
async function administer<T>(stage: Stage, what: string, use: (client: ClusterClient) => Promise<T>): Promise<T> {
  stage.requireQuorum(what);
  const client = stage.connect('lab-admin');
  try {
    return await stage.inTime(what, use(client));
  } finally {
    client.close();
  }
}

export async function createTopic(stage: Stage, action: ActionOf<'createTopic'>): Promise<void> {
  const configs = Object.entries(action.configs ?? {}).map(([key, value]) => [key, expandUnit(key, value)]);
  const assignment = placement(action.partitions, action.replicationFactor);
  const topic = { name: action.topic, assignment, configs: Object.fromEntries(configs) };
  throwFirstError((await administer(stage, 'create a topic', (client) => createTopics(client, [topic]))).values());
}

/** A client that was waiting for the brokers may already have triggered the creation of the topic. */
export async function ensureTopic(stage: Stage, topic: string, configs: Record<string, string>): Promise<void> {
  try {
    await createTopic(stage, { type: 'createTopic', topic, partitions: BROKERS, configs });
  } catch (error) {
    if (!hasErrorCode(error, ErrorCode.TOPIC_ALREADY_EXISTS)) throw error;
    await stage.expect(() => stage.nodes.image.topics.byName(topic) !== undefined);
    await stage.nodes.published();
    for (const [key, value] of Object.entries(configs))
      await setConfig(stage, { type: 'setConfig', topic, key, value });
  }
}

export async function addPartitions(stage: Stage, { topic, partitions }: ActionOf<'addPartitions'>): Promise<void> {
  const existing = stage.nodes.topic(topic).partitions;
  const assignment = placement(partitions, existing[0]?.replicas.length).slice(existing.length);
  const change = { name: topic, count: partitions, assignment };
  throwFirstError((await administer(stage, 'add partitions', (client) => createPartitions(client, [change]))).values());
}

export async function setConfig(stage: Stage, { topic, key, value }: ActionOf<'setConfig'>): Promise<void> {
  const resource = { type: ResourceType.topic, name: stage.nodes.topic(topic).name };
  const change = { resource, name: key, operation: 0, value: expandUnit(key, value) } as const;
  await administer(stage, 'change a config', (client) => alterConfigs(client, [change]));
}

export async function elect(stage: Stage, { topic, partition = 0, unclean }: ActionOf<'elect'>): Promise<void> {
  stage.nodes.partition(topic, partition);
  const outcomes = await administer(stage, 'elect a leader', (client) =>
    electLeaders(client, unclean ? 'unclean' : 'preferred', [{ topic, partition }]),
  );
  throwFirstError(outcomes.values(), ErrorCode.ELECTION_NOT_NEEDED);
}
