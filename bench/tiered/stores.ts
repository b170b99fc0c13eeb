/** Uploads and remote reads: on a directory beside Kafka, and on S3 with added latency. */
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { freePort } from '../../test/support/free-port.ts';
import { S3Mock } from '../../test/support/s3-mock.ts';
import { range } from '../harness/offsets.ts';
import { fill } from '../harness/producing.ts';
import { cpuSeconds, loadIntoPageCache, settleDisk } from '../harness/programs.ts';
import { latenciesDuring, QUIET, WARM_UP_REQUESTS } from '../harness/quiet-client.ts';
import type { Figures } from '../harness/results.ts';
import { median, percentile } from '../harness/rows.ts';
import { warmUp } from '../harness/warm-up.ts';
import { millisecondsOf, offsetAt, TieredBroker, type Topic } from './tiered-broker.ts';

const RUNS = 3;
const UPLOADS = 5;
const S3_LATENCY_MS = 50;

type Readings = Record<string, number>;

async function quietP99({ port }: TieredBroker, load: () => Promise<unknown>): Promise<number> {
  return percentile(await latenciesDuring({ port, shape: QUIET, perSecond: 200 }, load), 0.99);
}

async function timedRead(broker: TieredBroker, topic: Topic): Promise<{ rate: number; cpuPerGb: number }> {
  const before = cpuSeconds(broker.node.pid);
  const ms = await millisecondsOf(() => broker.readAll(topic));
  const cpu = cpuSeconds(broker.node.pid) - before;
  return { rate: (topic.megabytes * 1_000) / ms, cpuPerGb: (cpu * 1_024) / topic.megabytes };
}

async function prepare(broker: TieredBroker, topic: Topic): Promise<void> {
  await broker.cluster.probe.createTopics([{ name: QUIET.topic }]);
  await fill(broker.port, QUIET, WARM_UP_REQUESTS);
  const small = { name: 'warm-up', megabytes: Math.ceil(topic.megabytes / 5) };
  await broker.fill(small);
  await broker.offload(small);
  await warmUp(async () => (await timedRead(broker, small)).cpuPerGb);
  await broker.fill(topic);
  await broker.offload(topic);
}

async function measureUpload(broker: TieredBroker, topic: Topic): Promise<Readings> {
  await broker.fill(topic);
  settleDisk();
  let ms = 0;
  const p99 = await quietP99(broker, async () => {
    ms = await millisecondsOf(() => broker.offload(topic));
  });
  return { upload: (topic.megabytes * 1_000) / ms, 'upload-p99': p99 };
}

function cacheObjects({ root }: TieredBroker, { name }: Topic): void {
  loadIntoPageCache(fs.globSync(path.join(root, `${name}-*/0/*.log`)));
}

async function measureOthers(broker: TieredBroker, topic: Topic): Promise<Readings> {
  const { cluster } = broker;
  cacheObjects(broker, topic);
  const p99 = await quietP99(broker, () => broker.readAll(topic));
  const memory = await broker.memoryWithReaders(topic);
  await cluster.startAll();
  const replica = await millisecondsOf(() => cluster.probe.reassign(topic.name, [1, 2]));
  await cluster.halt();
  return { 'read-p99': p99, 'readers-memory': memory, replica };
}

export async function measureDirectory(megabytes: number): Promise<Figures> {
  const topic = { name: 'load', megabytes };
  await using kts = await TieredBroker.start('kts');
  await using kafka = await TieredBroker.start('kafka');
  const readings = new Map<string, { kts: number[]; kafka: number[] }>();
  const add = ({ node }: TieredBroker, values: Readings) => {
    for (const [key, value] of Object.entries(values)) {
      process.stderr.write(`  ${node.engine}: ${key} ${value.toFixed(2)}\n`);
      const runs = readings.get(key) ?? { kts: [], kafka: [] };
      runs[node.engine].push(value);
      readings.set(key, runs);
    }
  };
  const inTurn = (run: number) => (run % 2 === 0 ? [kafka, kts] : [kts, kafka]);
  for (const broker of [kafka, kts]) await prepare(broker, topic);
  for (const run of range(UPLOADS)) {
    const part = { name: `upload-${run}`, megabytes: Math.ceil(megabytes / UPLOADS) };
    for (const broker of inTurn(run)) add(broker, await measureUpload(broker, part));
  }
  settleDisk();
  for (const run of range(RUNS)) {
    for (const broker of inTurn(run)) {
      cacheObjects(broker, topic);
      const { rate, cpuPerGb } = await timedRead(broker, topic);
      add(broker, { read: rate, 'read-cpu': cpuPerGb });
    }
  }
  for (const broker of [kafka, kts]) add(broker, await measureOthers(broker, topic));
  return Object.fromEntries(
    [...readings].map(([key, runs]) => [`tiered-${key}`, { kts: median(runs.kts), rival: median(runs.kafka) }]),
  );
}

export async function measureS3(megabytes: number): Promise<Figures> {
  const topic = { name: 'load', megabytes };
  const s3 = await S3Mock.start({ port: await freePort() });
  try {
    await using broker = await TieredBroker.start('kts', s3);
    await broker.fill(topic);
    await broker.offload(topic);
    s3.latencyMs = S3_LATENCY_MS;
    // Each offset is within another segment, whose manifest and index have not been read yet.
    const firsts: number[] = [];
    for (const offset of range(7).map((i) => offsetAt(topic, (i + 0.5) / 8))) {
      firsts.push(await millisecondsOf(() => broker.read(topic.name, offset, offset + 1)));
    }
    const rates: number[] = [];
    for (const _ of range(RUNS)) rates.push((await timedRead(broker, topic)).rate);
    const memory = await broker.memoryWithReaders(topic);
    return { 'tiered-s3': { rate: median(rates), first: median(firsts), memory } };
  } finally {
    await s3.close();
  }
}
