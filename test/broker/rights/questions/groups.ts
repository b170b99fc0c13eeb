/** Classic groups and their offsets. The members are unknown to the coordinator, so no state changes. */
import { FOUR, fourTopics, type Question, threeIds, type World } from './question.ts';

const BY_ID = 10;
const BOTH = ['mine', 'theirs'] as const;

function committed(world: World, version: number) {
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: 'm' }];
  const byName = fourTopics((name) => ({ name, partitions }));
  const topics = version >= BY_ID ? threeIds(world).map((topicId) => ({ topicId, partitions })) : byName;
  return { groupId: 'mine', generationIdOrMemberEpoch: -1, memberId: '', topics };
}

function fetched(world: World, version: number) {
  const partitionIndexes = [0];
  const byName = fourTopics((name) => ({ name, partitionIndexes }));
  const topics = version >= BY_ID ? threeIds(world).map((topicId) => ({ topicId, partitionIndexes })) : byName;
  const groups = FOUR.map((groupId) => ({ groupId, topics }));
  return { groupId: 'mine', topics: byName, groups };
}

export const GROUP_QUESTIONS: readonly Question[] = [
  {
    api: 'FindCoordinator',
    title: 'of groups',
    needs: ['Describe Group'],
    ask: () => ({ key: 'mine', keyType: 0, coordinatorKeys: FOUR }),
  },
  {
    api: 'FindCoordinator',
    title: 'of the group of others',
    needs: ['Describe Group'],
    ask: () => ({ key: 'theirs', keyType: 0, coordinatorKeys: ['theirs'] }),
  },
  {
    api: 'FindCoordinator',
    title: 'of transactional ids',
    needs: ['Describe TransactionalId'],
    since: 1,
    ask: () => ({ key: 'mine', keyType: 1, coordinatorKeys: FOUR }),
  },
  {
    api: 'JoinGroup',
    title: 'a member that is unknown',
    needs: ['Read Group'],
    ask: () => ({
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
    title: 'a member that is unknown',
    needs: ['Read Group'],
    ask: () => ({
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
    title: 'a member that is unknown',
    needs: ['Read Group'],
    ask: () => ({ groupId: 'mine', generationId: 1, memberId: 'nobody' }),
  },
  {
    api: 'LeaveGroup',
    title: 'a member that is unknown',
    needs: ['Read Group'],
    ask: () => ({ groupId: 'mine', memberId: 'nobody', members: [{ memberId: 'nobody' }] }),
  },
  { api: 'OffsetCommit', title: 'offsets of a group', needs: ['Read Group', 'Read Topic'], ask: committed },
  {
    api: 'OffsetCommit',
    title: 'offsets of a member that is unknown',
    needs: ['Read Group', 'Read Topic'],
    ask: (world, version) => ({ ...committed(world, version), generationIdOrMemberEpoch: 1, memberId: 'nobody' }),
  },
  { api: 'OffsetFetch', title: 'offsets of topics', needs: ['Describe Group', 'Describe Topic'], ask: fetched },
  {
    api: 'OffsetFetch',
    title: 'all offsets of a group',
    needs: ['Describe Group', 'Describe Topic'],
    since: 2,
    ask: () => ({ groupId: 'mine', topics: null, groups: [{ groupId: 'mine', topics: null }] }),
  },
  {
    api: 'OffsetDelete',
    title: 'of topics',
    needs: ['Delete Group', 'Read Topic'],
    ask: () => ({
      groupId: 'mine',
      topics: ['mine-missing', 'theirs', 'theirs-missing'].map((name) => ({
        name,
        partitions: [{ partitionIndex: 0 }],
      })),
    }),
  },
  {
    api: 'DescribeGroups',
    title: 'with what may be done to them',
    needs: ['Describe Group'],
    ask: () => ({ groups: BOTH, includeAuthorizedOperations: true }),
  },
  {
    api: 'ListGroups',
    title: 'all groups',
    needs: ['Describe Group'],
    ask: () => ({ statesFilter: [], typesFilter: [] }),
  },
  {
    api: 'DeleteGroups',
    title: 'groups that are not there, and one of others',
    needs: ['Delete Group'],
    ask: () => ({ groupsNames: ['mine-missing', 'theirs', 'theirs-missing'] }),
  },
];
