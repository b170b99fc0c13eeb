/**
 * Compares the library with other JavaScript clients on one kts broker, in records per second, CPU time and peak memory. Each
 * measurement runs in its own process, and the clients alternate.
 * Run: node bench/library.ts [--quick] [--runs N] [--only NAME,...] [--libraries NAME,...] [--json FILE] [--record FILE]
 */
import { spawn } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { connect } from '../src/entry/client.ts';
import type * as KafkajsApi from '../src/entry/kafkajs.ts';
import { Broker, KTS_BIN } from './harness/broker.ts';
import { settleDisk } from './harness/programs.ts';
import { checkRecordable, recordFigures } from './harness/results.ts';
import { median } from './harness/rows.ts';
import { confluent, confluentCallbacks, fetchConfluent } from './library/confluent.ts';
import { counter, type Library, produceInCalls, type Work } from './library/work.ts';

const PARTITIONS = 3;
const MARK = 'RESULT ';

const kts: Library = {
  produce: async (work) => {
    await using client = connect({ bootstrapServers: work.bootstrap });
    const producer = client.producer();
    await produceInCalls(work, (count) =>
      producer.sendAll(
        work.topic,
        Array.from({ length: count }, () => ({ value: work.value })),
      ),
    );
  },
  consume: async (work) => {
    await using client = connect({ bootstrapServers: work.bootstrap });
    const consumer = client.consumer({ groupId: `readers-${process.pid}`, offsetReset: 'earliest' });
    consumer.subscribe([work.topic]);
    const { add } = counter(work);
    while (add((await consumer.poll(1_000)).length) < work.records);
  },
};

const ktsEach: Library = {
  produce: async (work) => {
    await using client = connect({ bootstrapServers: work.bootstrap });
    const producer = client.producer();
    await produceInCalls(work, (count) =>
      Promise.all(Array.from({ length: count }, () => producer.send({ topic: work.topic, value: work.value }))),
    );
  },
  consume: async (work) => {
    await using client = connect({ bootstrapServers: work.bootstrap });
    const consumer = client.consumer({ groupId: `readers-${process.pid}`, offsetReset: 'earliest' });
    consumer.subscribe([work.topic]);
    const { add } = counter(work);
    for await (const record of consumer) {
      void record;
      if (add(1) === work.records) break;
    }
  },
};

/** The same program for kafkajs and for kts/kafkajs. */
const throughKafkajsApi = (load: () => Promise<typeof KafkajsApi>): Library => ({
  produce: async (work) => {
    const { Kafka, Partitioners, logLevel } = await load();
    const kafka = new Kafka({ brokers: [work.bootstrap], logLevel: logLevel.NOTHING });
    const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    await producer.connect();
    await produceInCalls(work, (count) =>
      producer.send({ topic: work.topic, messages: Array.from({ length: count }, () => ({ value: work.value })) }),
    );
    await producer.disconnect();
  },
  consume: async (work) => {
    const { Kafka, logLevel } = await load();
    const kafka = new Kafka({ brokers: [work.bootstrap], logLevel: logLevel.NOTHING });
    const consumer = kafka.consumer({ groupId: `readers-${process.pid}` });
    await consumer.connect();
    await consumer.subscribe({ topic: work.topic, fromBeginning: true });
    const { add, all } = counter(work);
    await consumer.run({
      eachBatch: async ({ batch }) => {
        add(batch.messages.length);
      },
    });
    await all;
    await consumer.disconnect();
  },
});

/** The part of the @platformatic/kafka API that is used here. */
interface Platformatic {
  readonly Producer: new (
    options: object,
  ) => {
    send(options: object): Promise<unknown>;
    close(): Promise<void>;
  };
  readonly Consumer: new (
    options: object,
  ) => {
    consume(
      options: object,
    ): Promise<AsyncIterable<unknown> & { on(event: 'data', run: () => void): void; close(): Promise<void> }>;
    close(force?: boolean): Promise<void>;
  };
}

const platformatic: Library = {
  produce: async (work) => {
    const { Producer } = (await import('@platformatic/kafka')) as unknown as Platformatic;
    const producer = new Producer({ clientId: 'bench', bootstrapBrokers: [work.bootstrap] });
    await produceInCalls(work, (count) =>
      producer.send({
        acks: -1,
        messages: Array.from({ length: count }, () => ({ topic: work.topic, value: work.value })),
      }),
    );
    await producer.close();
  },
  consume: async (work) => {
    const { Consumer } = (await import('@platformatic/kafka')) as unknown as Platformatic;
    const consumer = new Consumer({
      groupId: `readers-${process.pid}`,
      clientId: 'bench',
      bootstrapBrokers: [work.bootstrap],
    });
    const stream = await consumer.consume({ autocommit: true, topics: [work.topic], mode: 'earliest' });
    const { add, all } = counter(work);
    stream.on('data', () => add(1));
    await all;
    await stream.close();
    await consumer.close(true);
  },
};

const LIBRARIES: Readonly<Record<string, Library>> = {
  kts,
  'kts, one by one': ktsEach,
  'kts/kafkajs': throughKafkajsApi(() => import('../src/entry/kafkajs.ts')),
  kafkajs: throughKafkajsApi(async () => (await import('kafkajs')) as unknown as typeof KafkajsApi),
  platformatic,
  confluent,
  'confluent, callbacks': confluentCallbacks,
};

interface Load {
  readonly name: string;
  readonly direction: 'produce' | 'consume';
  readonly bytes: number;
  readonly records: number;
}

const LOADS: readonly Load[] = [
  { name: 'produce-100', direction: 'produce', bytes: 100, records: 500_000 },
  { name: 'produce-1k', direction: 'produce', bytes: 1_024, records: 200_000 },
  { name: 'consume-100', direction: 'consume', bytes: 100, records: 1_000_000 },
  { name: 'consume-1k', direction: 'consume', bytes: 1_024, records: 300_000 },
];

interface Outcome {
  readonly recordsPerSecond: number;
  readonly cpuMicrosPerRecord: number;
  readonly peakMegabytes: number;
}

// One measurement, in its own process.

async function child(words: readonly string[]): Promise<void> {
  const [library, direction, bootstrap, topic, records, bytes] = words as [string, 'produce' | 'consume', ...string[]];
  let startedMs = 0;
  let startedCpu = process.cpuUsage();
  let outcome: Outcome | undefined;
  const work: Work = {
    bootstrap: bootstrap as string,
    topic: topic as string,
    records: Number(records),
    // A typical JSON value, neither constant nor random.
    value: Buffer.from('{"id":12345678,"name":"customer","items":[1,2,3],"note":"'.padEnd(Number(bytes), 'x')),
    begin: () => {
      startedMs = performance.now();
      startedCpu = process.cpuUsage();
    },
    end: () => {
      const seconds = (performance.now() - startedMs) / 1_000;
      const { user, system } = process.cpuUsage(startedCpu);
      outcome ??= {
        recordsPerSecond: work.records / seconds,
        cpuMicrosPerRecord: (user + system) / work.records,
        peakMegabytes: process.resourceUsage().maxRSS / 1_024,
      };
    },
  };
  await LIBRARIES[library]?.[direction](work);
  process.stdout.write(`${MARK}${JSON.stringify(outcome)}\n`);
  process.exit(0);
}

async function measure(broker: Broker, library: string, load: Load, topic: string): Promise<Outcome> {
  const words = ['--child', library, load.direction, broker.bootstrap, topic, String(load.records), String(load.bytes)];
  const run = spawn(process.execPath, [import.meta.filename, ...words], { stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  run.stdout.on('data', (bytes: Buffer) => {
    output += bytes.toString();
  });
  const timer = setTimeout(() => run.kill('SIGKILL'), 120_000);
  await new Promise((resolve) => run.once('close', resolve));
  clearTimeout(timer);
  const line = output.split('\n').find((one) => one.startsWith(MARK));
  if (line === undefined) throw new Error(`${library} did not complete ${load.name}`);
  return JSON.parse(line.slice(MARK.length)) as Outcome;
}

// The parent process, which runs all measurements.

function availableLibraries(wanted: readonly string[] | undefined): string[] {
  const names = Object.keys(LIBRARIES).filter((name) => wanted?.includes(name) ?? true);
  const others = names.filter((name) => !name.startsWith('confluent'));
  if (others.length === names.length || fetchConfluent() !== null) return names;
  process.stdout.write('left out: confluent, because npm could not install or build @confluentinc/kafka-javascript\n');
  return others;
}

function options() {
  const { values } = parseArgs({
    options: {
      quick: { type: 'boolean', default: false },
      runs: { type: 'string', default: '3' },
      only: { type: 'string' },
      libraries: { type: 'string' },
      json: { type: 'string' },
      record: { type: 'string' },
    },
  });
  checkRecordable(values, ['quick']);
  const libraries = availableLibraries(values.libraries?.split(/,(?! )/));
  return { ...values, libraries, runs: values.quick ? 1 : Number(values.runs), names: values.only?.split(',') };
}

async function fill(broker: Broker, topic: string, load: Load): Promise<void> {
  await using client = connect({ bootstrapServers: broker.bootstrap });
  const producer = client.producer({ batchBytes: 65_536 });
  const value = Buffer.from('{"id":12345678,"name":"customer","items":[1,2,3],"note":"'.padEnd(load.bytes, 'x'));
  for (let left = load.records; left > 0; left -= 10_000) {
    await producer.sendAll(
      topic,
      Array.from({ length: Math.min(left, 10_000) }, () => ({ value })),
    );
  }
}

/** The records per second of each run, by library. */
type Rates = Record<string, number[]>;

function record(file: string, load: Load, results: ReadonlyMap<string, readonly Outcome[]>): void {
  const columns: Record<string, number> = {};
  for (const [name, outcomes] of results) {
    const column = name.replaceAll(/\W+/g, '-');
    columns[column] = median(outcomes.map((one) => one.recordsPerSecond));
  }
  recordFigures(file, { [`client-${load.name}`]: columns });
}

async function runLoad(broker: Broker, load: Load, given: ReturnType<typeof options>): Promise<Rates> {
  const names = given.libraries;
  const results = new Map<string, Outcome[]>(names.map((name) => [name, []]));
  for (let run = 0; run < given.runs; run++) {
    const shared = `${load.name}-${run}`;
    if (load.direction === 'consume') {
      await broker.createTopic(shared, PARTITIONS);
      await fill(broker, shared, load);
    }
    settleDisk();
    // Rotate the order, so that no library always runs first after the writes.
    const order = [...names];
    order.push(...order.splice(0, run % order.length));
    for (const name of order) {
      const topic = load.direction === 'consume' ? shared : `${shared}-${name.replaceAll(/\W+/g, '-')}`;
      if (load.direction === 'produce') await broker.createTopic(topic, PARTITIONS);
      results.get(name)?.push(await measure(broker, name, load, topic));
      if (load.direction === 'produce') await broker.deleteTopic(topic);
    }
    if (load.direction === 'consume') await broker.deleteTopic(shared);
  }
  const [first = ''] = names;
  const own = median((results.get(first) ?? []).map((one) => one.recordsPerSecond));
  for (const [name, outcomes] of results) {
    const rate = median(outcomes.map((one) => one.recordsPerSecond));
    const cpu = median(outcomes.map((one) => one.cpuMicrosPerRecord));
    const memory = `${Math.round(median(outcomes.map((one) => one.peakMegabytes)))} MB`.padStart(9);
    const ratio = name === first ? '' : `${first} is ${(own / rate).toFixed(1)} times as fast`;
    const columns = [load.name.padEnd(13), name.padEnd(21), `${Math.round(rate / 1_000)} k records/s`.padStart(18)];
    process.stdout.write(`${columns.join('')}${`${cpu.toFixed(2)} µs CPU`.padStart(16)}${memory}   ${ratio}\n`);
  }
  if (given.record !== undefined) record(given.record, load, results);
  return Object.fromEntries([...results].map(([name, all]) => [name, all.map((one) => one.recordsPerSecond)]));
}

async function main(): Promise<void> {
  const given = options();
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-bench-library-'));
  const rates: Record<string, Rates> = {};
  const broker = await Broker.make({ name: 'kts', jars: '', bin: KTS_BIN, nodeOptions: [] }, directory);
  try {
    await broker.start();
    const load = os.loadavg().map((value) => Math.round(value * 100) / 100);
    process.stdout.write(
      `${os.cpus().length} x ${os.cpus()[0]?.model.trim()}, Node ${process.version}, load ${load.join(' ')}; ${given.runs} runs each, medians\n`,
    );
    for (const one of LOADS) {
      if (given.names !== undefined && !given.names.includes(one.name)) continue;
      rates[one.name] = await runLoad(broker, given.quick ? { ...one, records: one.records / 5 } : one, given);
    }
    if (given.json !== undefined) fs.writeFileSync(given.json, JSON.stringify(rates));
  } finally {
    await broker.stop();
    fs.rmSync(directory, { recursive: true, force: true });
  }
}

if (process.argv[2] === '--child') await child(process.argv.slice(3));
else await main();
