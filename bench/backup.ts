/**
 * Measures `kts backup` and `kts restore`. The `compacted` load also runs `kts mirror`, and shows whether memory grows with
 * the number of keys. `--bin` measures the commands of another build against this build's brokers.
 * Run: node bench/backup.ts [--only plain,zstd,transactions,compacted] [--megabytes N] [--keys N] [--bin FILE]
 */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { connect } from '../src/entry/client.ts';
import { CODEC } from '../src/protocol/compression/compression.ts';
import { type Broker, KTS_BIN, withKtsBroker } from './harness/broker.ts';
import { range, recordCount } from './harness/offsets.ts';
import { fill, jsonLine, lineOf } from './harness/producing.ts';
import { killPrograms, run, settleDisk, sleep } from './harness/programs.ts';
import type { Figures } from './harness/results.ts';

const TOPIC = 'load';
const PARTITIONS = range(8);
const RECORD_BYTES = 1_024;
const TRANSACTION_RECORDS = 120;
const KEYS_PER_SEND = 10_000;
/** One key in this many is deleted. */
const DELETION_STRIDE = 100;
const TIMEOUT_MS = 1_800_000;
const REPORT_USAGE = path.join(import.meta.dirname, 'harness/report-usage.cjs');

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    megabytes: { type: 'string', default: '1024' },
    keys: { type: 'string', default: '10000000' },
    bin: { type: 'string', default: KTS_BIN },
  },
});
const [records, keys] = [Number(values.megabytes) * 1_024, Number(values.keys)];
const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-bench-'));
const backups = path.join(directory, 'backups');

/** Returns the seconds, the CPU seconds and the peak memory in MB of a command, which must exit with 0. */
async function measure(broker: Broker, ...args: string[]): Promise<Figures[string]> {
  settleDisk();
  const command = ['--require', REPORT_USAGE, values.bin, ...args, '-b', broker.bootstrap];
  const { stdout, wallMs } = await run(process.execPath, command, { timeoutMs: TIMEOUT_MS });
  return { seconds: Math.round(wallMs) / 1_000, ...JSON.parse(stdout.slice(stdout.lastIndexOf('{'))) };
}

const backUp = (source: Broker) => measure(source, 'backup', 'create', backups);

function restore(partitions: readonly number[], minRecords: number): Promise<Figures[string]> {
  return withKtsBroker(directory, async (target) => {
    const figures = await measure(target, 'restore', backups);
    const restored = await recordCount(target.port, [{ topic: TOPIC, partitions }]);
    if (restored < minRecords) throw new Error(`the target has ${restored} of ${minRecords} records`);
    return figures;
  });
}

/** Runs the mirror until the target has `minRecords`, and cuts over. The time includes the cutover's quiet period. */
async function mirror(source: Broker, target: Broker, minRecords: number): Promise<Figures[string]> {
  const to = ['--to-bootstrap-server', target.bootstrap];
  const cutOver = async () => {
    while ((await recordCount(target.port, [{ topic: TOPIC, partitions: [0] }])) < minRecords) await sleep(200);
    await run(process.execPath, [values.bin, 'mirror', 'cutover', ...to]);
  };
  const [figures] = await Promise.all([measure(source, 'mirror', 'run', TOPIC, '--resume', ...to), cutOver()]);
  return figures;
}

async function writeBatches(source: Broker, batchRecords: number, compression: number): Promise<void> {
  const shape = { topic: TOPIC, records: batchRecords, recordBytes: RECORD_BYTES, compression, lineAt: jsonLine };
  for (const partition of PARTITIONS) await fill(source.port, { ...shape, partition }, records / PARTITIONS.length);
}

async function writeTransactions(source: Broker): Promise<void> {
  await using client = connect({ bootstrapServers: source.bootstrap });
  const producer = client.producer({ transactionalId: 'bench' });
  const batch = range(TRANSACTION_RECORDS).map((index) => ({
    ...{ topic: TOPIC, partition: index % PARTITIONS.length },
    value: jsonLine(RECORD_BYTES, index),
  }));
  for (let sent = 0; sent < records; sent += batch.length)
    await producer.transaction((transaction) => Promise.all(batch.map((record) => transaction.send(record))));
}

async function measureLog(source: Broker, write: () => Promise<void>): Promise<Figures> {
  await source.createTopic(TOPIC, PARTITIONS.length);
  await write();
  return { full: await backUp(source), restore: await restore(PARTITIONS, records) };
}

/** All keys are in one partition, which is the worst case for memory. */
async function measureCompacted(source: Broker, target: Broker): Promise<Figures> {
  await using client = connect({ bootstrapServers: source.bootstrap });
  const [producer, consumer] = [client.producer(), client.consumer()];
  const write = async (stride: number, value: string | null) => {
    for (let first = 0; first < keys; first += KEYS_PER_SEND) {
      const indexes = range(Math.min(KEYS_PER_SEND, keys - first)).filter((index) => index % stride === 0);
      const batch = indexes.map((index) => ({ key: `customer-${first + index}`, value }));
      await producer.sendAll(TOPIC, batch);
    }
  };
  await source.createTopic(TOPIC);
  await source.configure('topic', TOPIC, { 'cleanup.policy': 'compact', 'delete.retention.ms': '1000' });
  await write(1, lineOf(50, 0));
  const figures = { full: await backUp(source), mirror: await mirror(source, target, keys) };
  await write(DELETION_STRIDE, null);
  await source.configure('topic', TOPIC, { 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' });
  consumer.assign([{ topic: TOPIC, partition: 0 }]);
  // The cleaner runs only while new segments appear.
  for (let hasTombstones = true; hasTombstones; await sleep(1_000)) {
    await producer.send({ topic: TOPIC, key: 'tick', value: 'tick' });
    consumer.seek(TOPIC, 0, keys);
    hasTombstones = !(await consumer.poll(5_000))[0]?.value;
  }
  const deleted = Math.ceil(keys / DELETION_STRIDE);
  const repair = await mirror(source, target, keys + deleted);
  return { ...figures, repair, increment: await backUp(source), restore: await restore([0], keys - deleted) };
}

const LOADS: Readonly<Record<string, (source: Broker) => Promise<Figures>>> = {
  plain: (source) => measureLog(source, () => writeBatches(source, 15, CODEC.none)),
  zstd: (source) => measureLog(source, () => writeBatches(source, 200, CODEC.zstd)),
  transactions: (source) => measureLog(source, () => writeTransactions(source)),
  compacted: (source) => withKtsBroker(directory, (target) => measureCompacted(source, target)),
};

try {
  for (const name of values.only?.split(',') ?? Object.keys(LOADS)) {
    const load = LOADS[name];
    if (load === undefined) throw new Error(`there is no load '${name}'`);
    const steps = Object.entries(await withKtsBroker(directory, load));
    const figures = Object.fromEntries(steps.map(([step, row]) => [`${name} ${step}`, row]));
    console.table(figures);
    fs.rmSync(backups, { recursive: true });
  }
} finally {
  killPrograms();
  fs.rmSync(directory, { recursive: true, force: true });
}
