/**
 * Measures the worker beside a plain loop and kafkajs, on three partitions with 1,000 keys in random order. Each
 * measurement runs in its own process, and the programs alternate.
 * Run: node bench/worker.ts [--runs N]
 */
import { execFileSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { connect } from '../src/entry/client.ts';
import type * as KafkajsApi from '../src/entry/kafkajs.ts';
import { Broker, KTS_BIN } from './harness/broker.ts';
import { median } from './harness/rows.ts';

const TOPIC = 'orders';
const PARTITIONS = 3;
const KEYS = 1_000;
const RECORDS = 2_000_000;
const CONCURRENCY = 200;
/** About the size of kafkajs's batches, which hold the 1 MiB of a fetch. */
const BATCH_SIZE = 8_000;
/** A measurement ends after this time, or after all records. */
const LIMIT_MS = 10_000;

/** It is called with a record, or with the size of a batch. */
type Handler = (input?: unknown) => Promise<void>;
type Program = (bootstrapServers: string, handler: Handler) => Promise<unknown>;

const groupId = `readers-${process.pid}`;

const withWorker =
  (concurrency: number): Program =>
  (bootstrapServers, handler) =>
    connect({ bootstrapServers }).worker({ groupId, topics: [TOPIC], offsetReset: 'earliest', concurrency, handler })
      .done;

const withKafkajs =
  (name: string, options: object, isBatch = false): Program =>
  async (bootstrap, eachMessage) => {
    const { Kafka } = (await import(name)) as typeof KafkajsApi;
    const consumer = new Kafka({ brokers: [bootstrap], logLevel: 0 }).consumer({ groupId });
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    if (isBatch) await consumer.run({ eachBatch: ({ batch }) => eachMessage(batch.messages.length), ...options });
    else await consumer.run({ eachMessage, ...options });
  };

const PROGRAMS: Readonly<Record<string, Program>> = {
  worker: withWorker(CONCURRENCY),
  serial: withWorker(1),
  loop: async (bootstrapServers, handler) => {
    const consumer = connect({ bootstrapServers }).consumer({ groupId, offsetReset: 'earliest' });
    consumer.subscribe([TOPIC]);
    for await (const _ of consumer) await handler();
  },
  api: withKafkajs('../src/entry/kafkajs.ts', { worker: { concurrency: CONCURRENCY } }),
  kafkajs: withKafkajs('kafkajs', { partitionsConsumedConcurrently: CONCURRENCY }),
  batch: (bootstrapServers, handler) =>
    connect({ bootstrapServers }).worker({
      ...{ groupId, topics: [TOPIC], concurrency: PARTITIONS },
      ...{ batchSize: BATCH_SIZE, maxBufferedRecords: 2 * PARTITIONS * BATCH_SIZE },
      offsetReset: 'earliest',
      batchHandler: (records) => handler(records.length),
    }).done,
  'kafkajs-batch': withKafkajs('kafkajs', { partitionsConsumedConcurrently: PARTITIONS }, true),
};

/** Prints the records per second from the first call of the handler on. */
async function child([name = '', bootstrap = '', wait]: readonly string[]): Promise<void> {
  const waitMs = Number(wait);
  let [startedMs, finished] = [0, 0];
  const report = (): void => {
    process.stdout.write(String((1_000 * finished) / (performance.now() - startedMs)));
    process.exit();
  };
  await PROGRAMS[name]?.(bootstrap, async (input) => {
    if (startedMs === 0) {
      startedMs = performance.now();
      setTimeout(report, LIMIT_MS);
    }
    if (waitMs > 0) await sleep(waitMs);
    finished += typeof input === 'number' ? input : 1;
    if (finished >= RECORDS) report();
  });
}

async function fill(broker: Broker): Promise<void> {
  await broker.createTopic(TOPIC, PARTITIONS);
  await using client = connect({ bootstrapServers: broker.bootstrap });
  const producer = client.producer();
  const record = () => ({ key: `customer-${randomInt(KEYS)}`, value: 'x'.repeat(100) });
  for (let sent = 0; sent < RECORDS; sent += 10_000)
    await producer.sendAll(TOPIC, Array.from({ length: 10_000 }, record));
}

function measure(broker: Broker, waitMs: number, runs: number): Record<string, number> {
  const rates = Object.keys(PROGRAMS).map((name) => ({ name, all: [] as number[] }));
  for (let run = 0; run < runs; run++) {
    for (const { name, all } of run % 2 === 0 ? rates : rates.toReversed()) {
      const args = ['--no-warnings', import.meta.filename, '--child', name, broker.bootstrap, String(waitMs)];
      all.push(Number(execFileSync(process.execPath, args, { encoding: 'utf8', timeout: 6 * LIMIT_MS })));
    }
  }
  return Object.fromEntries(rates.map(({ name, all }) => [name, Math.round(median(all))]));
}

async function main(): Promise<void> {
  const { values } = parseArgs({ options: { runs: { type: 'string', default: '5' } } });
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-bench-worker-'));
  const broker = await Broker.make({ name: 'kts', jars: '', bin: KTS_BIN, nodeOptions: [] }, directory);
  try {
    await broker.start();
    await fill(broker);
    const runs = Number(values.runs);
    const figures = { 'worker-empty': measure(broker, 0, runs), 'worker-waiting': measure(broker, 20, runs) };
    console.table(figures);
  } finally {
    await broker.stop();
    fs.rmSync(directory, { recursive: true, force: true });
  }
}

if (process.argv[2] === '--child') await child(process.argv.slice(3));
else await main();
