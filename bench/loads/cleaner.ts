/**
 * Measures the log cleaner. A topic is filled with many updates of few keys and switched to compaction. The time runs
 * until the cleaner writes its checkpoint, while another topic receives writes.
 */
import fs from 'node:fs';
import path from 'node:path';
import type { Broker } from '../harness/broker.ts';
import { checkProduced, produceFirst, produceFrame, produceInTurn } from '../harness/producing.ts';
import { settleDisk, sleep } from '../harness/programs.ts';
import type { Row } from '../harness/rows.ts';
import type { Readings, Session, SharedLoad } from '../harness/session.ts';
import { WireConnection } from '../harness/wire.ts';

const KEYS = 100_000;
const SEGMENT_BYTES = 100 * 1024 * 1024;
const MEGABYTE = 1024 * 1024;
const POLL_MS = 20;
const TIMEOUT_MS = 600_000;
/** Coprime with the number of keys, so that every key is used. */
const STRIDE = 7919;

interface Shape {
  readonly key: string;
  readonly what: string;
  readonly updates: number;
  readonly recordBytes: number;
  readonly batchRecords: number;
}

function rowsOf({ key, what }: Shape): Row[] {
  const less = { better: 'less', ratio: 'share' } as const;
  return [
    { key, title: `cleaner, ${what}, MB/s`, better: 'more', ratio: 'times', must: { ratio: 1 }, aim: { ratio: 1.5 } },
    { key: `${key}-before`, title: '  the log before, MB', ...less },
    { key: `${key}-after`, title: '  the log after, MB', ...less },
    { key: `${key}-seconds`, title: '  seconds', digits: 1, ...less },
    { key: `${key}-cpu`, title: '  broker CPU seconds', digits: 2, ...less },
    { key: `${key}-memory`, title: '  broker memory during cleaning, MB', ...less },
    { key: `${key}-p99`, title: '  one-record requests during cleaning, p99, ms', digits: 2, ...less },
  ];
}

async function fill(
  broker: Broker,
  topic: string,
  { recordBytes, batchRecords }: Shape,
  updates: number,
): Promise<void> {
  const keyOf = (batch: number) => (i: number) => `customer-${((batch * batchRecords + i) * STRIDE) % KEYS}`;
  const frames = Array.from({ length: KEYS / batchRecords }, (_, batch) =>
    produceFrame({ topic, records: batchRecords, recordBytes, keyOf: keyOf(batch) }),
  );
  const connection = await WireConnection.connect(broker.port);
  try {
    await produceFirst(connection, frames[0] as Buffer);
    await produceInTurn(connection, frames, { count: Math.ceil(updates / batchRecords), inFlight: 5 });
  } finally {
    connection.close();
  }
}

function sizeOf(broker: Broker, topic: string): number {
  const sizes = broker.segments(topic).map((file) => fs.statSync(file, { throwIfNoEntry: false })?.size ?? 0);
  return sizes.reduce((sum, size) => sum + size, 0) / MEGABYTE;
}

function isClean(broker: Broker, topic: string, upTo: number): boolean {
  const file = path.join(broker.data, 'cleaner-offset-checkpoint');
  if (!fs.existsSync(file)) return false;
  return fs.readFileSync(file, 'utf8').includes(`\n${topic} 0 ${upTo}\n`);
}

/** Sends small requests one at a time until `isOver`, and returns their sorted latencies in milliseconds. */
async function ping(broker: Broker, topic: string, isOver: () => boolean): Promise<number[]> {
  const connection = await WireConnection.connect(broker.port);
  const times: number[] = [];
  try {
    const frame = produceFrame({ topic, records: 1, recordBytes: 100 });
    await produceFirst(connection, frame);
    while (!isOver()) {
      const started = performance.now();
      await new Promise<void>((resolve) =>
        connection.send(frame, (response) => {
          checkProduced(response);
          resolve();
        }),
      );
      times.push(performance.now() - started);
      await sleep(1);
    }
  } finally {
    connection.close();
  }
  return times.sort((a, b) => a - b);
}

async function clean(broker: Broker, topic: string, { key }: Shape): Promise<Readings> {
  const before = sizeOf(broker, topic);
  const bases = broker.segments(topic).map((file) => Number.parseInt(path.basename(file), 10));
  const active = Math.max(...bases);
  const beside = `${topic}-beside`;
  await broker.createTopic(beside);
  const cpuBefore = broker.cpuSeconds();
  const started = performance.now();
  let seconds = 0;
  const pings = ping(broker, beside, () => seconds > 0);
  await broker.configure('topic', topic, { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' });
  let memory = 0;
  while (!isClean(broker, topic, active)) {
    memory = Math.max(memory, broker.residentMegabytes());
    if (performance.now() - started > TIMEOUT_MS) throw new Error('the log was not cleaned');
    await sleep(POLL_MS);
  }
  seconds = (performance.now() - started) / 1000;
  const cpu = broker.cpuSeconds() - cpuBefore;
  const times = await pings;
  await broker.deleteTopic(beside);
  const after = sizeOf(broker, topic);
  return {
    [key]: before / seconds,
    [`${key}-before`]: before,
    [`${key}-after`]: after,
    [`${key}-seconds`]: seconds,
    [`${key}-cpu`]: cpu,
    [`${key}-memory`]: memory,
    [`${key}-p99`]: times[Math.floor(times.length * 0.99)] ?? 0,
  };
}

function cleaner(shape: Shape): SharedLoad {
  return {
    rows: rowsOf(shape),
    run: async (broker: Broker, session: Session) => {
      const topic = session.topicName();
      await broker.configure('broker', '', { 'log.cleaner.backoff.ms': '50' });
      await broker.createTopic(topic);
      try {
        await broker.configure('topic', topic, { 'segment.bytes': `${SEGMENT_BYTES}` });
        await fill(broker, topic, shape, session.count(shape.updates));
        settleDisk();
        return await clean(broker, topic, shape);
      } finally {
        await broker.deleteTopic(topic);
      }
    },
  };
}

const what = 'updates of 100,000 keys';

export const clean100 = cleaner({
  key: 'clean-100',
  what: `10 million ${what}, 100 B`,
  updates: 10_000_000,
  recordBytes: 100,
  batchRecords: 100,
});

export const clean1k = cleaner({
  key: 'clean-1k',
  what: `2 million ${what}, 1 KB`,
  updates: 2_000_000,
  recordBytes: 1024,
  batchRecords: 20,
});
