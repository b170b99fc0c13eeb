/**
 * Measures how much a heavy neighbour delays a quiet client, which sends single-record requests with acks=all to its
 * own topic on the same broker.
 */
import fs from 'node:fs';
import { beside, rowsOf, WINDOW_MS, warmUp } from '../harness/beside.ts';
import type { Broker } from '../harness/broker.ts';
import { checkRecordCount, listOffsets, range, sum } from '../harness/offsets.ts';
import { jsonLine, produceFirst, produceFrame } from '../harness/producing.ts';
import { compileC, MEGABYTE, run } from '../harness/programs.ts';
import { COST } from '../harness/rows.ts';
import type { Session, SharedLoad } from '../harness/session.ts';
import { WireConnection } from '../harness/wire.ts';

const PARTITIONS = 2000;
const ZSTD_RECORDS = 500_000;
const ZSTD_RECORD_BYTES = 256;
/** The delay in slow-disk.c. */
const SLOW_WRITE_MS = 300;

export const noNeighbour: SharedLoad = {
  rows: rowsOf('beside-none', 'nobody'),
  run: (broker, session) => beside(broker, session, { key: 'beside-none' }, async () => {}),
};

const slowDisk: SharedLoad = {
  rows: rowsOf('beside-slow-disk', 'writes that take 300 ms'),
  run: async (broker, session) => {
    const topic = 'slow-disk';
    await warmUp(broker, session);
    await session.once(broker, topic, () => broker.createTopic(topic));
    const connection = await WireConnection.connect(broker.port);
    const frame = produceFrame({ topic, records: 16, recordBytes: 1024 });
    const write = async (forMs: number) => {
      const untilMs = performance.now() + forMs;
      while (performance.now() < untilMs) {
        const sentMs = performance.now();
        await produceFirst(connection, frame);
        if (performance.now() - sentMs < SLOW_WRITE_MS) throw new Error('slow-disk.c did not delay a write');
      }
    };
    try {
      // Measure the steady state. The write by which kts detects a slow disk delays all clients once.
      await write(500);
      return await beside(broker, session, { key: 'beside-slow-disk', perSecond: 200 }, () => write(WINDOW_MS));
    } finally {
      connection.close();
    }
  },
};

/** Needs a C compiler and its own brokers, into which slow-disk.c is preloaded. */
export async function slowDiskNeighbour(session: Session): Promise<void> {
  const library = await compileC('slow-disk', session.settings.directory, ['-shared', '-fPIC', '-ldl']);
  const brokers: Broker[] = [];
  try {
    await session.eachEngine('slow disk', async (engine) => {
      const broker = await session.makeBroker(engine);
      await broker.start({ LD_PRELOAD: library }, session.settings.timeoutMs);
      brokers.push(broker);
    });
    await session.measure('beside a slow disk', slowDisk, brokers);
  } finally {
    for (const broker of brokers) await broker.stop();
  }
}

export const partitionsNeighbour: SharedLoad = {
  rows: [
    ...rowsOf('beside-create', 'creating 2,000 partitions'),
    { ...COST, key: 'beside-create-time', title: '  time until all are served, s' },
    ...rowsOf('beside-delete', 'deleting them'),
    { ...COST, key: 'beside-delete-time', title: '  time until their files are gone, s' },
  ],
  run: async (broker, session) => {
    const topic = session.topicName();
    const partitions = range(session.count(PARTITIONS));
    const create = async () => {
      await broker.createTopic(topic, partitions.length);
      // Metadata lists the leaders before the broker has created the logs.
      await listOffsets(broker.port, [{ topic, partitions }]);
    };
    return {
      ...(await beside(broker, session, { key: 'beside-create' }, create)),
      ...(await beside(broker, session, { key: 'beside-delete' }, () => broker.deleteTopic(topic))),
    };
  },
};

export const zstdNeighbour: SharedLoad = {
  rows: [
    ...rowsOf('beside-zstd', 'kcat -P -z zstd'),
    { key: 'beside-zstd-rate', title: "  kcat's uncompressed MB/s", better: 'more', ratio: 'times' },
  ],
  run: async (broker, session) => {
    const lines = session.count(ZSTD_RECORDS);
    const inputFile = session.inputFile(lines, (index) => jsonLine(ZSTD_RECORD_BYTES, index));
    const topic = session.topicName();
    await broker.createTopic(topic);
    try {
      let records = 0;
      const readings = await beside(broker, session, { key: 'beside-zstd' }, async () => {
        const untilMs = performance.now() + WINDOW_MS;
        const args = ['-P', '-b', broker.bootstrap, '-t', topic, '-z', 'zstd'];
        for (; performance.now() < untilMs; records += lines) await run('kcat', args, { inputFile });
      });
      await checkRecordCount(broker.port, [{ topic, partitions: [0] }], records);
      const bytes = records * ZSTD_RECORD_BYTES;
      // librdkafka silently sends uncompressed batches if it believes that the broker does not support the codec.
      const storedBytes = sum(broker.segments(topic).map((segment) => fs.statSync(segment).size));
      if (storedBytes > bytes / 2) throw new Error('kcat did not compress its batches');
      return { ...readings, 'beside-zstd-rate': bytes / MEGABYTE / (readings['beside-zstd-time'] as number) };
    } finally {
      await broker.deleteTopic(topic);
    }
  },
};
