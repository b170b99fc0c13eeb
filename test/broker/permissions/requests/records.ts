/** Producing, fetching and deleting records, and listing offsets. */
import { buildBatch } from '../../../../src/protocol/batch/batch-builder.ts';
import { type BrokerState, fourTopics, type RequestCase, threeIds } from './request-case.ts';

const BY_ID_IN_PRODUCE = 13;
const BY_ID_IN_FETCH = 13;
const FOLLOWER = 2;

const record = { value: Buffer.from('v'), timestamp: 1_700_000_000_000 };
const ofUnknownProducer = { producerId: 4_000_000, producerEpoch: 0, baseSequence: 0 };

function produce(state: BrokerState, version: number, transactional: boolean) {
  const options = transactional ? { ...ofUnknownProducer, isTransactional: true } : {};
  const partitionData = [{ index: 0, records: buildBatch([record], options) }];
  const topicData =
    version >= BY_ID_IN_PRODUCE
      ? threeIds(state).map((topicId) => ({ topicId, partitionData }))
      : fourTopics((name) => ({ name, partitionData }));
  return { acks: 1, timeoutMs: 30_000, topicData };
}

function fetch(state: BrokerState, version: number) {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }];
  const topics =
    version >= BY_ID_IN_FETCH
      ? threeIds(state).map((topicId) => ({ topicId, partitions }))
      : fourTopics((topic) => ({ topic, partitions }));
  return { maxWaitMs: 0, minBytes: 0, maxBytes: 1 << 20, topics };
}

export const RECORD_CASES: readonly RequestCase[] = [
  {
    api: 'Produce',
    title: 'records',
    needs: ['Write Topic'],
    since: 3,
    body: (state, version) => produce(state, version, false),
  },
  {
    api: 'Produce',
    title: 'records of a transaction',
    needs: ['Write TransactionalId', 'Write Topic'],
    since: 3,
    body: (state, version) => ({ ...produce(state, version, true), transactionalId: 'mine' }),
  },
  {
    api: 'Produce',
    title: 'records of a transaction without its id',
    needs: ['Write TransactionalId', 'Write Topic'],
    since: 3,
    body: (state, version) => produce(state, version, true),
  },
  { api: 'Fetch', title: 'a consumer', needs: ['Read Topic'], body: fetch, hidden: ['abortedTransactions'] },
  {
    api: 'Fetch',
    title: 'a consumer with a session',
    needs: ['Read Topic'],
    since: 7,
    body: (state, version) => ({ ...fetch(state, version), sessionEpoch: 0 }),
    hidden: ['sessionId', 'abortedTransactions'],
  },
  {
    api: 'Fetch',
    title: 'another broker',
    needs: ['ClusterAction Cluster'],
    body: (state, version) => ({
      ...fetch(state, version),
      replicaId: FOLLOWER,
      replicaState: { replicaId: FOLLOWER, replicaEpoch: -1 },
    }),
    hidden: ['nodeEndpoints', 'abortedTransactions'],
  },
  {
    api: 'ListOffsets',
    title: 'end offsets',
    needs: ['Describe Topic'],
    body: () => ({
      replicaId: -1,
      topics: fourTopics((name) => ({ name, partitions: [{ partitionIndex: 0, timestamp: -1n }] })),
    }),
  },
  {
    api: 'DeleteRecords',
    title: 'nothing before the start',
    needs: ['Delete Topic'],
    body: () => ({
      timeoutMs: 30_000,
      topics: fourTopics((name) => ({ name, partitions: [{ partitionIndex: 0, offset: 0 }] })),
    }),
  },
  {
    api: 'OffsetForLeaderEpoch',
    title: 'where an epoch ends',
    needs: ['Describe Topic'],
    body: () => ({
      replicaId: -2,
      topics: fourTopics((topic) => ({ topic, partitions: [{ partition: 0, leaderEpoch: 0 }] })),
    }),
  },
  {
    api: 'DescribeProducers',
    title: 'the producers of partitions',
    needs: ['Read Topic'],
    body: () => ({ topics: fourTopics((name) => ({ name, partitionIndexes: [0] })) }),
  },
];
