/** read_committed consumers against an in-process broker, with many transactions, most of them aborted. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { type Client, connect } from '../../../src/entry/client.ts';

const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

let broker: Broker;
let client: Client;

beforeAll(async () => {
  broker = await startBroker();
  client = connect({ bootstrapServers: broker.bootstrapServers });
});

afterAll(async () => {
  await client?.close();
  await broker?.stop();
});

/** Writes interleaved transactions from several producers, and returns the committed values in log order. */
async function write(topic: string): Promise<string[]> {
  const committed: string[] = [];
  const producers = CODECS.map((compression) =>
    client.producer({ transactionalId: `${topic} ${compression}`, compression }),
  );
  await Promise.all(producers.map((producer) => producer.initTransactions()));
  for (let round = 0; round < 20; round++) {
    for (const producer of producers) producer.beginTransaction();
    for (const [i, producer] of producers.entries()) {
      const values = Array.from({ length: 1 + ((round + i) % 7) }, (_, n) => `${round}-${i}-${n}`);
      await producer.sendAll(
        topic,
        values.map((value) => ({ value })),
      );
      if ((round + i) % 4 === 0) committed.push(...values);
    }
    // The transactions end in a different order than they began.
    for (const [i, producer] of [...producers.entries()].reverse()) {
      await ((round + i) % 4 === 0 ? producer.commitTransaction() : producer.abortTransaction());
    }
  }
  await Promise.all(producers.map((producer) => producer.close()));
  return committed;
}

describe('a consumer with readCommitted', () => {
  let committed: readonly string[];

  it('gets every committed record once and in order, and advances past the last marker', async () => {
    await client.createTopics([{ name: 'mixed', partitions: 1 }]);
    committed = await write('mixed');
    const consumer = client.consumer({ readCommitted: true });
    consumer.assign([{ topic: 'mixed', partition: 0, offset: 0 }]);
    const found: string[] = [];
    while (found.length < committed.length) found.push(...(await consumer.poll(5_000)).map(({ value }) => `${value}`));
    expect(found).toEqual(committed);
    const end = (await consumer.endOffsets([{ topic: 'mixed', partition: 0 }])).get('mixed-0')?.offset as number;
    // The position must pass the trailing aborted transactions although they yield no record.
    await expect
      .poll(async () => {
        await consumer.poll(10);
        return consumer.position('mixed', 0);
      })
      .toBe(end);
    expect(consumer.currentLag('mixed', 0)).toBe(0);
    await consumer.close();
  });

  it('gets the same records if the partition is paused after each one', async () => {
    const consumer = client.consumer({ readCommitted: true });
    consumer.assign([{ topic: 'mixed', partition: 0, offset: 0 }]);
    const found: string[] = [];
    for await (const record of consumer) {
      found.push(`${record.value}`);
      if (found.length === committed.length) break;
      consumer.pause([record]);
      setImmediate(() => consumer.resume([record]));
    }
    expect(found).toEqual(committed);
  });

  it('waits for an open transaction, also for records committed after its start', async () => {
    await client.createTopics([{ name: 'held', partitions: 1 }]);
    const slow = client.producer({ transactionalId: 'slow' });
    const reader = (readCommitted: boolean) => {
      const consumer = client.consumer({ readCommitted });
      consumer.assign([{ topic: 'held', partition: 0, offset: 0 }]);
      return consumer;
    };
    const careful = reader(true);
    const valuesOf = async (consumer: typeof careful, timeoutMs: number) =>
      (await consumer.poll(timeoutMs)).map(({ value }) => `${value}`);
    await slow.transaction(async (tx) => {
      await tx.send({ topic: 'held', value: 'slow' });
      await client
        .producer({ transactionalId: 'quick' })
        .transaction((other) => other.send({ topic: 'held', value: 'quick' }));
      const hasty = reader(false);
      const seen: string[] = [];
      while (seen.length < 2) seen.push(...(await valuesOf(hasty, 5_000)));
      expect(seen).toEqual(['slow', 'quick']);
      expect(await valuesOf(careful, 300)).toEqual([]);
    });
    const found: string[] = [];
    while (found.length < 2) found.push(...(await valuesOf(careful, 5_000)));
    expect(found).toEqual(['slow', 'quick']);
  });
});
