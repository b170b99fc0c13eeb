/** With the default `offsetReset`, a group skips no retained record once it has started. */
import { expect, it } from 'vitest';
import { type Consumer, createConsumer } from '../../../src/entry/client.ts';
import { eventually, keyed, useTopics } from '../support/topics.ts';

const filled = useTopics();
const QUICK = { heartbeatIntervalMs: 20, fetchMaxWaitMs: 20 };

async function setUp(keys: string, partitions = 1) {
  const context = await filled(keyed(keys), partitions);
  const { client, topic } = context;
  const join = (options: Parameters<typeof createConsumer>[1] = {}, topics: string[] | RegExp = [topic]) => {
    const consumer = client.consumer({ groupId: topic, ...QUICK, ...options } as { groupId: string });
    consumer.subscribe(topics);
    return consumer;
  };
  const send = (sent: string, partition = 0, name = topic) => client.producer().sendAll(name, keyed(sent, partition));
  return { ...context, join, send };
}

/** Polls until the consumer has reached the end of its partitions, and returns the sorted keys. */
async function drain(consumer: Consumer, partitions = 1): Promise<string> {
  const keys: string[] = [];
  const isAtEnd = () =>
    consumer.assignment.filter(({ topic, partition }) => consumer.currentLag(topic, partition) === 0).length;
  while (isAtEnd() < partitions) keys.push(...(await consumer.poll(20)).map(({ key }) => String(key)));
  await consumer.poll(0);
  return keys.sort().join('');
}

async function run(consumer: Consumer, partitions = 1): Promise<string> {
  return drain(consumer, partitions).finally(() => consumer.close());
}

it.each([
  [{}, 'abc'],
  [{ autoCommit: false }, 'abc'],
  [{ groupProtocol: 'consumer' }, 'abc'],
  [{ offsetReset: 'latest' }, 'a'],
  [{ offsetResetOf: () => 'latest' as const }, 'a'],
] as const)('reads a partition that was added while the group was stopped, with %j', async (options, expected) => {
  const { client, topic, join, send } = await setUp('old');
  expect(await run(join(options))).toBe('');
  await client.admin.createPartitions([{ name: topic, count: 2 }]);
  await Promise.all([send('a'), send('bc', 1)]);
  expect(await run(join(options), 2)).toBe(expected);
});

it('delivers the first record again if the program has failed before its first commit', async () => {
  const { topic, join, send, committed } = await setUp('');
  const created = `${topic}-created`;
  const first = join({ autoCommit: false }, [topic, created]);
  await drain(first, 2);
  await Promise.all([send('a'), send('b', 0, created)]);
  await eventually(() => Promise.all([committed(), committed(created)])).toEqual([0, 0]);
  await first.close();
  expect(await run(join({ autoCommit: false }, [topic, created]), 2)).toBe('ab');
});

it('reads a topic that begins to match its regex', async () => {
  const { topic, join, send } = await setUp('old');
  const regex = new RegExp(`^${topic}(-late)?$`);
  await run(join({}, regex));
  await send('ab', 0, `${topic}-late`);
  expect(await run(join({}, regex), 2)).toBe('ab');
});

it('reads an added partition of a group whose commits have no note and no records', async () => {
  const { client, topic, join, send } = await setUp('', 2);
  await client.admin.alterGroupOffsets(topic, [{ topic, partition: 0, offset: 0 }]);
  await send('ab', 1);
  expect(await run(join(), 2)).toBe('ab');
});

it.each([0, 1, 2])('reads the other partitions of a group that has committed only partition %i', async (partition) => {
  const { client, topic, join } = await setUp('', 3);
  // Records can be older than those that the group has read, for example if they carry the time of their event.
  const records = [0, 1, 2].flatMap((index) =>
    keyed(index === partition ? 'x' : 'a', index).map((record) => ({
      ...record,
      timestamp: Date.now() - (index === partition ? 0 : 60_000),
    })),
  );
  await client.producer().sendAll(topic, records);
  await client.admin.alterGroupOffsets(topic, [{ topic, partition, offset: 1 }]);
  expect(await run(join(), 3)).toBe('aa');
});

it.each([1, 99])('continues at the oldest record if the committed offset %i is out of range', async (offset) => {
  const { client, topic, join, start, committed } = await setUp('abcde');
  const reset = () => client.admin.alterGroupOffsets(topic, [{ topic, partition: 0, offset }]);
  await reset();
  await client.admin.deleteRecords([{ topic, partition: 0, beforeOffset: 2 }]);
  expect(await run(join())).toBe('cde');
  await reset();
  const worker = start({ offsetReset: undefined });
  await eventually(committed).toBe(5);
  expect(worker.health().processed).toBe(3);
});

it.each([
  [1, 'cde'],
  [99, ''],
])('continues at the nearest end of the log after a seek to %i', async (offset, expected) => {
  const { client, topic } = await setUp('abcde');
  await client.admin.deleteRecords([{ topic, partition: 0, beforeOffset: 2 }]);
  const consumer = client.consumer(QUICK);
  consumer.assign([{ topic, partition: 0, offset }]);
  expect(await run(consumer)).toBe(expected);
});

it("keeps the program's commit metadata, and hides its own", async () => {
  const { topic, join } = await setUp('old');
  const partition = { topic, partition: 0 };
  const consumer = join({ autoCommit: false });
  const metadata = async () => (await consumer.committed([partition])).get(`${topic}-0`)?.metadata;
  await drain(consumer);
  await eventually(metadata).toBe('');
  await consumer.commit([{ ...partition, offset: 3, metadata: 'mine' }]);
  expect(await metadata()).toBe('mine');
});

it('commits nothing for a manual assignment without autoCommit', async () => {
  const { client, topic, committed } = await setUp('old');
  const consumer = client.consumer({ groupId: topic, autoCommit: false, ...QUICK });
  consumer.assign([{ topic, partition: 0 }]);
  await run(consumer);
  expect(await committed()).toBeUndefined();
});

it("skips aborted records, unless the consumer is created from Java's properties", async () => {
  const { broker, client, topic } = await setUp('a');
  const producer = client.producer({ transactionalId: topic });
  const aborted = producer.transaction(async (transaction) => {
    await transaction.send({ topic, key: 'b', value: '' });
    throw new Error('declined');
  });
  await expect(aborted).rejects.toThrow('declined');
  await producer.transaction((transaction) => transaction.send({ topic, key: 'c', value: '' }));
  await eventually(
    async () => (await client.consumer().endOffsets([{ topic, partition: 0 }])).get(`${topic}-0`)?.offset,
  ).toBe(5);
  const fromProperties = createConsumer({ 'bootstrap.servers': broker.bootstrapServers });
  const consumers = [client.consumer(QUICK), fromProperties];
  for (const consumer of consumers) consumer.assign([{ topic, partition: 0, offset: 0 }]);
  expect(await Promise.all(consumers.map((consumer) => run(consumer)))).toEqual(['ac', 'abc']);
  expect(fromProperties.settings.offsetReset).toBe('latest');
});
