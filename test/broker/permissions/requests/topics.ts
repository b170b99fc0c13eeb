/** Describing, creating, altering and deleting topics. */
import { fourTopics, type RequestCase, threeIds } from './request-case.ts';

const OPERATIONS = { includeClusterAuthorizedOperations: true, includeTopicAuthorizedOperations: true };
const IDS_IN_METADATA = 12;
const IDS_IN_DELETE = 6;
const TOPIC_CONFIG = 'cleanup.policy';

const newTopic = (name: string) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] });

export const TOPIC_CASES: readonly RequestCase[] = [
  {
    api: 'Metadata',
    title: 'all topics',
    needs: ['Describe Topic', 'Describe Cluster'],
    body: (_world, version) => ({ topics: version === 0 ? [] : null, ...OPERATIONS }),
    hidden: ['controllerId'],
  },
  {
    api: 'Metadata',
    title: 'topics by name',
    needs: ['Describe Topic'],
    // Before version 4 a client cannot disable automatic topic creation.
    since: 4,
    body: () => ({ topics: fourTopics((name) => ({ name })), allowAutoTopicCreation: false, ...OPERATIONS }),
    hidden: ['controllerId', 'brokers'],
  },
  {
    api: 'Metadata',
    title: 'topics by id',
    needs: ['Describe Topic'],
    since: IDS_IN_METADATA,
    body: (state) => ({ topics: threeIds(state).map((topicId) => ({ topicId, name: null })), ...OPERATIONS }),
    hidden: ['controllerId', 'brokers'],
  },
  {
    api: 'Metadata',
    title: 'auto-created topics with invalid names',
    needs: ['Describe Topic', 'Create Topic'],
    body: () => ({ topics: [{ name: 'mine/' }, { name: 'theirs/' }], allowAutoTopicCreation: true, ...OPERATIONS }),
    hidden: ['controllerId', 'brokers'],
  },
  {
    api: 'DescribeTopicPartitions',
    title: 'topics by name',
    needs: ['Describe Topic'],
    body: () => ({ topics: fourTopics((name) => ({ name })) }),
  },
  {
    api: 'DescribeTopicPartitions',
    title: 'all topics',
    needs: ['Describe Topic'],
    body: () => ({ topics: [] }),
  },
  {
    api: 'CreateTopics',
    title: 'topics, validate only',
    needs: ['Create Topic', 'DescribeConfigs Topic'],
    body: () => ({ topics: fourTopics(newTopic), timeoutMs: 30_000, validateOnly: true }),
    hidden: ['configs'],
  },
  {
    api: 'DeleteTopics',
    title: 'by name',
    needs: ['Delete Topic'],
    body: () => {
      const names = ['mine-missing', 'theirs', 'theirs-missing'];
      return { topicNames: names, topics: names.map((name) => ({ name })), timeoutMs: 30_000 };
    },
  },
  {
    api: 'DeleteTopics',
    title: 'by id',
    needs: ['Describe Topic'],
    since: IDS_IN_DELETE,
    body: (state) => ({
      topics: threeIds(state)
        .slice(1)
        .map((topicId) => ({ name: null, topicId })),
      timeoutMs: 30_000,
    }),
  },
  {
    api: 'CreatePartitions',
    title: 'more partitions, validate only',
    needs: ['Alter Topic'],
    body: () => ({
      topics: fourTopics((name) => ({ name, count: 3, assignments: null })),
      timeoutMs: 30_000,
      validateOnly: true,
    }),
  },
  {
    api: 'DescribeConfigs',
    title: 'of topics',
    needs: ['DescribeConfigs Topic'],
    body: () => ({
      resources: ['mine', 'theirs', 'theirs-missing'].map((resourceName) => ({
        resourceType: 2,
        resourceName,
        configurationKeys: [TOPIC_CONFIG],
      })),
    }),
  },
  {
    api: 'AlterConfigs',
    title: 'of topics, validate only',
    needs: ['AlterConfigs Topic'],
    body: () => ({
      resources: fourTopics((resourceName) => ({
        resourceType: 2,
        resourceName,
        configs: [{ name: TOPIC_CONFIG, value: 'compact' }],
      })),
      validateOnly: true,
    }),
  },
  {
    api: 'IncrementalAlterConfigs',
    title: 'of topics, validate only',
    needs: ['AlterConfigs Topic'],
    body: () => ({
      resources: fourTopics((resourceName) => ({
        resourceType: 2,
        resourceName,
        configs: [{ name: TOPIC_CONFIG, configOperation: 0, value: 'compact' }],
      })),
      validateOnly: true,
    }),
  },
];
