/** Consumer, share and streams groups. The members are unknown to the coordinator, so no state changes. */
import { type Question, UNKNOWN_ID } from './question.ts';

const MEMBER = { groupId: 'mine-missing', memberId: UNKNOWN_ID, memberEpoch: 5 };
const TOPICS = ['mine', 'theirs'];
const BOTH = { groupIds: ['mine-missing', 'theirs-missing'], includeAuthorizedOperations: true };
const ONE_PARTITION = (state: object) => ({
  groupId: 'mine',
  topics: [{ topicId: UNKNOWN_ID, partitions: [{ partition: 0, ...state }] }],
});

export const NEW_GROUP_QUESTIONS: readonly Question[] = [
  {
    api: 'ConsumerGroupHeartbeat',
    title: 'a member that is unknown',
    hasOwnWords: true,
    needs: ['Read Group', 'Describe Topic'],
    ask: () => ({ ...MEMBER, subscribedTopicNames: ['mine'] }),
  },
  {
    api: 'ConsumerGroupHeartbeat',
    title: 'a member that is unknown, with a topic of others',
    hasOwnWords: true,
    needs: ['Read Group', 'Describe Topic'],
    ask: () => ({ ...MEMBER, subscribedTopicNames: TOPICS }),
  },
  { api: 'ConsumerGroupDescribe', title: 'groups that are not there', needs: ['Describe Group'], ask: () => BOTH },
  {
    api: 'ShareGroupHeartbeat',
    title: 'a member that is unknown, with a topic of others',
    hasOwnWords: true,
    needs: ['Read Group', 'Describe Topic'],
    ask: () => ({ ...MEMBER, subscribedTopicNames: TOPICS }),
  },
  { api: 'ShareGroupDescribe', title: 'groups that are not there', needs: ['Describe Group'], ask: () => BOTH },
  {
    api: 'ShareFetch',
    title: 'without a session',
    needs: ['Read Group', 'Read Topic'],
    ask: ({ topicIds }) => ({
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
    ask: ({ topicIds }) => ({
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
    title: 'a member that is unknown',
    needs: ['Read Group', 'Describe Topic'],
    ask: () => ({ ...MEMBER, endpointInformationEpoch: 0 }),
  },
  { api: 'StreamsGroupDescribe', title: 'groups that are not there', needs: ['Describe Group'], ask: () => BOTH },
  {
    api: 'StreamsGroupTopologyDescriptionUpdate',
    title: 'of a group that is not there',
    needs: ['Read Group'],
    ask: () => ({
      groupId: 'mine-missing',
      memberId: UNKNOWN_ID,
      topologyEpoch: 0,
      topologyDescription: { subtopologies: [], globalStores: [] },
    }),
  },
  {
    api: 'DescribeShareGroupOffsets',
    title: 'groups that are not there',
    needs: ['Describe Group', 'Describe Topic'],
    ask: () => ({
      groups: BOTH.groupIds.map((groupId) => ({
        groupId,
        topics: TOPICS.map((topicName) => ({ topicName, partitions: [0] })),
      })),
    }),
  },
  {
    api: 'AlterShareGroupOffsets',
    title: 'of a group that is not there',
    needs: ['Read Group', 'Read Topic'],
    ask: () => ({
      groupId: 'mine-missing',
      topics: TOPICS.map((topicName) => ({ topicName, partitions: [{ partitionIndex: 0, startOffset: 0 }] })),
    }),
  },
  {
    api: 'DeleteShareGroupOffsets',
    title: 'of a group that is not there',
    needs: ['Delete Group', 'Read Topic'],
    ask: () => ({ groupId: 'mine-missing', topics: TOPICS.map((topicName) => ({ topicName })) }),
  },
  {
    api: 'ReadShareGroupState',
    title: 'of a topic that is not there',
    needs: ['ClusterAction Cluster'],
    ask: () => ONE_PARTITION({ leaderEpoch: 0 }),
  },
  {
    api: 'ReadShareGroupStateSummary',
    title: 'of a topic that is not there',
    needs: ['ClusterAction Cluster'],
    ask: () => ONE_PARTITION({ leaderEpoch: 0 }),
  },
  {
    api: 'WriteShareGroupState',
    title: 'of a topic that is not there',
    needs: ['ClusterAction Cluster'],
    ask: () => ONE_PARTITION({ stateEpoch: 0, leaderEpoch: 0, startOffset: 0, stateBatches: [] }),
  },
  {
    api: 'DeleteShareGroupState',
    title: 'of a topic that is not there',
    needs: ['ClusterAction Cluster'],
    ask: () => ONE_PARTITION({}),
  },
  {
    api: 'InitializeShareGroupState',
    title: 'of a topic that is not there',
    needs: ['ClusterAction Cluster'],
    ask: () => ONE_PARTITION({ stateEpoch: 0, startOffset: 0 }),
  },
];
