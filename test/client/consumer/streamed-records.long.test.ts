/** A consumer that is read by a stream must not commit the records that the stream has only buffered. */
import { PassThrough, Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { expect, it } from 'vitest';
import { DeliveredRecords } from '../../../src/client/consumer/delivered-records.ts';
import { StreamedRecords } from '../../../src/client/consumer/streamed-records.ts';
import { TopicPartitionState } from '../../../src/client/consumer/topic-partition-state.ts';
import { Reporter } from '../../../src/client/events/reporter.ts';
import type { Consumer, ConsumerRecord } from '../../../src/entry/client.ts';
import { eventually, keyed, useTopics } from '../support/topics.ts';

const filled = useTopics();

async function subscribed() {
  const made = await filled(keyed('a'.repeat(100)));
  const consumer = made.client.consumer({ ...made.group, autoCommitIntervalMs: 0 });
  consumer.subscribe([made.topic]);
  return { ...made, consumer };
}

/** Processes three records, one per turn, and fails at the fourth. */
function failingSink(processed: (record: ConsumerRecord) => void = () => {}): Writable {
  const write = (record: ConsumerRecord, _: unknown, done: (error?: Error) => void) =>
    setImmediate(() => done(record.offset === 3 ? new Error('the sink has failed') : void processed(record)));
  return new Writable({ objectMode: true, write });
}

async function* unchanged(records: AsyncIterable<ConsumerRecord>) {
  for await (const record of records) yield record;
}

const PIPES = Object.entries<(consumer: Consumer, sink: Writable) => Promise<void>>({
  pipeline: (consumer, sink) => pipeline(consumer, sink),
  'Readable.from': (consumer, sink) => pipeline(Readable.from(consumer), sink),
  'a generator in a pipeline': (consumer, sink) => pipeline(consumer, unchanged, sink),
  'a generator in Readable.from': (consumer, sink) => pipeline(Readable.from(unchanged(consumer)), sink),
  'ReadableStream.from': (consumer, sink) => ReadableStream.from(consumer).pipeTo(Writable.toWeb(sink)),
});

it.each(PIPES)('%s commits no buffered record, and warns', async (_, pipe) => {
  const { consumer, committed, log } = await subscribed();
  await expect(pipe(consumer, failingSink())).rejects.toThrow();
  await consumer.close();
  expect(await committed()).toBe(0);
  expect(log.join()).toContain('use consumer.pipeTo(writable)');
});

it.each(PIPES)('%s commits the records that are marked as done', async (_, pipe) => {
  const { consumer, committed, log } = await subscribed();
  await expect(
    pipe(
      consumer,
      failingSink((record) => consumer.done(record)),
    ),
  ).rejects.toThrow();
  await consumer.close();
  expect(await committed()).toBe(3);
  expect(log.join()).not.toContain('pipeTo');
});

it('a loop at the end of a pipeline commits as usual', async () => {
  const { consumer, committed } = await subscribed();
  await pipeline(consumer, async (records: AsyncIterable<ConsumerRecord>) => {
    for await (const { offset } of records) if (offset === 3) break;
  });
  await consumer.close();
  expect(await committed()).toBe(3);
});

it('without done, consumes a record only after 1,000 later ones and the poll interval', () => {
  const state = new TopicPartitionState({ topic: 't', partition: 0 });
  const fallback = { delayMs: 300, reporter: new Reporter({ clientId: '' }) };
  const streamed = new StreamedRecords(new DeliveredRecords(false), () => {}, fallback);
  const cursor = { state: undefined, offset: 0, sinceMs: 0 };
  let offset = 0;
  const deliver = (count: number, nowMs: number) => {
    for (let i = 0; i < count; i++) {
      state.position = { offset: ++offset, leaderEpoch: 0 };
      streamed.startProcessing(cursor, state, offset - 1, nowMs);
      streamed.consumeFrom(cursor, nowMs);
    }
    return state.consumed?.offset;
  };
  expect([deliver(5_000, 0), deliver(1, 300), deliver(999, 9_000), deliver(1, 9_000)]).toEqual([
    undefined,
    1_000,
    1_000,
    5_001,
  ]);
});

it('pipeTo commits completed writes, and delivers the others again', async () => {
  const { consumer, committed } = await subscribed();
  await expect(consumer.pipeTo(failingSink())).rejects.toThrow('the sink has failed');
  expect((await consumer.poll(60_000))[0]?.offset).toBe(3);
  await consumer.close();
  expect(await committed()).toBe(3);
});

it('pipeTo converts records, and ends the stream before the close commits', async () => {
  const { consumer, committed } = await subscribed();
  const lines: string[] = [];
  const write = (line: Buffer, _: unknown, done: () => void) => {
    if (lines.push(`${line}`) === 2) void consumer.close({ timeoutMs: 60_000 });
    setImmediate(done);
  };
  const sink = new Writable({ highWaterMark: 10, write });
  await consumer.pipeTo(sink, ({ value }) => `${value}\n`);
  await consumer.close();
  expect([lines.slice(0, 2), sink.writableFinished, await committed()]).toEqual([['0\n', '1\n'], true, lines.length]);
});

it('pipeTo commits past a final transaction marker', async () => {
  const { consumer, client, topic, committed } = await subscribed();
  await client.producer({ transactionalId: topic }).transaction((tx) => tx.send({ topic, value: '' }));
  void consumer.pipeTo(new Writable({ objectMode: true, write: (_, __, done) => setImmediate(done) }));
  await eventually(committed).toBe(102);
});

it('a transaction does not take the offsets of buffered records', async () => {
  const { client, group, topic } = await filled(keyed('aaa'));
  const [consumer, producer] = [
    client.consumer({ ...group, autoCommit: false }),
    client.producer({ transactionalId: topic }),
  ];
  consumer.subscribe([topic]);
  const piped = Readable.from(consumer).map(() => producer.transaction((tx) => tx.sendOffsets(consumer)));
  await expect(piped.toArray()).rejects.toThrow('that a stream has only buffered');
});

it('pipeTo rejects a transform', async () => {
  const { consumer } = await subscribed();
  await expect(consumer.pipeTo(new PassThrough())).rejects.toThrow('needs the last stream of a pipeline');
});
