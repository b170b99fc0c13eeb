/** `for await` over a consumer with manual assignment and a manual clock. */
import { afterEach, describe, expect, it } from 'vitest';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { RecordDeserializationError } from '../../../src/client/consumer/deserialization-error.ts';
import type { ConsumerRecord } from '../../../src/client/consumer/record.ts';
import type { ConsumerSettings } from '../../../src/client/consumer/settings.ts';
import { WakeupError } from '../../../src/client/consumer/wakeup-error.ts';
import { serdes } from '../../../src/client/serdes.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

const open: Consumer[] = [];

afterEach(() => {
  for (const consumer of open.splice(0)) consumer.abort();
});

const PARTITION = { topic: 't', partition: 0 };

function start(settings: Partial<ConsumerSettings> = {}, records = 10) {
  const cluster = new FakeCluster();
  const { log } = cluster.topic('t').partitions[0]!;
  log.write(Array.from({ length: records }, (_, i) => `${i}`));
  const consumer = new Consumer(cluster.view(), { offsetReset: 'earliest', ...settings });
  open.push(consumer);
  consumer.assign([PARTITION]);
  /** Returns the offsets that the loop yields until `body` returns true. */
  const loop = async (body: (record: ConsumerRecord, seen: readonly number[]) => unknown) => {
    const seen: number[] = [];
    for await (const record of consumer) {
      seen.push(record.offset);
      if ((await body(record, seen)) === true) break;
    }
    return seen;
  };
  return { cluster, log, consumer, loop };
}

describe('a loop of records', () => {
  it('redelivers the current record after the loop exits', async () => {
    const { cluster, loop } = start();
    expect(await cluster.until(loop((_, seen) => seen.length === 3))).toEqual([0, 1, 2]);
    expect(await cluster.until(loop((_, seen) => seen.length === 3))).toEqual([2, 3, 4]);
    const failing = loop(({ offset }) => {
      if (offset === 6) throw new Error('not this one');
    });
    await expect(cluster.until(failing)).rejects.toThrow('not this one');
    expect(await cluster.until(loop(() => true))).toEqual([6]);
  });

  it('continues after a record that was marked as done', async () => {
    const { cluster, consumer, loop } = start();
    const first = loop((record) => {
      consumer.done(record);
      return record.offset === 3;
    });
    expect(await cluster.until(first)).toEqual([0, 1, 2, 3]);
    expect(await cluster.until(loop(() => true))).toEqual([4]);
  });

  it('applies a seek with the next record', async () => {
    const { cluster, consumer, loop } = start();
    const back = loop(({ offset }, seen) => {
      if (offset === 3 && seen.length === 4) consumer.seek('t', 0, 2);
      return seen.length === 8;
    });
    expect(await cluster.until(back)).toEqual([0, 1, 2, 3, 2, 3, 4, 5]);
    const ahead = loop(({ offset }) => {
      if (offset === 5) consumer.seek('t', 0, 9);
      return offset === 9;
    });
    expect(await cluster.until(ahead)).toEqual([5, 9]);
  });

  it('keeps a position that was set by seek before the loop exited', async () => {
    const { cluster, consumer, loop } = start();
    const first = loop(({ offset }) => {
      if (offset === 2) consumer.seek('t', 0, 7);
      return offset === 2;
    });
    await cluster.until(first);
    expect(await cluster.until(loop(() => true))).toEqual([7]);
  });

  it('keeps a position that was set by assign before the loop exited', async () => {
    const { cluster, consumer, loop } = start();
    const first = loop(() => {
      consumer.assign([{ ...PARTITION, offset: 7 }]);
      return true;
    });
    await cluster.until(first);
    expect(await cluster.until(loop(() => true))).toEqual([7]);
  });

  it('yields no records of a paused partition, and all of them after resume', async () => {
    const { cluster, consumer, loop } = start();
    const seen: number[] = [];
    const all = loop(({ offset }) => {
      seen.push(offset);
      if (offset === 2) {
        consumer.pause([PARTITION]);
        consumer.resume([PARTITION]);
      }
      if (offset === 4) consumer.pause([PARTITION]);
      return offset === 9;
    });
    await cluster.run(5_000);
    expect(seen).toEqual([0, 1, 2, 3, 4]);
    consumer.resume([PARTITION]);
    expect(await cluster.until(all)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  });

  it('ends when the consumer is closed, also from within', async () => {
    const { cluster, consumer, loop } = start();
    const within = loop(async ({ offset }) => {
      if (offset === 4) await consumer.close();
    });
    expect(await cluster.until(within)).toEqual([0, 1, 2, 3, 4]);
    expect(await cluster.until(loop(() => true))).toEqual([]);
  });

  it('ends when it waits for records and the consumer is closed', async () => {
    const { cluster, consumer, loop } = start();
    const all = loop(() => false);
    await cluster.run(1_000);
    await cluster.until(consumer.close());
    expect(await cluster.until(all)).toHaveLength(10);
  });

  it('throws a WakeupError at the next record, and can be restarted after the current one', async () => {
    const { cluster, consumer, loop } = start();
    const first = loop(({ offset }) => {
      if (offset === 1) consumer.wakeup();
    });
    await expect(cluster.until(first)).rejects.toBeInstanceOf(WakeupError);
    expect(await cluster.until(loop(() => true))).toEqual([2]);
  });

  it('shares its position with polls in its body', async () => {
    const { cluster, consumer, loop } = start({ maxPollRecords: 3 });
    const polled: number[] = [];
    const all = loop(async ({ offset }) => {
      if (offset === 1) polled.push(...(await consumer.poll(100)).map((record) => record.offset));
      return offset === 9;
    });
    expect(await cluster.until(all)).toEqual([0, 1, 5, 6, 7, 8, 9]);
    expect(polled).toEqual([2, 3, 4]);
  });

  it('is rejected while another loop waits for records', async () => {
    const { cluster, loop } = start({}, 0);
    const first = loop(() => true);
    await expect(loop(() => true)).rejects.toThrow('another poll of this consumer is still running');
    cluster.topics.get('t')?.partitions[0]?.log.write(['0']);
    expect(await cluster.until(first)).toEqual([0]);
  });

  it('keeps its current record during a nested loop, and redelivers it after exiting', async () => {
    const { cluster, loop } = start();
    const failing = loop(async ({ offset }) => {
      if (offset < 2) return;
      expect(await loop((_, seen) => seen.length === 3)).toEqual([3, 4, 5]);
      throw new Error('not this one');
    });
    await expect(cluster.until(failing)).rejects.toThrow('not this one');
    expect(await cluster.until(loop(() => true))).toEqual([2]);
  });

  it('passes records to interceptors, which may drop some', async () => {
    const { cluster, loop } = start({
      interceptors: [{ onConsume: (records) => records.filter(({ offset }) => offset % 3 === 0) }],
    });
    expect(await cluster.until(loop(({ offset }) => offset === 9))).toEqual([0, 3, 6, 9]);
  });

  it('can be restarted after a record that cannot be deserialized', async () => {
    const { cluster, log, consumer, loop } = start({ valueDeserializer: serdes.json.deserialize });
    log.write(['no json', '11']);
    const error = await cluster.until(loop(() => false).catch((one: unknown) => one));
    if (!(error instanceof RecordDeserializationError)) throw error;
    consumer.seek(error.topic, error.partition, error.nextOffset);
    expect(await cluster.until(loop(() => true))).toEqual([11]);
  });

  it('resolves concurrent next() calls in order, like a generator', async () => {
    const { cluster, consumer } = start();
    const records = consumer[Symbol.asyncIterator]();
    const steps = await cluster.until(Promise.all([records.next(), records.next(), records.next()]));
    expect(steps.map(({ value }) => value?.offset)).toEqual([0, 1, 2]);
  });

  it('ends a waiting next() when return() is called', async () => {
    const { cluster, consumer } = start({}, 0);
    const records = consumer[Symbol.asyncIterator]();
    const step = records.next();
    await cluster.run(100);
    const left = records.return(undefined);
    expect(await cluster.until(Promise.all([step, left]), 2_000)).toEqual([
      { value: undefined, done: true },
      { value: undefined, done: true },
    ]);
  });
});
