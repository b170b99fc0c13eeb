/**
 * Measures an exactly-once count per key in kts's worker, Kafka Streams and Quix Streams, against one broker, and verifies
 * the final counts. Each program first counts records that warm it up. The measured records wait in an open transaction, and
 * the time runs from its commit until the program has committed them, or until `--limit`. Memory is the peak of the process.
 * Run: node [--cpu-prof] bench/state.ts [--rivals streams,quix|none] [--keys N] [--records N] [--limit SECONDS]
 * It runs the build. Node.js options also apply to the worker.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { fetchJars, fetchQuixPython, KAFKA_VERSION } from '../scripts/foreign-programs.ts';
import { fetchOffsets } from '../src/client/admin/committed-offsets.ts';
import { type Client, connect, type Producer } from '../src/entry/client.ts';
import { Broker, KTS_BIN } from './harness/broker.ts';
import { cleanEnvironment, cpuSeconds, peakMegabytes, run, settleDisk, sleep } from './harness/programs.ts';

const PARTITIONS = [0, 1, 2];
const RECORDS_PER_KEY = 3;
const KEY_PREFIX = 'user-';
const VALUE = 'x'.repeat(16);
const SENT_AT_ONCE = 10_000;
const POLL_MS = 50;
const WARM_UP_LIMIT_MS = 300_000;
/** The default of `transaction.max.timeout.ms`. */
const INPUT_TRANSACTION_MS = 900_000;

interface Program {
  /** Installs the program, and returns its command. */
  readonly prepare: (directory: string) => Promise<string[]>;
  /** The most records in the warm-up. Python has no compiler to warm up. */
  readonly warmUp: number;
}

interface Load {
  readonly keys: number;
  readonly records: number;
  readonly limitMs: number;
}

const source = (name: string): string => path.join(import.meta.dirname, 'state', name);

const PROGRAMS: Readonly<Record<string, Program>> = {
  kts: { warmUp: 1_000_000, prepare: async () => [process.execPath, ...process.execArgv, source('count.mjs')] },
  streams: {
    warmUp: 1_000_000,
    prepare: async (directory) => {
      const jars = fetchJars('kafka-streams', KAFKA_VERSION, source('pom.xml'), '-DincludeScope=runtime');
      if (jars === null) throw new Error(`Maven could not fetch Kafka Streams ${KAFKA_VERSION}`);
      await run('javac', ['-cp', `${jars}/*`, '-d', directory, source('Count.java')]);
      return ['java', '-cp', `${directory}${path.delimiter}${jars}/*`, 'Count'];
    },
  },
  quix: { warmUp: 10_000, prepare: async () => [fetchQuixPython(), source('count.py')] },
};

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);

/** Returns each partition's keys in random order. All keys occur equally often. */
function shuffledKeys(keys: number, records: number): Uint32Array[] {
  const all = new Uint32Array(records);
  for (let index = 0; index < records; index++) {
    const other = randomInt(index + 1);
    all[index] = all[other] as number;
    all[other] = index % keys;
  }
  return PARTITIONS.map((partition) => all.filter((key) => key % PARTITIONS.length === partition));
}

async function write(producer: Producer, topic: string, input: readonly Uint32Array[]): Promise<void> {
  for (const [partition, keys] of input.entries()) {
    const record = (key: number) => ({ partition, key: KEY_PREFIX + key, value: VALUE });
    for (let at = 0; at < keys.length; at += SENT_AT_ONCE)
      await producer.sendAll(topic, Array.from(keys.subarray(at, at + SENT_AT_ONCE), record));
  }
}

async function committed({ admin }: Client, group: string): Promise<number[]> {
  const offsets = [...(await fetchOffsets(admin.cluster, admin.coordinators, group)).values()];
  return PARTITIONS.map((partition) => Math.max(0, offsets.find((one) => one.partition === partition)?.offset ?? 0));
}

/** Waits until the group has committed `ends`, or for `limitMs`. Returns its records, and the time of its last commit. */
async function follow(client: Client, group: string, child: ChildProcess, ends: readonly number[], limitMs: number) {
  const startedMs = performance.now();
  let progress = { records: 0, ms: 0 };
  while (progress.records < sum(ends) && performance.now() - startedMs < limitMs) {
    await sleep(POLL_MS);
    const exit = child.exitCode ?? child.signalCode;
    if (exit !== null) throw new Error(`${group} ended with ${exit}`);
    // An offset may have passed the transaction marker.
    const records = sum((await committed(client, group)).map((offset, at) => Math.min(offset, ends[at] ?? 0)));
    if (records > progress.records) progress = { records, ms: performance.now() - startedMs };
  }
  return progress;
}

/** Compares the last output of each key with its committed input, and returns the number of output records. */
async function verify(client: Client, group: string, keys: number, input: readonly Uint32Array[][]): Promise<number> {
  const [expected, actual] = [new Uint32Array(keys), new Uint32Array(keys)];
  for (const [partition, offset] of (await committed(client, group)).entries()) {
    let left = offset;
    for (const part of input) {
      const counted = (part[partition] as Uint32Array).subarray(0, left);
      for (const key of counted) expected[key] = (expected[key] as number) + 1;
      left -= counted.length;
    }
  }
  let outputs = 0;
  for await (const { key, value } of client.read(`${group}-out`)) {
    actual[Number(key?.toString('latin1', KEY_PREFIX.length))] = Number(value?.readBigInt64BE());
    outputs++;
  }
  const wrong = expected.findIndex((count, key) => count !== actual[key]);
  if (wrong < 0) return outputs;
  throw new Error(`${group} counted ${actual[wrong]} records of ${KEY_PREFIX}${wrong}, not ${expected[wrong]}`);
}

async function measure(broker: Broker, name: string, command: readonly string[], load: Load, directory: string) {
  const [input, output] = [`${name}-in`, `${name}-out`];
  await broker.createTopics([input, output].map((topic) => ({ name: topic, partitions: PARTITIONS.length })));
  await using client = connect({ bootstrapServers: broker.bootstrap });
  const warmUpRecords = Math.min(load.records, PROGRAMS[name]?.warmUp ?? 0);
  const warmUp = shuffledKeys(Math.min(load.keys, Math.ceil(warmUpRecords / RECORDS_PER_KEY)), warmUpRecords);
  const measured = shuffledKeys(load.keys, load.records);
  await write(client.producer(), input, warmUp);
  const gate = client.producer({ transactionalId: input, transactionTimeoutMs: INPUT_TRANSACTION_MS });
  await gate.initTransactions();
  gate.beginTransaction();
  await write(gate, input, measured);

  const [program = '', ...args] = [...command, broker.bootstrap, name, input, output, path.join(directory, name)];
  const child = spawn(program, args, { env: cleanEnvironment(), stdio: ['ignore', 2, 2] });
  const [exited, pid] = [once(child, 'exit'), child.pid as number];
  let figures: Record<string, number>;
  try {
    const starts = warmUp.map(({ length }) => length);
    const warmed = await follow(client, name, child, starts, WARM_UP_LIMIT_MS);
    if (warmed.records < warmUpRecords) throw new Error(`${name} did not finish its warm-up`);
    settleDisk();
    const [cpu, brokerCpu] = [cpuSeconds(pid), broker.cpuSeconds()];
    await gate.commitTransaction();
    const ends = measured.map(({ length }, partition) => length + (starts[partition] ?? 0));
    const progress = await follow(client, name, child, ends, load.limitMs);
    const records = progress.records - warmUpRecords;
    figures = {
      records,
      rate: Math.round((1_000 * records) / progress.ms),
      cpu: Number((cpuSeconds(pid) - cpu).toFixed(1)),
      brokerCpu: Number((broker.cpuSeconds() - brokerCpu).toFixed(1)),
      memory: Math.round(peakMegabytes(pid)),
    };
  } finally {
    child.kill();
    await exited;
  }
  return { ...figures, outputs: await verify(client, name, load.keys, [warmUp, measured]) };
}

function positive(name: string, text: string): number {
  if (Number.isSafeInteger(Number(text)) && Number(text) > 0) return Number(text);
  throw new Error(`--${name} must be a positive integer, not '${text}'`);
}

const { values } = parseArgs({
  options: {
    rivals: { type: 'string', default: 'streams,quix' },
    keys: { type: 'string', default: '1000000' },
    records: { type: 'string' },
    limit: { type: 'string' },
  },
});
const keys = positive('keys', values.keys);
const records = positive('records', values.records ?? String(RECORDS_PER_KEY * keys));
if (records < keys) throw new Error(`--records must be at least --keys (${keys})`);
// The default allows 90 seconds for three million records.
const limitMs = 1_000 * positive('limit', values.limit ?? String(Math.max(90, Math.ceil((30 * records) / 1e6))));
const names = new Set(['kts', ...(values.rivals === 'none' ? [] : values.rivals.split(','))]);

const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-bench-state-'));
const broker = await Broker.make({ name: 'kts', jars: '', bin: KTS_BIN, nodeOptions: [] }, directory);
try {
  const commands = new Map<string, string[]>();
  for (const name of names) {
    const program = PROGRAMS[name];
    if (program === undefined) throw new Error(`unknown rival '${name}'; use streams, quix or none`);
    commands.set(name, await program.prepare(directory));
  }
  await broker.start();
  const figures: Record<string, Record<string, number>> = {};
  for (const [name, command] of commands) {
    const result = await measure(broker, name, command, { keys, records, limitMs }, directory);
    console.error(name, JSON.stringify(result));
    figures[`state-${keys}-${name}`] = result;
  }
  console.table(figures);
} finally {
  await broker.stop();
  fs.rmSync(directory, { recursive: true, force: true });
}
