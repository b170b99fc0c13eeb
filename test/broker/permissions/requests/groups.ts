/** Classic groups and their offsets. The members are unknown to the coordinator, so no state changes. */
import { type BrokerState, FOUR_NAMES, fourTopics, type RequestCase, threeIds } from './request-case.ts';

const BY_ID = 10;
const BOTH = ['mine', 'theirs'] as const;

function committed(state: BrokerState, version: number) {
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: 'm' }];
  const byName = fourTopics((name) => ({ name, partitions }));
  const topics = version >= BY_ID ? threeIds(state).map((topicId) => ({ topicId, partitions })) : byName;
  return { groupId: 'mine', generationIdOrMemberEpoch: -1, memberId: '', topics };
}

function fetched(state: BrokerState, version: number) {
  const partitionIndexes = [0];
  const byName = fourTopics((name) => ({ name, partitionIndexes }));
  const topics = version >= BY_ID ? threeIds(state).map((topicId) => ({ topicId, partitionIndexes })) : byName;
  const groups = FOUR_NAMES.map((groupId) => ({ groupId, topics }));
  return { groupId: 'mine', topics: byName, groups };
}

export const GROUP_CASES: readonly RequestCase[] = [
  {
    api: 'FindCoordinator',
    title: 'of groups',
    needs: ['Describe Group'],
    body: () => ({ key: 'mine', keyType: 0, coordinatorKeys: FOUR_NAMES }),
  },
  {
    api: 'FindCoordinator',
    title: 'of a denied group',
    needs: ['Describe Group'],
    body: () => ({ key: 'theirs', keyType: 0, coordinatorKeys: ['theirs'] }),
  },
  {
    api: 'FindCoordinator',
    title: 'of transactional ids',
    needs: ['Describe TransactionalId'],
    since: 1,
    body: () => ({ key: 'mine', keyType: 1, coordinatorKeys: FOUR_NAMES }),
  },
  {
    api: 'JoinGroup',
    title: 'an unknown member',
    needs: ['Read Group'],
    body: () => ({
      groupId: 'mine',
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 10_000,
      memberId: 'nobody',
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
    }),
  },
  {
    api: 'SyncGroup',
    title: 'an unknown member',
    needs: ['Read Group'],
    body: () => ({
      groupId: 'mine',
      generationId: 1,
      memberId: 'nobody',
      protocolType: 'consumer',
      protocolName: 'range',
      assignments: [],
    }),
  },
  {
    api: 'Heartbeat',
    title: 'an unknown member',
    needs: ['Read Group'],
    body: () => ({ groupId: 'mine', generationId: 1, memberId: 'nobody' }),
  },
  {
    api: 'LeaveGroup',
    title: 'an unknown member',
    needs: ['Read Group'],
    body: () => ({ groupId: 'mine', memberId: 'nobody', members: [{ memberId: 'nobody' }] }),
  },
  { api: 'OffsetCommit', title: 'offsets of a group', needs: ['Read Group', 'Read Topic'], body: committed },
  {
    api: 'OffsetCommit',
    title: 'offsets of an unknown member',
    needs: ['Read Group', 'Read Topic'],
    body: (state, version) => ({ ...committed(state, version), generationIdOrMemberEpoch: 1, memberId: 'nobody' }),
  },
  { api: 'OffsetFetch', title: 'offsets of topics', needs: ['Describe Group', 'Describe Topic'], body: fetched },
  {
    api: 'OffsetFetch',
    title: 'all offsets of a group',
    needs: ['Describe Group', 'Describe Topic'],
    since: 2,
    body: () => ({ groupId: 'mine', topics: null, groups: [{ groupId: 'mine', topics: null }] }),
  },
  {
    api: 'OffsetDelete',
    title: 'of topics',
    needs: ['Delete Group', 'Read Topic'],
    body: () => ({
      groupId: 'mine',
      topics: ['mine-missing', 'theirs', 'theirs-missing'].map((name) => ({
        name,
        partitions: [{ partitionIndex: 0 }],
      })),
    }),
  },
  {
    api: 'DescribeGroups',
    title: 'with authorized operations',
    needs: ['Describe Group'],
    body: () => ({ groups: BOTH, includeAuthorizedOperations: true }),
  },
  {
    api: 'ListGroups',
    title: 'all groups',
    needs: ['Describe Group'],
    body: () => ({ statesFilter: [], typesFilter: [] }),
  },
  {
    api: 'DeleteGroups',
    title: 'unknown groups, and a denied one',
    needs: ['Delete Group'],
    body: () => ({ groupsNames: ['mine-missing', 'theirs', 'theirs-missing'] }),
  },
];
