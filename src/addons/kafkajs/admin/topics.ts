/** The admin methods for topics and their partition counts. */

import { throwFirstError } from '../../../base/throw-first.ts';
import {
  createPartitions,
  createTopics,
  deleteTopics,
  listTopics,
  type NewTopic,
} from '../../../client/admin/topics.ts';
import { waitForTopics } from '../../../client/cluster/wait-for-topics.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { type Connection, partitionsOf } from '../connection/connection.ts';
import { CONTROLLER_MOVED, ensure, protocolError, UNKNOWN_TOPIC } from '../convert-error.ts';
import { KafkaJSAggregateError, KafkaJSCreateTopicError } from '../errors.ts';
import type { Admin, ITopicConfig } from '../types/admin.ts';

export function checkTopicList(list: readonly { readonly topic: string }[], noun = 'topics'): void {
  ensure(Array.isArray(list), `Invalid ${noun} array ${list}`);
  const names = list.map((entry) => entry?.topic);
  ensure(
    names.every((name) => typeof name === 'string'),
    `Invalid ${noun} array, the topic names have to be a valid string`,
  );
  ensure(
    new Set(names).size === names.length,
    `Invalid ${noun} array, it cannot have multiple entries for the same topic`,
  );
}

function newTopic({
  topic,
  numPartitions,
  replicationFactor,
  replicaAssignment,
  configEntries,
}: ITopicConfig): NewTopic {
  const invalid = `Invalid configEntries for topic "${topic}"`;
  const entries = configEntries ?? [];
  ensure(Array.isArray(entries), `${invalid}, must be an array`);
  for (const [index, entry] of entries.entries()) {
    ensure(typeof entry === 'object' && entry !== null, `${invalid}. Entry ${index} must be an object`);
    for (const field of ['name', 'value'] as const) {
      ensure(typeof entry[field] === 'string', `${invalid}. Entry ${index} must have a valid "${field}" property`);
    }
  }
  const assignment = replicaAssignment?.toSorted((a, b) => a.partition - b.partition);
  ensure(
    assignment?.every(({ partition }, index) => partition === index) ?? true,
    `Invalid replicaAssignment for topic "${topic}", the partitions must be consecutive from 0`,
  );
  return {
    name: topic,
    partitions: Number(numPartitions ?? -1),
    replicationFactor: Number(replicationFactor ?? -1),
    assignment: assignment?.length ? assignment.map(({ replicas }) => replicas) : undefined,
    configs: Object.fromEntries(entries.map(({ name, value }) => [name, value])),
  };
}

type TopicMethods = Pick<
  Admin,
  'listTopics' | 'createTopics' | 'deleteTopics' | 'createPartitions' | 'fetchTopicMetadata'
>;

export function topicMethods(connection: Connection): TopicMethods {
  return {
    listTopics: async () => (await connection.use(listTopics)).map(({ name }) => name),

    async createTopics({ topics, validateOnly = false, waitForLeaders = true }) {
      checkTopicList(topics);
      const wanted = topics.map(newTopic);
      return connection.use(async (cluster) => {
        const outcomes = [...(await createTopics(cluster, wanted, { validateOnly }))];
        const errors = outcomes.flatMap(([topic, error]) => {
          if (error === null) return [];
          return Object.assign(new KafkaJSCreateTopicError(protocolError(error.code), topic), { cause: error });
        });
        if (errors.some(({ code }) => code !== ErrorCode.TOPIC_ALREADY_EXISTS))
          throw new KafkaJSAggregateError('Topic creation errors', errors);
        if (waitForLeaders && !validateOnly)
          await waitForTopics(
            cluster,
            outcomes.map(([topic]) => topic),
          );
        return errors.length === 0;
      });
    },

    async deleteTopics({ topics }) {
      ensure(Array.isArray(topics), `Invalid topics array ${topics}`);
      ensure(
        topics.every((topic) => typeof topic === 'string'),
        'Invalid topics array, the names must be a valid string',
      );
      const retried = [...CONTROLLER_MOVED, ...UNKNOWN_TOPIC];
      await connection.use(async (cluster) => throwFirstError((await deleteTopics(cluster, topics)).values()), retried);
    },

    async createPartitions({ topicPartitions, validateOnly = false }) {
      checkTopicList(topicPartitions, 'topic partitions');
      ensure(topicPartitions.length > 0, 'Empty topic partitions array');
      const changes = topicPartitions.map(({ topic, count, assignments }) => ({
        name: topic,
        count,
        ...(assignments?.length ? { assignment: assignments } : {}),
      }));
      await connection.use(async (cluster) =>
        throwFirstError((await createPartitions(cluster, changes, { validateOnly })).values()),
      );
      return true;
    },

    async fetchTopicMetadata({ topics } = { topics: [] }) {
      for (const topic of topics ?? []) ensure(topic && typeof topic === 'string', `Invalid topic ${topic}`);
      return connection.use(async (cluster) => {
        if (topics?.length) await connection.loadTopics(cluster, topics);
        const names = topics?.length ? topics : (await listTopics(cluster)).map(({ name }) => name);
        return { topics: names.map((name) => ({ name, partitions: partitionsOf(cluster.metadata.topic(name)) })) };
      });
    },
  };
}
