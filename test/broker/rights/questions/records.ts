/** Producing, fetching and deleting records, and listing offsets. */
import { buildBatch } from '../../../../src/protocol/batch/batch-builder.ts';
import { fourTopics, type Question, threeIds, type World } from './question.ts';

const BY_ID_IN_PRODUCE = 13;
const BY_ID_IN_FETCH = 13;
const FOLLOWER = 2;

const record = { value: Buffer.from('v'), timestamp: 1_700_000_000_000 };
const ofUnknownProducer = { producerId: 4_000_000, producerEpoch: 0, baseSequence: 0 };

function produce(world: World, version: number, transactional: boolean) {
  const options = transactional ? { ...ofUnknownProducer, isTransactional: true } : {};
  const partitionData = [{ index: 0, records: buildBatch([record], options) }];
  const topicData =
    version >= BY_ID_IN_PRODUCE
      ? threeIds(world).map((topicId) => ({ topicId, partitionData }))
      : fourTopics((name) => ({ name, partitionData }));
  return { acks: 1, timeoutMs: 30_000, topicData };
}

function fetch(world: World, version: number) {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }];
  const topics =
    version >= BY_ID_IN_FETCH
      ? threeIds(world).map((topicId) => ({ topicId, partitions }))
      : fourTopics((topic) => ({ topic, partitions }));
  return { maxWaitMs: 0, minBytes: 0, maxBytes: 1 << 20, topics };
}

export const RECORD_QUESTIONS: readonly Question[] = [
  {
    api: 'Produce',
    title: 'records',
    needs: ['Write Topic'],
    since: 3,
    ask: (world, version) => produce(world, version, false),
  },
  {
    api: 'Produce',
    title: 'records of a transaction',
    needs: ['Write TransactionalId', 'Write Topic'],
    since: 3,
    ask: (world, version) => ({ ...produce(world, version, true), transactionalId: 'mine' }),
  },
  {
    api: 'Produce',
    title: 'records of a transaction without its id',
    needs: ['Write TransactionalId', 'Write Topic'],
    since: 3,
    ask: (world, version) => produce(world, version, true),
  },
  { api: 'Fetch', title: 'a consumer', needs: ['Read Topic'], ask: fetch, hidden: ['abortedTransactions'] },
  {
    api: 'Fetch',
    title: 'a consumer with a session',
    needs: ['Read Topic'],
    since: 7,
    ask: (world, version) => ({ ...fetch(world, version), sessionEpoch: 0 }),
    hidden: ['sessionId', 'abortedTransactions'],
  },
  {
    api: 'Fetch',
    title: 'another broker',
    needs: ['ClusterAction Cluster'],
    ask: (world, version) => ({
      ...fetch(world, version),
      replicaId: FOLLOWER,
      replicaState: { replicaId: FOLLOWER, replicaEpoch: -1 },
    }),
    hidden: ['nodeEndpoints', 'abortedTransactions'],
  },
  {
    api: 'ListOffsets',
    title: 'the ends of partitions',
    needs: ['Describe Topic'],
    ask: () => ({
      replicaId: -1,
      topics: fourTopics((name) => ({ name, partitions: [{ partitionIndex: 0, timestamp: -1n }] })),
    }),
  },
  {
    api: 'DeleteRecords',
    title: 'nothing before the start',
    needs: ['Delete Topic'],
    ask: () => ({
      timeoutMs: 30_000,
      topics: fourTopics((name) => ({ name, partitions: [{ partitionIndex: 0, offset: 0 }] })),
    }),
  },
  {
    api: 'OffsetForLeaderEpoch',
    title: 'where an epoch ends',
    needs: ['Describe Topic'],
    ask: () => ({
      replicaId: -2,
      topics: fourTopics((topic) => ({ topic, partitions: [{ partition: 0, leaderEpoch: 0 }] })),
    }),
  },
  {
    api: 'DescribeProducers',
    title: 'the producers of partitions',
    needs: ['Read Topic'],
    ask: () => ({ topics: fourTopics((name) => ({ name, partitionIndexes: [0] })) }),
  },
];
