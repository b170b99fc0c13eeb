/**
 * Measures the CPU time per GB of records, for the whole broker and for its event loop. More cores do not relieve the
 * event loop, so its share sets the ceiling of a node. Compressed records count with their uncompressed size.
 */
import { CODEC, type CodecName } from '../../src/protocol/compression/compression.ts';
import { besideBareServer, type Server } from '../harness/bare-server.ts';
import type { Broker } from '../harness/broker.ts';
import { kts } from '../harness/contest.ts';
import { measureCopyLoop } from '../harness/copy-loop.ts';
import { fetchRepeatedly } from '../harness/fetching.ts';
import { checkRecordCount, range } from '../harness/offsets.ts';
import { type BatchShape, jsonLine, produceFrame, produceTimes, withProducers } from '../harness/producing.ts';
import { GIGABYTE, loadIntoPageCache, MEGABYTE, mainThreadCpuSeconds, run } from '../harness/programs.ts';
import { COST, leadOf, type Row } from '../harness/rows.ts';
import type { Readings, Session, SharedLoad } from '../harness/session.ts';
import { WireConnection } from '../harness/wire.ts';
import { filled, OF_1_KB } from './fetch.ts';
import { onNewTopic } from './produce.ts';

/** One connection and one partition each, so that a broker can work on several batches at once. */
const PRODUCERS = 4;
const FETCH_PASSES = 4;
const JSON_BYTES = 256;
const JSON_BATCH = { records: 240, recordBytes: JSON_BYTES, lineAt: jsonLine };

type Connect = (broker: Broker) => Promise<WireConnection>;
const plaintext: Connect = (broker) => WireConnection.connect(broker.port);
const tls: Connect = (broker) => WireConnection.connectTls(broker.portOf('SSL'));

/** How clients reach the broker. `key` goes into the keys of the rows, and `what` into their titles. */
export interface Route {
  readonly key: string;
  readonly what: string;
  readonly connect: Connect;
}

export const PLAINTEXT: Route = { key: '', what: '', connect: plaintext };
export const TLS: Route = { key: 'tls-', what: ' over TLS', connect: tls };

const RATE = { better: 'more', ratio: 'times' } as const;

/** The factors by which kts must lead, for the loads that have a target. */
const LEADS: Readonly<Record<string, number>> = { 'gb-produce': 3.3, 'gb-perf': 2, 'gb-fetch': 2 };

function rowsOf(key: string, what: string): Row[] {
  const lead = LEADS[key];
  return [
    { ...(lead === undefined ? COST : leadOf(lead)), key: `${key}-cpu`, title: `${what}, broker CPU seconds per GB` },
    { ...COST, key: `${key}-loop`, title: '  event-loop CPU seconds per GB' },
    { ...RATE, key: `${key}-ceiling`, title: '  MB/s that would saturate the event loop' },
    { ...RATE, key: `${key}-rate`, title: '  measured MB/s', ...(lead === undefined ? {} : { must: { ratio: 1 } }) },
  ];
}

/** Runs `transfer`, which returns its bytes, and returns the readings for `rowsOf`. */
async function costOf(
  broker: Server & { readonly name?: string },
  key: string,
  transfer: () => Promise<number>,
): Promise<Readings> {
  const cpuBefore = broker.cpuSeconds();
  const loopBefore = mainThreadCpuSeconds(broker.pid);
  const startedMs = performance.now();
  const bytes = await transfer();
  const seconds = (performance.now() - startedMs) / 1000;
  const loopSeconds = mainThreadCpuSeconds(broker.pid) - loopBefore;
  const total = {
    [`${key}-cpu`]: (broker.cpuSeconds() - cpuBefore) / (bytes / GIGABYTE),
    [`${key}-rate`]: bytes / MEGABYTE / seconds,
  };
  // The main thread of a JVM is idle.
  if (broker.name === 'kafka') return total;
  return {
    ...total,
    [`${key}-loop`]: loopSeconds / (bytes / GIGABYTE),
    [`${key}-ceiling`]: bytes / MEGABYTE / loopSeconds,
  };
}

interface Produce {
  readonly key: string;
  readonly what: string;
  readonly connect: Connect;
  readonly shape: Omit<BatchShape, 'topic'>;
  readonly megabytes: number;
}

/** Returns the readings, and the number of records that were sent. */
async function sendBatches(
  server: Server,
  session: Session,
  { key, shape, megabytes }: Produce,
  { topic, connect }: { readonly topic: string; readonly connect: () => Promise<WireConnection> },
): Promise<[Readings, number]> {
  const batchBytes = shape.records * shape.recordBytes;
  const count = Math.ceil((session.count(megabytes) * MEGABYTE) / batchBytes / PRODUCERS);
  const frames = range(PRODUCERS).map((partition) => produceFrame({ ...shape, topic, partition }));
  return withProducers(frames, connect, async (producers) => {
    const readings = await costOf(server, key, async () => {
      await Promise.all(producers.map((one) => produceTimes(one.connection, one.frame, { count, inFlight: 5 })));
      return PRODUCERS * count * batchBytes;
    });
    return [readings, PRODUCERS * (count + 1) * shape.records];
  });
}

function produce(load: Produce): SharedLoad {
  return {
    rows: rowsOf(load.key, load.what),
    run: (broker, session) =>
      onNewTopic(broker, session, { partitions: PRODUCERS }, async (topic) => {
        const [readings, records] = await sendBatches(broker, session, load, {
          topic,
          connect: () => load.connect(broker),
        });
        await checkRecordCount(broker.port, [{ topic, partitions: range(PRODUCERS) }], records);
        return readings;
      }),
  };
}

/** A real producer, which is idempotent and puts batches for several partitions into a request. */
export const perfTestCost: SharedLoad = {
  rows: rowsOf('gb-perf', 'kts producer-perf-test, 1 KB, 64 KB, linger 5'),
  run: (broker, session) =>
    onNewTopic(broker, session, { partitions: PRODUCERS }, async (topic) => {
      const records = session.count(1_000_000);
      const [command, ...words] = kts('producer-perf-test', topic, '-b', broker.bootstrap, '-n', `${records}`);
      const settings = ['--record-size', '1024', '--command-property', 'batch.size=65536', 'linger.ms=5'];
      const readings = await costOf(broker, 'gb-perf', async () => {
        await run(command as string, [...words, ...settings]);
        return records * 1024;
      });
      await checkRecordCount(broker.port, [{ topic, partitions: range(PRODUCERS) }], records);
      return readings;
    }),
};

export function fetchCost({ connect, ...route }: Route): SharedLoad {
  const key = `gb-${route.key}fetch`;
  return {
    rows: rowsOf(key, `warm fetch${route.what}`),
    run: async (broker, session) => {
      const { topic } = OF_1_KB;
      const records = await filled(broker, session, OF_1_KB);
      loadIntoPageCache(broker.segments(topic));
      const connection = await connect(broker);
      try {
        return await costOf(broker, key, () => fetchRepeatedly(connection, { topic, records, passes: FETCH_PASSES }));
      } finally {
        connection.close();
      }
    },
  };
}

const plainFetch = fetchCost(PLAINTEXT);

/** The C loops send the broker's own segment, directly after the broker has. They need a C compiler. */
export const fetchBesideCopyLoop: SharedLoad = {
  rows: [
    ...plainFetch.rows,
    { ...COST, key: 'copy-loop', title: '  a C read-and-write loop, CPU seconds per GB' },
    { ...RATE, key: 'copy-loop-rate', title: '    MB/s' },
    { ...COST, key: 'sendfile-loop', title: '  a C sendfile loop, CPU seconds per GB' },
    { ...RATE, key: 'sendfile-loop-rate', title: '    MB/s' },
    {
      ...COST,
      key: 'sendfile-loop-multiple',
      title: "  broker CPU as a multiple of that loop's",
      must: { value: 1.5 },
    },
  ],
  run: async (broker, session) => {
    const readings = await plainFetch.run(broker, session);
    const segment = broker.segments(OF_1_KB.topic)[0] as string;
    const { directory } = session.settings;
    const copying = await measureCopyLoop(directory, segment, FETCH_PASSES, 'copy');
    const sending = await measureCopyLoop(directory, segment, FETCH_PASSES, 'sendfile');
    const multiple = (readings['gb-fetch-cpu'] as number) / sending.cpu;
    return {
      ...readings,
      'copy-loop': copying.cpu,
      'copy-loop-rate': copying.rate,
      'sendfile-loop': sending.cpu,
      'sendfile-loop-rate': sending.rate,
      'sendfile-loop-multiple': multiple,
    };
  },
};

function uncompressed({ key, what, connect }: Route): Produce {
  const megabytes = connect === tls ? 512 : 1024;
  return { key: `gb-${key}produce`, what: `produce${what}`, connect, shape: OF_1_KB.shape, megabytes };
}

export function produceCost(route: Route): SharedLoad {
  return produce(uncompressed(route));
}

export const produceBesideBareServer = besideBareServer(
  produceCost(PLAINTEXT),
  'gb-produce-bare',
  async (server, session) => {
    const connect = () => WireConnection.connect(server.port);
    const [readings] = await sendBatches(server, session, uncompressed(PLAINTEXT), { topic: 'bare', connect });
    return readings['gb-produce-cpu'] as number;
  },
);

export function compressedProduceCost(codec: CodecName): SharedLoad {
  return produce({
    key: `gb-${codec}`,
    what: `produce ${codec} batches of JSON`,
    connect: plaintext,
    shape: { ...JSON_BATCH, compression: CODEC[codec] },
    megabytes: 512,
  });
}
