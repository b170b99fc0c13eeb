/** The public API end to end: an embedded broker and a client connected to it. */
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type Broker, type Client, connect, KafkaError, startBroker } from '../../../src/entry/index.ts';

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

describe('the package as a program uses it', () => {
  it('creates, describes and deletes topics', async () => {
    await client.createTopics([{ name: 'orders', partitions: 3 }]);
    expect((await client.listTopics()).map((topic) => topic.name)).toContain('orders');
    const [orders] = await client.describeTopics(['orders']);
    expect(orders?.partitions.map((partition) => partition.leader)).toEqual([1, 1, 1]);
    await expect(client.createTopics([{ name: 'orders' }])).rejects.toBeInstanceOf(KafkaError);
    await client.alterTopicConfigs('orders', { 'retention.ms': '1000' });
    await client.alterTopicConfigs('orders', { 'retention.ms': null });
    await expect(client.alterTopicConfigs('orders', { 'retention.ms': 'soon' })).rejects.toThrow(/soon/);
    await client.deleteTopics(['orders']);
    expect((await client.listTopics()).map((topic) => topic.name)).not.toContain('orders');
  });

  it.each([
    [{ directory: 'data' }, 'directory is not an option of startBroker(); did you mean dataDirectory?'],
    [{ 'log.dirs': 'data' }, 'log.dirs is not an option of startBroker(); did you mean dataDirectory?'],
    [{ prot: 9092 }, 'prot is not an option of startBroker(); did you mean port?'],
    [{ properties: { 'log.dirs': ['data'] } }, 'property log.dirs must be a string, number or boolean'],
    [
      { config: { 'authorizer.class.name': 'A' } },
      'config is not an option of startBroker() and has no effect; move authorizer.class.name',
    ],
    [{ 'ssl.client.auth': 'required' }, 'move ssl.client.auth to the properties option'],
    [{ listeners: ['SASL_SSL://:0'] }, 'move listeners to the properties option'],
    [{ config: new Map([['listener.name.a.ssl.client.auth', 'required']]) }, 'move listener.name.a.ssl.client.auth'],
    [{ kafka: { env: { KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN' } } }, 'move sasl.enabled.mechanisms'],
    [{ config: '\ufeffauthorizer.class.name: A' }, 'move authorizer.class.name'],
    [{ config: 'path=C:\\users\nlisteners PLAINTEXT://:0,\\\n  SSL://:0' }, 'move listeners'],
    [{ config: { 'create.topic.policy.class.name': 'A' } }, 'move create.topic.policy.class.name'],
    [{ env: { KAFKA_LISTENER_NAME_A__B_SSL_CLIENT_AUTH: 'required' } }, 'move listener.name.a_b.ssl.client.auth'],
    [{ tls: true }, 'tls is not an option of startBroker(), so the broker would be unprotected'],
    [{ sasl: 'plain', properties: { 'sasl.enabled.mechanisms': 'PLAIN' } }, 'use startCluster()'],
    [
      { acls: [], properties: { 'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:SSL' } },
      'use startCluster()',
    ],
    // The properties have an authorizer, so the node itself checks it.
    [{ acls: [], properties: { 'authorizer.class.name': 'A' } }, 'needs a Java plugin'],
    [{ 'KAFKA_LISTENER_NAME_A_SCRAM-SHA-256_SASL_JAAS_CONFIG': 'x' }, 'move listener.name.a.scram-sha-256'],
    // The worker's configs are left to Connect, so the later check of the properties fails.
    [{ connect: { 'ssl.client.auth': 'required' }, properties: { a: [] } }, 'property a must be'],
    // The node itself validates the number.
    [{ properties: { 'num.partitions': 0 } }, 'num.partitions'],
  ])('rejects broker options %j', async (options, message) => {
    await expect(startBroker(options as object)).rejects.toThrow(message);
  });

  it.each([
    { brokers: 3 },
    { tls: false },
    { ssl: true },
    { sasl: { mechanism: 'plain' } },
    { listeners: 'PLAINTEXT://ssl-test:0' },
    { config: 'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL\\:SSL' },
    { config: { 'num.partitions': 3, 'sasl.jaas.config': 'login' } },
  ])('warns that it ignores %j', async (options) => {
    const warned = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    onTestFinished(() => warned.mockRestore());
    await using _broker = await startBroker(options as object);
    expect(warned.mock.calls.map(([message]) => message)).toEqual([
      expect.stringContaining(`${Object.keys(options)} is not an option of startBroker() and has no effect`),
    ]);
  });

  it('adds the topic or group to an error', async () => {
    const admin = client.admin;
    expect((await admin.deleteTopics(['none'])).get('none')).toMatchObject({
      errorName: 'UNKNOWN_TOPIC_OR_PARTITION',
      topic: 'none',
    });
    await expect(admin.describeGroup('nobody')).rejects.toMatchObject({
      errorName: 'GROUP_ID_NOT_FOUND',
      retriable: false,
      group: 'nobody',
    });
  });

  for (const compression of ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const) {
    it(`produces with ${compression} and consumes in a group that resumes at its offset`, async () => {
      const topic = `orders-${compression}`;
      await client.createTopics([{ name: topic, partitions: 1 }]);
      const producer = client.producer({ compression });
      const sent = await Promise.all(
        ['a', 'b', 'c'].map((value) => producer.send({ topic, key: 'k', value: value.repeat(100) })),
      );
      expect(sent.map((metadata) => metadata.offset)).toEqual([0, 1, 2]);
      expect(await read(topic, 3)).toEqual(['a', 'b', 'c']);
      await producer.send({ topic, value: 'd' });
      expect(await read(topic, 1)).toEqual(['d']);
    });
  }

  it('stops the broker at the end of its block', async () => {
    let address = '';
    {
      await using other = await startBroker();
      address = other.bootstrapServers;
      await using user = connect({ bootstrapServers: address });
      expect(await user.listTopics()).toEqual([]);
    }
    const late = connect({ bootstrapServers: address, bootstrapTimeoutMs: 1, apiTimeoutMs: 1 });
    await expect(late.listTopics()).rejects.toThrow();
    await late.close();
  });
});

/** The first letters of the next `count` values, read by a new member of the topic's group. */
async function read(topic: string, count: number): Promise<(string | undefined)[]> {
  const consumer = client.consumer({ groupId: `readers of ${topic}`, offsetReset: 'earliest' });
  consumer.subscribe([topic]);
  const values: string[] = [];
  while (values.length < count) {
    for (const record of await consumer.poll(1000)) {
      values.push(record.value?.toString() ?? '');
      consumer.done(record);
    }
  }
  await consumer.close();
  return values.map((value) => value[0]);
}
