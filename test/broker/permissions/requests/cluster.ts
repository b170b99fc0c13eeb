/** The cluster, its brokers, disks, configs, quotas, users and ACLs. */
import { fourTopics, type RequestCase, UNKNOWN_ID } from './request-case.ts';

const BROKER = { resourceType: 4, resourceName: '1' };
const BROKER_LOGGER = { resourceType: 8, resourceName: '1' };
const CLIENT_METRICS = { resourceType: 16, resourceName: 'mine' };
const GROUPS = ['mine', 'theirs'].map((resourceName) => ({ resourceType: 32, resourceName }));
const NO_BROKER = 99;
const SCRAM_SHA_256 = 1;
const ANY = 1;
const NOBODY = {
  resourceTypeFilter: ANY,
  resourceNameFilter: null,
  patternTypeFilter: 3,
  principalFilter: 'User:nobody',
  hostFilter: null,
  operation: ANY,
  permissionType: ANY,
};

function change(resource: { readonly resourceType: number }, name: string, value: string) {
  return { ...resource, configs: [{ name, configOperation: 0, value }] };
}

const CHANGES = [
  change(BROKER, 'log.cleaner.threads', '1'),
  change(CLIENT_METRICS, 'interval.ms', '10000'),
  ...GROUPS.map((group) => change(group, 'consumer.session.timeout.ms', '50000')),
];

export const CLUSTER_CASES: readonly RequestCase[] = [
  {
    api: 'DescribeCluster',
    title: 'with authorized operations',
    needs: ['Describe Cluster'],
    body: () => ({ includeClusterAuthorizedOperations: true }),
    hidden: ['controllerId'],
  },
  {
    api: 'DescribeCluster',
    title: 'with fenced brokers',
    needs: ['Describe Cluster'],
    since: 2,
    body: () => ({ includeClusterAuthorizedOperations: true, includeFencedBrokers: true }),
    hidden: ['controllerId'],
  },
  {
    api: 'DescribeConfigs',
    title: 'of everything but topics',
    needs: ['DescribeConfigs Cluster', 'DescribeConfigs Group'],
    body: () => ({
      resources: [BROKER, BROKER_LOGGER, CLIENT_METRICS, ...GROUPS].map((resource) => ({
        ...resource,
        configurationKeys: ['nothing'],
      })),
    }),
  },
  {
    api: 'AlterConfigs',
    title: 'of everything but topics, validate only',
    needs: ['AlterConfigs Cluster', 'AlterConfigs Group'],
    body: () => ({ resources: CHANGES, validateOnly: true }),
  },
  {
    api: 'IncrementalAlterConfigs',
    title: 'of everything but topics, validate only',
    needs: ['AlterConfigs Cluster', 'AlterConfigs Group'],
    body: () => ({ resources: CHANGES, validateOnly: true }),
  },
  {
    api: 'IncrementalAlterConfigs',
    title: 'a log level, validate only',
    needs: ['AlterConfigs Cluster'],
    body: () => ({ resources: [change(BROKER_LOGGER, 'root', 'INFO')], validateOnly: true }),
  },
  {
    api: 'ListConfigResources',
    title: 'groups',
    needs: ['DescribeConfigs Cluster'],
    body: () => ({ resourceTypes: [32] }),
  },
  {
    api: 'AlterReplicaLogDirs',
    title: 'to an unknown directory',
    needs: ['Alter Cluster'],
    body: () => ({ dirs: [{ path: '/nowhere', topics: fourTopics((name) => ({ name, partitions: [0] })) }] }),
  },
  {
    api: 'DescribeLogDirs',
    title: 'with a topic',
    needs: ['Describe Cluster'],
    body: () => ({ topics: [{ topic: 'theirs', partitions: [0] }] }),
  },
  {
    api: 'ElectLeaders',
    title: 'with the preferred leader in place',
    needs: ['Alter Cluster'],
    body: () => ({ topicPartitions: [{ topic: 'theirs', partitions: [0] }], timeoutMs: 30_000 }),
  },
  {
    api: 'AlterPartitionReassignments',
    title: 'cancelling without a reassignment',
    messagesDiffer: true,
    needs: ['Alter Cluster'],
    body: () => ({ topics: [{ name: 'theirs', partitions: [{ partitionIndex: 0, replicas: null }] }] }),
  },
  {
    api: 'ListPartitionReassignments',
    title: 'all',
    needs: ['Describe Cluster'],
    body: () => ({ topics: null }),
  },
  {
    api: 'DescribeQuorum',
    title: 'of the metadata log',
    messagesDiffer: true,
    needs: ['Describe Cluster'],
    body: () => ({ topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] }),
    hidden: ['nodes', 'currentVoters', 'observers'],
  },
  {
    api: 'UpdateFeatures',
    title: 'an unknown one, validate only',
    messagesDiffer: true,
    needs: ['Alter Cluster'],
    since: 1,
    hidden: ['results'],
    body: () => ({
      timeoutMs: 30_000,
      featureUpdates: [{ feature: 'nothing', maxVersionLevel: 1, upgradeType: 1 }],
      validateOnly: true,
    }),
  },
  {
    api: 'UnregisterBroker',
    title: 'an unknown one',
    needs: ['Alter Cluster'],
    body: () => ({ brokerId: NO_BROKER }),
  },
  {
    api: 'UnregisterController',
    title: 'an unknown one',
    needs: ['Alter Cluster'],
    body: () => ({ controllerId: NO_BROKER }),
  },
  {
    api: 'AddRaftVoter',
    title: 'of another cluster',
    messagesDiffer: true,
    needs: ['Alter Cluster'],
    body: () => ({
      clusterId: 'another',
      timeoutMs: 30_000,
      voterId: NO_BROKER,
      voterDirectoryId: UNKNOWN_ID,
      listeners: [{ name: 'CONTROLLER', host: 'localhost', port: 1 }],
    }),
  },
  {
    api: 'RemoveRaftVoter',
    title: 'of another cluster',
    messagesDiffer: true,
    needs: ['Alter Cluster'],
    body: () => ({ clusterId: 'another', voterId: NO_BROKER, voterDirectoryId: UNKNOWN_ID }),
  },
  {
    api: 'DescribeClientQuotas',
    title: 'of users',
    messagesDiffer: true,
    needs: ['DescribeConfigs Cluster'],
    body: () => ({ components: [{ entityType: 'user', matchType: 2, match: null }], strict: false }),
  },
  {
    api: 'AlterClientQuotas',
    title: 'of a user, validate only',
    messagesDiffer: true,
    needs: ['AlterConfigs Cluster'],
    body: () => ({
      entries: [
        {
          entity: [{ entityType: 'user', entityName: 'mine' }],
          ops: [{ key: 'producer_byte_rate', value: 1000, remove: false }],
        },
      ],
      validateOnly: true,
    }),
  },
  {
    api: 'DescribeUserScramCredentials',
    title: 'of a user who has none',
    messagesDiffer: true,
    needs: ['Describe Cluster'],
    body: () => ({ users: [{ name: 'nobody' }] }),
  },
  {
    api: 'AlterUserScramCredentials',
    title: 'deleting a missing credential',
    needs: ['Alter Cluster'],
    body: () => ({ deletions: [{ name: 'nobody', mechanism: SCRAM_SHA_256 }], upsertions: [] }),
  },
  { api: 'DescribeAcls', title: 'of a user who has none', needs: ['Describe Cluster'], body: () => NOBODY },
  {
    api: 'DeleteAcls',
    title: 'of a user who has none',
    needs: ['Alter Cluster'],
    body: () => ({ filters: [NOBODY] }),
  },
  {
    api: 'CreateAcls',
    title: 'for a topic without a name',
    needs: ['Alter Cluster'],
    body: () => ({
      creations: [
        {
          resourceType: 2,
          resourceName: '',
          resourcePatternType: 3,
          principal: 'User:nobody',
          host: '*',
          operation: 3,
          permissionType: 3,
        },
      ],
    }),
  },
];
