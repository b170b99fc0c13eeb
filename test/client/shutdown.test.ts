/** The shutdown patterns of docs/guides/develop/consuming.md: `client.close` is called from outside while records are processed. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../src/entry/broker.ts';
import { type Client, connect } from '../../src/entry/client.ts';

let broker: Broker;
let observer: Client;

beforeAll(async () => {
  broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': 0 } });
  observer = connect({ bootstrapServers: broker.bootstrapServers });
});

afterAll(async () => {
  await observer?.close();
  await broker?.stop();
});

/** Creates a topic with one record. `work` closes the client as a signal handler would, and then takes a few round trips. */
async function start(topic: string) {
  await observer.createTopics([{ name: topic, partitions: 1 }]);
  await observer.producer().send({ topic, value: 'job' });
  const client = connect({ bootstrapServers: broker.bootstrapServers });
  const closed = Promise.withResolvers<void>();
  const work = async () => {
    closed.resolve(client.close({ timeoutMs: 60_000 }));
    for (let trip = 0; trip < 20; trip++) await observer.listTopics();
  };
  return { client, work, closed: closed.promise };
}

async function committedOffsets(group: string): Promise<number[]> {
  return [...(await observer.admin.groupOffsets(group)).values()].map(({ offset }) => offset);
}

it('lets a for-await loop produce and commit for its current record', async () => {
  const { client, work, closed } = await start('loop');
  const producer = client.producer();
  const consumer = client.consumer({ groupId: 'loop', offsetReset: 'earliest', autoCommit: false });
  consumer.subscribe(['loop']);
  for await (const record of consumer) {
    await work();
    await producer.send({ topic: 'loop', value: 'result' });
    consumer.done(record);
    await consumer.commit();
  }
  await closed;
  expect(await committedOffsets('loop')).toEqual([1]);
});

it('returns no records from a poll that is called while the consumer closes', async () => {
  const { client } = await start('poll');
  const consumer = client.consumer({ groupId: 'poll', offsetReset: 'earliest' });
  consumer.subscribe(['poll']);
  let records = await consumer.poll(1_000);
  while (records.length === 0) records = await consumer.poll(1_000);
  consumer.done(records[0]!);
  void client.close();
  expect(await consumer.poll(1_000)).toEqual([]);
  expect(await committedOffsets('poll')).toEqual([1]);
});

it('commits the running transaction with the offsets of its consumer', async () => {
  const { client, work, closed } = await start('transform');
  const producer = client.producer({ transactionalId: 'transform' });
  const consumer = client.consumer({ groupId: 'transform', offsetReset: 'earliest', autoCommit: false });
  await producer.initTransactions();
  consumer.subscribe(['transform']);
  while (!consumer.isClosed) {
    if ((await consumer.poll(1_000)).length === 0) continue;
    await producer.transaction(async (tx) => {
      void tx.sendOffsets(consumer);
      await work();
      void tx.send({ topic: 'transform', value: 'result' });
    });
  }
  await closed;
  await expect.poll(() => committedOffsets('transform'), { timeout: 60_000 }).toEqual([1]);
});

it('commits a running transaction that has no consumer, and rejects the next one', async () => {
  const { client, work, closed } = await start('write');
  const producer = client.producer({ transactionalId: 'write' });
  await producer.transaction(async (tx) => {
    await work();
    await tx.send({ topic: 'write', value: 'result' });
  });
  await expect(producer.transaction(() => undefined)).rejects.toThrow('the producer is closed');
  await closed;
});
