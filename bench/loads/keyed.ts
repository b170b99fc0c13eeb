/**
 * Measures idempotent producers whose records have keys. Keys spread the records over all partitions, so each
 * request carries many small batches instead of one large batch.
 */
import { partitionForKey } from '../../src/client/producer/partitioner.ts';
import { BASE_SEQUENCE_AT, recordCountAt, sealCrc, setInt32At } from '../../src/protocol/batch/batch.ts';
import { buildBatch, type RecordInput } from '../../src/protocol/batch/batch-builder.ts';
import { useNativeCrc } from '../../src/protocol/batch/crc32c.ts';
import { CODEC } from '../../src/protocol/compression/compression.ts';
import { beside, rowsOf, WINDOW_MS } from '../harness/beside.ts';
import type { Broker } from '../harness/broker.ts';
import { checkRecordCount, listOffsets, range } from '../harness/offsets.ts';
import { batchesFrame, checkProduced, jsonLine, type PartitionBatch } from '../harness/producing.ts';
import { run } from '../harness/programs.ts';
import { COST, percentile } from '../harness/rows.ts';
import type { SharedLoad } from '../harness/session.ts';
import { WireConnection } from '../harness/wire.ts';

const PRODUCERS = 50;
const PARTITIONS = 100;
const RECORDS_PER_BATCH = 4;
const RECORDS_PER_REQUEST = PARTITIONS * RECORDS_PER_BATCH;
const RECORD_BYTES = 256;
const REQUESTS_PER_PRODUCER = 40;

/** Returns the batches of one request, with each key in the partition that Java's producer would choose. */
function keyedBatches(producerId: number, partitions: number, compression: number): PartitionBatch[] {
  const timestamp = Date.now();
  const records = range(partitions * RECORDS_PER_BATCH).map((index) => {
    const id = producerId * partitions * RECORDS_PER_BATCH + index;
    return { key: Buffer.from(`customer-${id}`), value: Buffer.from(jsonLine(RECORD_BYTES, id)), timestamp };
  });
  const byPartition: RecordInput[][] = range(partitions).map(() => []);
  for (const record of records)
    byPartition[partitionForKey(record.key, 0, record.key.length, partitions)]?.push(record);
  const producer = { producerId, producerEpoch: 0, baseSequence: 0, compression };
  return byPartition.flatMap((batch, index) =>
    batch.length === 0 ? [] : [{ index, records: buildBatch(batch, producer) }],
  );
}

interface Producer {
  readonly connection: WireConnection;
  readonly batches: readonly PartitionBatch[];
}

function connectProducers(broker: Broker, count: number, partitions: number, compression: number = CODEC.none) {
  const connect = async (id: number): Promise<Producer> => ({
    batches: keyedBatches(id, partitions, compression),
    connection: await WireConnection.connect(broker.port),
  });
  return Promise.all(range(count).map(connect));
}

/** Sends the producer's request number `index`, and returns its latency in milliseconds. */
async function send({ connection, batches }: Producer, topic: string, index: number): Promise<number> {
  for (const { records } of batches) {
    setInt32At(records, BASE_SEQUENCE_AT, index * recordCountAt(records, 0));
    sealCrc(records, 0);
  }
  const frame = batchesFrame(topic, batches);
  const sentMs = performance.now();
  await connection.exchange(frame, checkProduced);
  return performance.now() - sentMs;
}

export const keyedProducers: SharedLoad = {
  rows: [
    {
      key: 'keyed',
      title: '50 producers with keys, 100 partitions, records/s',
      better: 'more',
      ratio: 'times',
      must: { ratio: 1 },
    },
    { key: 'keyed-p99', title: '  p99 of a request, ms', better: 'less', ratio: 'share', digits: 1 },
    { key: 'keyed-cpu', title: '  broker CPU seconds', ...COST },
  ],
  run: async (broker, session) => {
    useNativeCrc();
    const topic = session.topicName();
    const all = [{ topic, partitions: range(PARTITIONS) }];
    const requests = session.count(REQUESTS_PER_PRODUCER);
    await broker.createTopic(topic, PARTITIONS);
    await listOffsets(broker.port, all);
    const producers = await connectProducers(broker, PRODUCERS, PARTITIONS);
    try {
      // The first append to a partition creates files, so it is not timed.
      await Promise.all(producers.map((producer) => send(producer, topic, 0)));
      const latencies: number[] = [];
      const cpuBefore = broker.cpuSeconds();
      const startedMs = performance.now();
      await Promise.all(
        producers.map(async (producer) => {
          for (let index = 1; index <= requests; index++) latencies.push(await send(producer, topic, index));
        }),
      );
      const seconds = (performance.now() - startedMs) / 1000;
      const cpu = broker.cpuSeconds() - cpuBefore;
      await checkRecordCount(broker.port, all, PRODUCERS * (requests + 1) * RECORDS_PER_REQUEST);
      const records = PRODUCERS * requests * RECORDS_PER_REQUEST;
      return { keyed: records / seconds, 'keyed-p99': percentile(latencies, 0.99), 'keyed-cpu': cpu };
    } finally {
      for (const { connection } of producers) connection.close();
      await broker.deleteTopic(topic);
    }
  },
};

const WIDE_PRODUCERS = 2;
const WIDE_PARTITIONS = 2000;

/** Times a quiet client beside the first write to each partition of a wide topic, and then beside further writes. */
export function keyedNeighbour(codec: 'none' | 'lz4'): SharedLoad {
  const key = codec === 'none' ? 'beside-keyed' : `beside-keyed-${codec}`;
  return {
    rows: [
      ...rowsOf(`${key}-first`, 'first writes'),
      ...rowsOf(key, '2,000 keyed partitions'),
      { key: `${key}-rate`, title: '  their records/s', better: 'more', ratio: 'times' },
    ],
    run: async (broker, session) => {
      useNativeCrc();
      const topic = session.topicName();
      const partitions = session.count(WIDE_PARTITIONS);
      const all = [{ topic, partitions: range(partitions) }];
      await broker.createTopic(topic, partitions);
      await listOffsets(broker.port, all);
      const producers = await connectProducers(broker, WIDE_PRODUCERS, partitions, CODEC[codec]);
      let requests = 0;
      const sendFirst = (producer: Producer) => send(producer, topic, 0);
      const sendMore = async (producer: Producer) => {
        const untilMs = performance.now() + WINDOW_MS;
        for (let index = 1; performance.now() < untilMs; index++, requests++) await send(producer, topic, index);
      };
      try {
        const first = await beside(broker, session, { key: `${key}-first` }, () =>
          Promise.all(producers.map(sendFirst)),
        );
        const later = await beside(broker, session, { key }, () => Promise.all(producers.map(sendMore)));
        const perRequest = partitions * RECORDS_PER_BATCH;
        await checkRecordCount(broker.port, all, (requests + WIDE_PRODUCERS) * perRequest);
        return { ...first, ...later, [`${key}-rate`]: (requests * perRequest) / (later[`${key}-time`] as number) };
      } finally {
        for (const { connection } of producers) connection.close();
        await broker.deleteTopic(topic);
      }
    },
  };
}

const KCAT_RECORDS = 200_000;

/** librdkafka sends a request for each partition, so its keyed writes are many small requests instead of a wide one. */
export const keyedKcatNeighbour: SharedLoad = {
  rows: [
    ...rowsOf('beside-keyed-kcat', 'kcat -P with keys, 2,000 partitions'),
    { key: 'beside-keyed-kcat-rate', title: "  kcat's records/s", better: 'more', ratio: 'times' },
  ],
  run: async (broker, session) => {
    const lines = session.count(KCAT_RECORDS);
    const inputFile = session.inputFile(lines, (index) => `customer-${index}|${jsonLine(RECORD_BYTES, index)}`);
    const topic = session.topicName();
    const all = [{ topic, partitions: range(session.count(WIDE_PARTITIONS)) }];
    await broker.createTopic(topic, session.count(WIDE_PARTITIONS));
    await listOffsets(broker.port, all);
    const write = () => run('kcat', ['-P', '-b', broker.bootstrap, '-t', topic, '-K', '|'], { inputFile });
    try {
      // The first append to a partition creates files, so it is not timed.
      await write();
      let records = 0;
      const readings = await beside(broker, session, { key: 'beside-keyed-kcat' }, async () => {
        for (const untilMs = performance.now() + WINDOW_MS; performance.now() < untilMs; records += lines)
          await write();
      });
      await checkRecordCount(broker.port, all, lines + records);
      return { ...readings, 'beside-keyed-kcat-rate': records / (readings['beside-keyed-kcat-time'] as number) };
    } finally {
      await broker.deleteTopic(topic);
    }
  },
};
