/** Measures reading a backlog that is not in the page cache, and how much that delays a quiet client. */
import process from 'node:process';
import { beside, rowsOf } from '../harness/beside.ts';
import { type Broker, KTS_BIN } from '../harness/broker.ts';
import { parseConsumerPerf } from '../harness/consumer-perf.ts';
import { range } from '../harness/offsets.ts';
import { fill } from '../harness/producing.ts';
import { dropFromPageCache, run } from '../harness/programs.ts';
import { COST } from '../harness/rows.ts';
import type { Session, SharedLoad } from '../harness/session.ts';

const RECORDS = 1_500_000;

interface Backlog {
  readonly topic: string;
  readonly partitions: number;
  /** Throws unless the consumer has read all records. */
  readonly consume: (source: { bootstrap: string; topic: string; records: number }) => Promise<void>;
}

const KCAT: Backlog = {
  topic: 'backlog',
  partitions: 1,
  consume: async ({ bootstrap, topic, records }) => {
    const source = ['-b', bootstrap, '-t', topic, '-o', 'beginning', '-c', `${records}`];
    // By default, kcat stops fetching for up to a second whenever its queue is full.
    const queue = ['-X', 'queued.min.messages=10000000', '-X', 'queued.max.messages.kbytes=2000000'];
    const { stdout } = await run('kcat', ['-C', ...source, ...queue, '-e', '-q', '-f', '.']);
    if (stdout.length !== records) throw new Error(`kcat read ${stdout.length} of ${records} records`);
  },
};

const PERF_TEST: Backlog = {
  topic: 'backlog-8',
  partitions: 8,
  consume: async ({ bootstrap, topic, records }) => {
    const source = ['--bootstrap-server', bootstrap, '--topic', topic, '--num-records', `${records}`];
    const { stdout } = await run(process.execPath, [KTS_BIN, 'consumer-perf-test', ...source, '--hide-header']);
    parseConsumerPerf(stdout, records);
  },
};

/** Writes the backlog once, drops it from the page cache, and returns the function that reads it. */
async function prepare(broker: Broker, session: Session, backlog: Backlog): Promise<() => Promise<void>> {
  const { topic, partitions, consume } = backlog;
  const records = session.count(RECORDS);
  await session.once(broker, topic, async () => {
    await broker.createTopic(topic, partitions);
    for (const partition of range(partitions)) {
      await fill(broker.port, { topic, partition, records: 62, recordBytes: 1024 }, records / partitions);
    }
  });
  dropFromPageCache(broker.segments(topic));
  return () => consume({ bootstrap: broker.bootstrap, topic, records });
}

function neighbourOf(key: string, title: string, backlog: Backlog): SharedLoad {
  return {
    rows: [
      ...rowsOf(key, title),
      { ...COST, key: `${key}-time`, title: '  time to read the backlog, s', must: { ratio: 1 } },
      { ...COST, key: `${key}-cpu`, title: '  broker CPU seconds', must: { ratio: 1 } },
    ],
    run: async (broker, session) => beside(broker, session, { key }, await prepare(broker, session, backlog)),
  };
}

export const backlogNeighbour = neighbourOf('beside-backlog', 'a cold 1.5 GB backlog', KCAT);
export const wideBacklogNeighbour = neighbourOf('beside-backlog-8', 'a cold 8-partition backlog', PERF_TEST);

/** With more network threads than connections, the quiet client does not share one of Kafka's with the reader. */
export function wideBacklogWithThreads(session: Session): Promise<void> {
  const what = 'a cold 8-partition backlog, 16 network threads';
  const load = neighbourOf('beside-threads', what, PERF_TEST);
  const setup = { listeners: [], properties: { 'num.network.threads': '16' } };
  return session.withBrokers((brokers) => session.measure(`beside ${what}`, load, brokers), setup);
}

/**
 * A third broker serves the backlog, and the measured brokers serve only the quiet client. The latency is therefore
 * what sharing the cores with the backlog's reader and server costs.
 */
export async function backlogElsewhere(session: Session): Promise<void> {
  const key = 'beside-elsewhere';
  const rows = rowsOf(key, 'a cold backlog on a third broker').map(({ must, aim, ...row }) => row);
  const measure = async ([server]: readonly Broker[]): Promise<void> => {
    // The session has noted why the third broker did not start.
    if (server === undefined) return;
    await session.measure('beside a backlog on a third broker', {
      rows,
      run: async (broker) => beside(broker, session, { key }, await prepare(server, session, KCAT)),
    });
  };
  await session.withBrokers(measure, undefined, session.settings.engines.slice(0, 1));
}
