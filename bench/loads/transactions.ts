/** Measures sequential transactions with the kts producer on both brokers. Commit time is the duration of the call. */
import { connect } from '../../src/entry/client.ts';
import { lineOf } from '../harness/producing.ts';
import type { Row } from '../harness/rows.ts';
import type { SharedLoad } from '../harness/session.ts';

interface Shape {
  readonly transactions: number;
  readonly records: number;
}

async function inTransactions(bootstrapServers: string, topic: string, { transactions, records }: Shape) {
  await using client = connect({ bootstrapServers });
  const producer = client.producer({ transactionalId: topic });
  const values = Array.from({ length: records }, (_, i) => lineOf(100, i));
  const commits = new Float64Array(transactions);
  await producer.initTransactions();
  const one = async () => {
    producer.beginTransaction();
    for (const value of values) void producer.send({ topic, value, partition: 0 });
    await producer.flush();
    const started = performance.now();
    await producer.commitTransaction();
    return performance.now() - started;
  };
  for (let i = 0; i < transactions / 10; i++) await one();
  const started = performance.now();
  for (let i = 0; i < transactions; i++) commits[i] = await one();
  const seconds = (performance.now() - started) / 1000;
  return { perSecond: transactions / seconds, p50: commits.sort()[transactions >> 1] as number };
}

const OF_100: Row = {
  key: 'transactions-100',
  title: 'transactions of 100 records, per second',
  better: 'more',
  ratio: 'times',
  must: { ratio: 1.3 },
  aim: { ratio: 2 },
};
const OF_1: Row = {
  key: 'transactions-1-p50',
  title: 'one-record transactions, p50 of a commit, ms',
  better: 'less',
  ratio: 'share',
  digits: 2,
  must: { ratio: 0.7 },
  aim: { ratio: 0.4 },
};

export const transactions: SharedLoad = {
  rows: [OF_100, OF_1],
  run: async (broker, session) => {
    const topic = session.topicName();
    await broker.createTopic(topic);
    try {
      const count = session.count(1_000);
      const many = await inTransactions(broker.bootstrap, topic, { transactions: count, records: 100 });
      const single = await inTransactions(broker.bootstrap, topic, { transactions: count, records: 1 });
      return { [OF_100.key]: many.perSecond, [OF_1.key]: single.p50 };
    } finally {
      await broker.deleteTopic(topic);
    }
  },
};
