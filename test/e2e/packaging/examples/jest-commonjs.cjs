/* global test, expect, jest */
const { startBroker } = require('kts/broker');
const { connect, KafkaError } = require('kts');

test('a record makes the round trip', async () => {
  const broker = await startBroker();
  const client = connect({ bootstrapServers: broker.bootstrapServers });
  await client.createTopics([{ name: 'greetings', partitions: 1 }]);
  await client.producer({ compression: 'lz4' }).send({ topic: 'greetings', value: Buffer.from('hello') });
  const consumer = client.consumer({ offsetReset: 'earliest' });
  consumer.assign([{ topic: 'greetings', partition: 0 }]);
  const [record] = await consumer.poll(120_000);
  expect(record.value.toString()).toBe('hello');
  await expect(client.createTopics([{ name: 'greetings' }])).rejects.toBeInstanceOf(KafkaError);
  await client.close();
  await broker.stop();
});

test('everything works under fake timers, also if they were installed first', async () => {
  jest.useFakeTimers();
  jest.resetModules();
  expect(await require('./fake-timers.cjs').useEverything(require('kts'))).toBe('plain+atomic');
  expect(jest.getTimerCount()).toBe(0);
});

test('a secured test cluster fails over, also under fake timers', async () => {
  jest.useFakeTimers();
  const cluster = await require('kts/testing').startCluster({
    brokers: 3,
    tls: true,
    sasl: 'plain',
    topics: ['orders'],
    timeoutMs: 120_000,
  });
  const client = connect(cluster.clientSettings().kts);
  await cluster.killBroker(await cluster.leaderOf('orders'));
  await client.producer().send({ topic: 'orders', value: 'tea' });
  expect(await cluster.read('orders')).toMatchObject([{ value: 'tea' }]);
  await client.close();
  await cluster.stop();
});
