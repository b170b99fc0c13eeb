/** Producer ids and transactions. The producers are unknown to the coordinator, so no state changes. */
import { type BrokerState, fourTopics, type RequestCase, threeIds } from './request-case.ts';

const NOBODY = { producerId: 4_000_000, producerEpoch: 0 };
const FROM_BROKERS = 4;
const OFFSETS_BY_ID = 6;

function offsets(state: BrokerState, version: number) {
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: 'm' }];
  const byName = fourTopics((name) => ({ name, partitions }));
  const topics = version >= OFFSETS_BY_ID ? threeIds(state).map((topicId) => ({ topicId, partitions })) : byName;
  return { transactionalId: 'mine', groupId: 'mine', ...NOBODY, topics };
}

function addPartitions(names: readonly string[], version: number) {
  const topics = names.map((name) => ({ name, partitions: [0] }));
  if (version >= FROM_BROKERS) {
    return { transactions: [{ transactionalId: 'mine', ...NOBODY, verifyOnly: true, topics }] };
  }
  return {
    v3AndBelowTransactionalId: 'mine',
    v3AndBelowProducerId: NOBODY.producerId,
    v3AndBelowProducerEpoch: NOBODY.producerEpoch,
    v3AndBelowTopics: topics,
  };
}

export const TRANSACTION_CASES: readonly RequestCase[] = [
  {
    api: 'InitProducerId',
    title: 'of an idempotent producer',
    needs: ['IdempotentWrite Cluster'],
    body: () => ({ transactionalId: null, transactionTimeoutMs: 60_000 }),
  },
  {
    api: 'InitProducerId',
    title: 'of a transactional id',
    needs: ['Write TransactionalId'],
    body: () => ({ transactionalId: 'mine', transactionTimeoutMs: 60_000 }),
  },
  {
    api: 'AddPartitionsToTxn',
    title: 'topics of all kinds',
    needs: ['Write TransactionalId', 'Write Topic', 'ClusterAction Cluster'],
    body: (_world, version) => addPartitions(['mine', 'mine-missing', 'theirs', 'theirs-missing'], version),
  },
  {
    api: 'AddPartitionsToTxn',
    title: 'one topic',
    needs: ['Write TransactionalId', 'Write Topic', 'ClusterAction Cluster'],
    body: (_world, version) => addPartitions(['mine'], version),
  },
  {
    api: 'AddOffsetsToTxn',
    title: 'of a group',
    needs: ['Write TransactionalId', 'Read Group'],
    body: () => ({ transactionalId: 'mine', ...NOBODY, groupId: 'mine' }),
  },
  {
    api: 'TxnOffsetCommit',
    title: 'offsets of topics',
    needs: ['Write TransactionalId', 'Read Group', 'Read Topic'],
    body: offsets,
  },
  {
    api: 'EndTxn',
    title: 'of an unknown producer',
    needs: ['Write TransactionalId'],
    body: () => ({ transactionalId: 'mine', ...NOBODY, committed: true }),
  },
  {
    api: 'WriteTxnMarkers',
    title: 'in an unknown topic',
    needs: ['ClusterAction Cluster'],
    body: () => ({
      markers: [
        {
          ...NOBODY,
          transactionResult: true,
          coordinatorEpoch: 0,
          topics: [{ name: 'mine-missing', partitionIndexes: [0] }],
        },
      ],
    }),
  },
  {
    api: 'DescribeTransactions',
    title: 'of transactional ids',
    needs: ['Describe TransactionalId'],
    body: () => ({ transactionalIds: ['mine', 'mine-missing', 'theirs', 'theirs-missing'] }),
  },
  {
    api: 'ListTransactions',
    title: 'all transactional ids',
    needs: ['Describe TransactionalId'],
    body: () => ({ stateFilters: [], producerIdFilters: [] }),
  },
];
