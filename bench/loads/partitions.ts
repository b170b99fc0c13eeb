/**
 * Measures how a node with many partitions stops, starts and recovers. A tenth of the partitions are active: an
 * idempotent producer writes to them before each stop and before the kill. Each engine makes one pass.
 */
import fs from 'node:fs';
import path from 'node:path';
import { buildBatch } from '../../src/protocol/batch/batch-builder.ts';
import { CLEAN_SHUTDOWN_FILE } from '../../src/storage/file-names.ts';
import type { Broker } from '../harness/broker.ts';
import { checkRecordCount, listOffsets, range, type TopicPartitions } from '../harness/offsets.ts';
import { batchesFrame, checkProduced, lineOf } from '../harness/producing.ts';
import { settleDisk, sleep, within } from '../harness/programs.ts';
import type { Row } from '../harness/rows.ts';
import type { Session } from '../harness/session.ts';
import { WireConnection } from '../harness/wire.ts';

export const DEFAULT_PARTITIONS = 20_000;
const PARTITIONS_PER_TOPIC = 100;
const TOPICS_PER_REQUEST = 20;
const ACTIVE_EVERY = 10;
const RECORDS_PER_WRITE = 160;
const IDLE_MS = 3000;
/** The open files and memory mappings that a JVM needs besides those of the partitions. */
const JVM_RESERVE = 1000;

function rowsOf(partitions: number): Row[] {
  const row = (key: string, title: string, targetSeconds?: number): Row => ({
    key: `partitions-${partitions}-${key}`,
    title,
    better: 'less',
    ratio: 'times',
    digits: 2,
    ...(targetSeconds !== undefined && partitions === DEFAULT_PARTITIONS ? { must: { value: targetSeconds } } : {}),
  });
  return [
    row('create', `${partitions.toLocaleString('en')} partitions: create until all are served, s`),
    row('first-stop', '  first clean stop after creating them, s', 4.5),
    row('start', '  clean start to first Metadata response, s', 1.55),
    row('start-served', '    until the active partitions are served, s'),
    { ...row('memory', '  resident memory after that start, MB'), digits: 0 },
    row('recover', '  kill -9 to next Metadata response, s', 4.45),
    row('recover-served', '    until the active partitions are served, s'),
    row('stop', '  clean stop, s', 4.5),
  ];
}

/** Kafka keeps each partition's segment open and maps its two indexes, and crashes when it reaches either limit. */
function checkKafkaLimits(partitions: number): void {
  const openFiles = Number(/^Max open files\s+\S+\s+(\d+)/m.exec(fs.readFileSync('/proc/self/limits', 'latin1'))?.[1]);
  const mappings = Number(fs.readFileSync('/proc/sys/vm/max_map_count', 'latin1'));
  const fitting = Math.min(openFiles - JVM_RESERVE, Math.floor((mappings - JVM_RESERVE) / 2));
  if (partitions <= fitting) return;
  throw new Error(
    `left out, because ulimit -n (${openFiles}) and vm.max_map_count (${mappings}) allow Kafka only ${fitting} ` +
      'partitions; raise them or lower --partitions',
  );
}

function planTopics(partitions: number): TopicPartitions[] {
  return range(Math.ceil(partitions / PARTITIONS_PER_TOPIC)).map((index) => ({
    topic: `many-${index}`,
    partitions: range(Math.min(PARTITIONS_PER_TOPIC, partitions - index * PARTITIONS_PER_TOPIC)),
  }));
}

async function create(broker: Broker, topics: readonly TopicPartitions[]): Promise<void> {
  for (let at = 0; at < topics.length; at += TOPICS_PER_REQUEST) {
    const chunk = topics.slice(at, at + TOPICS_PER_REQUEST);
    await broker.createTopics(chunk.map(({ topic, partitions }) => ({ name: topic, partitions: partitions.length })));
    await listOffsets(broker.port, chunk);
  }
}

/** Writes one batch to each partition as a new producer, and returns the number of records. */
async function write(broker: Broker, topics: readonly TopicPartitions[], producerId: number): Promise<number> {
  const timestamp = Date.now();
  const records = buildBatch(
    range(RECORDS_PER_WRITE).map((index) => ({ value: Buffer.from(lineOf(100, index)), timestamp })),
    { producerId, producerEpoch: 0, baseSequence: 0 },
  );
  const connection = await WireConnection.connect(broker.port);
  try {
    let written = 0;
    for (const { topic, partitions } of topics) {
      const batches = partitions.map((index) => ({ index, records }));
      await connection.exchange(batchesFrame(topic, batches), checkProduced);
      written += batches.length * RECORDS_PER_WRITE;
    }
    return written;
  } finally {
    connection.close();
  }
}

async function measure(session: Session, broker: Broker): Promise<void> {
  const { partitions } = session.settings;
  const timeoutMs = session.settings.timeoutMs * Math.max(1, partitions / 10_000);
  const topics = planTopics(partitions);
  const active = topics.map((one) => ({ ...one, partitions: one.partitions.filter((i) => i % ACTIVE_EVERY === 0) }));
  let records = 0;
  let producerId = 0;

  const record = (key: string, value: number) => {
    session.say(`partitions: ${broker.name}, ${key} ${value.toFixed(2)}`);
    session.record(broker.name, { [`partitions-${session.settings.partitions}-${key}`]: value });
  };
  const timed = async (what: string, step: () => Promise<unknown>) => {
    const startedMs = performance.now();
    await within(timeoutMs, what, step());
    return (performance.now() - startedMs) / 1000;
  };
  const writeActive = async () => {
    settleDisk();
    records += await within(timeoutMs, 'writing', write(broker, active, producerId++));
  };
  const stop = async (key: string) => {
    await writeActive();
    const seconds = await timed('the stop', () => broker.stop(2 * timeoutMs));
    if (!fs.existsSync(path.join(broker.data, CLEAN_SHUTDOWN_FILE))) {
      throw new Error(`the stop was not clean: ${broker.lastLines()}`);
    }
    record(key, seconds);
  };
  // A start counts only if no record is missing afterwards.
  const start = async (key: string) => {
    const seconds = await timed('the start', async () => {
      await broker.kill();
      await broker.start({}, timeoutMs);
    });
    const serving = await timed('opening the partitions', () => checkRecordCount(broker.port, active, records));
    record(key, seconds);
    record(`${key}-served`, seconds + serving);
  };

  await broker.start({}, timeoutMs);
  record('create', await timed('creating the partitions', () => create(broker, topics)));
  await stop('first-stop');
  await start('start');
  await sleep(IDLE_MS);
  record('memory', broker.residentMegabytes());
  await writeActive();
  await start('recover');
  await sleep(IDLE_MS);
  await stop('stop');
}

export async function manyPartitions(session: Session): Promise<void> {
  await session.eachEngine('partitions', async (engine) => {
    if (engine.name === 'kafka') checkKafkaLimits(session.settings.partitions);
    // The files stay until the session ends. After this many deletions, ext4 would create the next engine's files
    // several times more slowly.
    const broker = await session.makeBroker(engine);
    try {
      await measure(session, broker);
    } finally {
      await broker.kill();
    }
  });
  session.report(rowsOf(session.settings.partitions));
}
