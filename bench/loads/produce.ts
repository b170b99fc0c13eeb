/** Producers: Kafka's performance tool, kcat, and many small requests; with the CPU time that the broker spends on them. */
import type { Broker } from '../harness/broker.ts';
import { lineOf, produceFirst, produceFrame, produceTimes } from '../harness/producing.ts';
import { javaArguments, run } from '../harness/programs.ts';
import { COST, type Row } from '../harness/rows.ts';
import { type JavaClient, overPlaintext } from '../harness/security-setup.ts';
import type { Readings, Session, SharedLoad } from '../harness/session.ts';
import { WireConnection } from '../harness/wire.ts';

const RECORDS_OF_4_KB = 36;
const IN_FLIGHT = 5;

export function cpuRow(key: string, what: string, must = 0.6): Row {
  return {
    key,
    title: `  broker CPU seconds (${what})`,
    better: 'less',
    ratio: 'share',
    digits: 2,
    must: { ratio: must },
    aim: { ratio: 0.4 },
  };
}

/** Runs a load on a topic of its own. If `cpu` is given, adds the broker's CPU seconds under that key. */
export async function onNewTopic(
  broker: Broker,
  session: Session,
  { partitions = 1, cpu }: { readonly partitions?: number; readonly cpu?: string },
  load: (topic: string) => Promise<Readings>,
): Promise<Readings> {
  const topic = session.topicName();
  await broker.createTopic(topic, partitions);
  try {
    const before = broker.cpuSeconds();
    const readings = await load(topic);
    return cpu === undefined ? readings : { ...readings, [cpu]: broker.cpuSeconds() - before };
  } finally {
    await broker.deleteTopic(topic);
  }
}

interface PerfRun {
  readonly topic: string;
  readonly records: number;
  readonly size: number;
  readonly properties: readonly string[];
  /** Unlimited by default. */
  readonly perSecond?: number;
  /** The number of first records that the result leaves out. */
  readonly warmUpRecords?: number;
}

interface PerfResult {
  readonly recordsPerSecond: number;
  readonly megabytesPerSecond: number;
  readonly p99Ms: number;
}

const PERF_SUMMARY =
  /^(\d+) (?:steady state )?records sent, ([\d.]+) records\/sec \(([\d.]+) MB\/sec\).* (\d+) ms 99th/gm;

/** Returns the result of all records, followed by that of the records after the warm-up, if there is one. */
async function producerPerf(
  client: JavaClient,
  session: Session,
  { topic, records, size, properties, perSecond = -1, warmUpRecords }: PerfRun,
): Promise<[PerfResult, PerfResult?]> {
  const settings = [`bootstrap.servers=${client.bootstrap}`, ...client.properties, ...properties];
  const args = ['--topic', topic, '--num-records', `${records}`, '--record-size', `${size}`];
  if (warmUpRecords !== undefined) args.push('--warmup-records', `${warmUpRecords}`);
  args.push('--throughput', `${perSecond}`, '--command-property', ...settings);
  const { stdout } = await run('java', javaArguments(session.kafkaJars, 'producer-perf-test', args));
  const summaries = [...stdout.matchAll(PERF_SUMMARY)].map((found) => found.slice(1).map(Number));
  if (summaries[0]?.[0] !== records || summaries.length !== (warmUpRecords === undefined ? 1 : 2)) {
    throw new Error(`producer-perf-test printed: ${stdout.trim().split('\n').at(-1)}`);
  }
  const results = summaries.map(([, recordsPerSecond, megabytesPerSecond, p99Ms]) => ({
    recordsPerSecond,
    megabytesPerSecond,
    p99Ms,
  }));
  return results as [PerfResult, PerfResult?];
}

export const perfLatency: SharedLoad = {
  rows: [
    {
      ...COST,
      key: 'perf-p99',
      title: 'producer-perf-test, 5,000/s, linger 0, p99, ms',
      digits: 0,
      must: { ratio: 1 },
    },
    { ...COST, key: 'perf-p99-warm', title: "  after the client's first 3 seconds", digits: 0, must: { ratio: 1 } },
    { ...COST, key: 'perf-p99-cpu', title: '  broker CPU seconds' },
  ],
  run: (broker, session) =>
    onNewTopic(broker, session, { cpu: 'perf-p99-cpu' }, async (topic) => {
      const counts = { records: session.count(50_000), warmUpRecords: session.count(15_000), perSecond: 5000 };
      const load = { ...counts, topic, size: 1024, properties: ['acks=all', 'linger.ms=0'] };
      const [all, warm] = await producerPerf(overPlaintext(broker), session, load);
      return { 'perf-p99': all.p99Ms, 'perf-p99-warm': (warm as PerfResult).p99Ms };
    }),
};

/** Produces 1 KB records in 64 KB batches, over plaintext unless `client` says otherwise. */
export function ofKilobytes(
  rows: readonly [rate: Row, cpu: Row],
  client: (broker: Broker) => JavaClient = overPlaintext,
): SharedLoad {
  const [rate, cpu] = rows;
  return {
    rows,
    run: (broker, session) =>
      onNewTopic(broker, session, { cpu: cpu.key }, async (topic) => {
        const properties = ['acks=all', 'batch.size=65536', 'linger.ms=5'];
        const records = session.count(500_000);
        const [result] = await producerPerf(client(broker), session, { topic, records, size: 1024, properties });
        return { [rate.key]: result.megabytesPerSecond };
      }),
  };
}

export const perf1k = ofKilobytes([
  {
    key: 'perf-1k',
    title: 'producer-perf-test, 1 KB, acks=all, 64 KB, linger 5, MB/s',
    better: 'more',
    ratio: 'times',
    digits: 1,
    must: { ratio: 1.1 },
    aim: { ratio: 1.5 },
  },
  cpuRow('perf-1k-cpu', '1 KB'),
]);

export const perf100: SharedLoad = {
  rows: [
    {
      key: 'perf-100',
      title: 'producer-perf-test, 100 B, defaults, records/s',
      better: 'more',
      ratio: 'times',
      must: { ratio: 1 },
      aim: { ratio: 1.2 },
    },
    cpuRow('perf-100-cpu', '100 B'),
  ],
  run: (broker, session) =>
    onNewTopic(broker, session, { cpu: 'perf-100-cpu' }, async (topic) => {
      const records = session.count(2_000_000);
      const [result] = await producerPerf(overPlaintext(broker), session, {
        topic,
        records,
        size: 100,
        properties: [],
      });
      return { 'perf-100': result.recordsPerSecond };
    }),
};

export const kcatProduce: SharedLoad = {
  rows: [
    {
      key: 'kcat-p',
      title: 'kcat -P, 100 B, s',
      better: 'less',
      ratio: 'share',
      digits: 2,
      must: { ratio: 1 },
      aim: { ratio: 0.9 },
    },
    cpuRow('kcat-p-cpu', 'kcat'),
  ],
  run: (broker, session) =>
    onNewTopic(broker, session, { cpu: 'kcat-p-cpu' }, async (topic) => {
      const inputFile = session.inputFile(session.count(2_000_000), (index) => lineOf(99, index));
      const args = ['-P', '-b', broker.bootstrap, '-t', topic, '-p', '0'];
      const { wallMs } = await run('kcat', args, { inputFile });
      return { 'kcat-p': wallMs / 1000 };
    }),
};

/**
 * Runs `connections` producers with 4 KB batches and five requests in flight each. Returns the seconds until the last
 * response.
 */
export async function smallBatches(
  broker: Broker,
  {
    topic,
    partitions,
    connections,
    requests,
    connect = () => WireConnection.connect(broker.port),
  }: {
    readonly topic: string;
    readonly partitions: number;
    readonly connections: number;
    readonly requests: number;
    readonly connect?: () => Promise<WireConnection>;
  },
): Promise<number> {
  const opened = await Promise.all(Array.from({ length: connections }, connect));
  try {
    const shape = { topic, records: RECORDS_OF_4_KB, recordBytes: 100 };
    const frames = Array.from({ length: partitions }, (_, partition) => produceFrame({ ...shape, partition }));
    for (const frame of frames) await produceFirst(opened[0] as WireConnection, frame);
    const count = Math.ceil(requests / connections);
    const started = performance.now();
    const producers = opened.map((connection, i) =>
      produceTimes(connection, frames[i % partitions] as Buffer, { count, inFlight: IN_FLIGHT }),
    );
    await Promise.all(producers);
    return (performance.now() - started) / 1000;
  } finally {
    for (const connection of opened) connection.close();
  }
}

export const small: SharedLoad = {
  rows: [
    {
      key: 'small',
      title: '4 producers, batches of 4 KB, 4 x 500k records of 100 B, s',
      better: 'less',
      ratio: 'share',
      digits: 2,
      must: { ratio: 0.65 },
      aim: { ratio: 0.45 },
    },
    {
      key: 'small-cpu',
      title: '  broker CPU seconds (4 KB batches)',
      better: 'less',
      ratio: 'share',
      digits: 2,
    },
  ],
  run: (broker, session) =>
    onNewTopic(broker, session, { cpu: 'small-cpu' }, async (topic) => {
      const requests = session.count(2_000_000) / RECORDS_OF_4_KB;
      return { small: await smallBatches(broker, { topic, partitions: 1, connections: 4, requests }) };
    }),
};

/** How produce grows with connections: 4 KB batches over ten partitions. */
export function growingConnections(connections: number): SharedLoad {
  const key = `connections-${connections}`;
  const requests = 40_000;
  return {
    rows: [
      { key, title: `produce, 4 KB batches, connections: ${connections}, requests/s`, better: 'more', ratio: 'times' },
      {
        key: `${key}-cpu-each`,
        title: '  broker CPU per request, µs',
        better: 'less',
        ratio: 'share',
        digits: 1,
      },
    ],
    run: async (broker, session) => {
      const total = session.count(requests);
      const options = { partitions: 10, cpu: 'cpu' };
      const readings = await onNewTopic(broker, session, options, async (topic) => {
        const seconds = await smallBatches(broker, { topic, partitions: 10, connections, requests: total });
        return { [key]: total / seconds };
      });
      return { [key]: readings[key] as number, [`${key}-cpu-each`]: ((readings['cpu'] as number) * 1e6) / total };
    },
  };
}
