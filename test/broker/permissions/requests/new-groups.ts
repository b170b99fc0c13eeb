/** Consumer, share and streams groups. The members are unknown to the coordinator, so no state changes. */
import { type RequestCase, UNKNOWN_ID } from './request-case.ts';

const MEMBER = { groupId: 'mine-missing', memberId: UNKNOWN_ID, memberEpoch: 5 };
const TOPICS = ['mine', 'theirs'];
const BOTH = { groupIds: ['mine-missing', 'theirs-missing'], includeAuthorizedOperations: true };
const ONE_PARTITION = (state: object) => ({
  groupId: 'mine',
  topics: [{ topicId: UNKNOWN_ID, partitions: [{ partition: 0, ...state }] }],
});

export const NEW_GROUP_CASES: readonly RequestCase[] = [
  {
    api: 'ConsumerGroupHeartbeat',
    title: 'an unknown member',
    messagesDiffer: true,
    needs: ['Read Group', 'Describe Topic'],
    body: () => ({ ...MEMBER, subscribedTopicNames: ['mine'] }),
  },
  {
    api: 'ConsumerGroupHeartbeat',
    title: 'an unknown member, with a denied topic',
    messagesDiffer: true,
    needs: ['Read Group', 'Describe Topic'],
    body: () => ({ ...MEMBER, subscribedTopicNames: TOPICS }),
  },
  { api: 'ConsumerGroupDescribe', title: 'unknown groups', needs: ['Describe Group'], body: () => BOTH },
  {
    api: 'ShareGroupHeartbeat',
    title: 'an unknown member, with a denied topic',
    messagesDiffer: true,
    needs: ['Read Group', 'Describe Topic'],
    body: () => ({ ...MEMBER, subscribedTopicNames: TOPICS }),
  },
  { api: 'ShareGroupDescribe', title: 'unknown groups', needs: ['Describe Group'], body: () => BOTH },
  {
    api: 'ShareFetch',
    title: 'without a session',
    needs: ['Read Group', 'Read Topic'],
    body: ({ topicIds }) => ({
      groupId: 'mine-missing',
      memberId: UNKNOWN_ID,
      shareSessionEpoch: 5,
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: 1000,
      maxRecords: 10,
      batchSize: 10,
      topics: [...topicIds.values()].map((topicId) => ({
        topicId,
        partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }],
      })),
      forgottenTopicsData: [],
    }),
  },
  {
    api: 'ShareAcknowledge',
    title: 'without a session',
    needs: ['Read Group', 'Read Topic'],
    body: ({ topicIds }) => ({
      groupId: 'mine-missing',
      memberId: UNKNOWN_ID,
      shareSessionEpoch: 5,
      topics: [...topicIds.values()].map((topicId) => ({
        topicId,
        partitions: [
          {
            partitionIndex: 0,
            acknowledgementBatches: [{ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }],
          },
        ],
      })),
    }),
  },
  {
    api: 'StreamsGroupHeartbeat',
    title: 'an unknown member',
    needs: ['Read Group', 'Describe Topic'],
    body: () => ({ ...MEMBER, endpointInformationEpoch: 0 }),
  },
  { api: 'StreamsGroupDescribe', title: 'unknown groups', needs: ['Describe Group'], body: () => BOTH },
  {
    api: 'StreamsGroupTopologyDescriptionUpdate',
    title: 'of an unknown group',
    needs: ['Read Group'],
    body: () => ({
      groupId: 'mine-missing',
      memberId: UNKNOWN_ID,
      topologyEpoch: 0,
      topologyDescription: { subtopologies: [], globalStores: [] },
    }),
  },
  {
    api: 'DescribeShareGroupOffsets',
    title: 'unknown groups',
    needs: ['Describe Group', 'Describe Topic'],
    body: () => ({
      groups: BOTH.groupIds.map((groupId) => ({
        groupId,
        topics: TOPICS.map((topicName) => ({ topicName, partitions: [0] })),
      })),
    }),
  },
  {
    api: 'AlterShareGroupOffsets',
    title: 'of an unknown group',
    needs: ['Read Group', 'Read Topic'],
    body: () => ({
      groupId: 'mine-missing',
      topics: TOPICS.map((topicName) => ({ topicName, partitions: [{ partitionIndex: 0, startOffset: 0 }] })),
    }),
  },
  {
    api: 'DeleteShareGroupOffsets',
    title: 'of an unknown group',
    needs: ['Delete Group', 'Read Topic'],
    body: () => ({ groupId: 'mine-missing', topics: TOPICS.map((topicName) => ({ topicName })) }),
  },
  {
    api: 'ReadShareGroupState',
    title: 'of an unknown topic',
    needs: ['ClusterAction Cluster'],
    body: () => ONE_PARTITION({ leaderEpoch: 0 }),
  },
  {
    api: 'ReadShareGroupStateSummary',
    title: 'of an unknown topic',
    needs: ['ClusterAction Cluster'],
    body: () => ONE_PARTITION({ leaderEpoch: 0 }),
  },
  {
    api: 'WriteShareGroupState',
    title: 'of an unknown topic',
    needs: ['ClusterAction Cluster'],
    body: () => ONE_PARTITION({ stateEpoch: 0, leaderEpoch: 0, startOffset: 0, stateBatches: [] }),
  },
  {
    api: 'DeleteShareGroupState',
    title: 'of an unknown topic',
    needs: ['ClusterAction Cluster'],
    body: () => ONE_PARTITION({}),
  },
  {
    api: 'InitializeShareGroupState',
    title: 'of an unknown topic',
    needs: ['ClusterAction Cluster'],
    body: () => ONE_PARTITION({ stateEpoch: 0, startOffset: 0 }),
  },
];
