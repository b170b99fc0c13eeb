// What kts/kafkajs does beyond kafkajs or differently on purpose, and its security options, against one broker.
import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Partitions } from '../../../src/addons/kafkajs/consumer/partitions.ts';
import { Consumer as ClientConsumer } from '../../../src/client/consumer/consumer.ts';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import {
  CompressionCodecs,
  CompressionTypes,
  type Consumer,
  type ConsumerConfig,
  type EachMessagePayload,
  type KafkaConfig,
  type Mechanism,
} from '../../../src/entry/kafkajs.ts';
import { BATCH_HEADER_BYTES, batchSizeAt, sealCrc } from '../../../src/protocol/batch/batch.ts';
import { freePort } from '../../support/free-port.ts';
import { Clients, Collected, KTS, numbered, QUICK_BROKER } from './support/libraries.ts';

let broker: Broker;
let clients: Clients;
let topics = 0;
beforeAll(async () => {
  broker = await startBroker({ properties: QUICK_BROKER });
  clients = new Clients(KTS, broker.bootstrapServers);
});
afterAll(() => broker.stop());

async function filledTopic(count: number, partitions = 1): Promise<string> {
  const topic = `topic-${topics++}`;
  await clients.createTopic(topic, partitions);
  await (await clients.producer()).send({ topic, messages: numbered(count, partitions) });
  return topic;
}

function joinsOf(consumer: Consumer): Collected<number[]> {
  const joins = new Collected<number[]>();
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => joins.add(Object.values(payload.memberAssignment).flat()));
  return joins;
}

describe('the consumer', () => {
  it.each(['checksum', 'compression'])(
    'delivers the messages before a batch with a corrupt %s, and stops',
    async (part) => {
      const topic = await filledTopic(2);
      const producer = await clients.producer();
      for (let i = 0; i < 2; i++)
        await producer.send({ topic, messages: numbered(3), compression: CompressionTypes.GZIP });
      const [segment = ''] = fs.globSync(path.join(broker.dataDirectory, '**', `${topic}-0`, '*.log'));
      const bytes = fs.readFileSync(segment);
      const second = batchSizeAt(bytes, 0);
      bytes.writeUInt16BE(0, second + BATCH_HEADER_BYTES);
      if (part === 'compression') sealCrc(bytes, second);
      fs.writeFileSync(segment, bytes, { flag: 'r+' });

      const consumer = await clients.consumer(topic, { retry: { retries: 1, initialRetryTime: 10 } });
      const crashed = new Promise((resolve) => consumer.on(consumer.events.CRASH, ({ payload }) => resolve(payload)));
      const offsets: string[] = [];
      await consumer.run({ eachMessage: async ({ message }) => void offsets.push(message.offset) });
      const message = expect.stringMatching(/corrupt batch of topic-\d+-0 at offset 2.*seek to offset 5 /);
      expect(await crashed).toMatchObject({ restart: false, error: { name: 'KafkaJSNonRetriableError', message } });
      expect(offsets).toEqual(['0', '1']);
    },
  );

  it('sends heartbeats while a handler is running', async () => {
    const consumer = await clients.consumer(await filledTopic(1));
    const beats = new Collected<void>();
    const handled = Promise.withResolvers<void>();
    const eachMessage = async () => {
      consumer.on(consumer.events.HEARTBEAT, () => beats.add());
      await beats.atLeast(3);
      handled.resolve();
    };
    await consumer.run({ eachMessage });
    await handled.promise;
  });

  it.each<Partial<ConsumerConfig>>([{}, { cooperative: true }, { groupProtocol: 'consumer' }])(
    'hands over partitions within a batch, without duplicates: %o',
    async (config) => {
      const topic = await filledTopic(400, 2);
      const seen = new Collected<string>();
      const [first, second] = [await clients.consumer(topic, config), await clients.consumer(topic, config)];
      const joins = joinsOf(second);
      await first.run({
        partitionsConsumedConcurrently: 2,
        eachMessage: async ({ message }) => {
          seen.add(String(message.value));
          // Until the second member has a partition, each message takes one round trip to the broker.
          if (!joins.items.at(-1)?.length) await first.describeGroup();
        },
      });
      await second.run({ eachMessage: async ({ message }) => seen.add(String(message.value)) });
      await joins.until((all) => all.at(-1)?.length === 1);
      await seen.until((all) => new Set(all).size === 400);
      expect(seen.items).toHaveLength(400);
      expect((await first.describeGroup()).members).toHaveLength(2);
    },
  );

  it('stays in its group as a static member', async () => {
    const consumer = await clients.consumer(await filledTopic(1), { groupInstanceId: 'worker-1' });
    await consumer.run({ eachMessage: async () => {} });
    await consumer.stop();
    expect(await consumer.describeGroup()).toMatchObject({ state: 'Stable', members: [{}] });
  });

  it('reads a later topic that matches a pattern from its beginning, and survives its deletion', async () => {
    const topic = await filledTopic(0);
    const consumer = await clients.consumer(topic, { metadataMaxAge: 100 });
    await consumer.subscribe({ topics: [/^later-/g] });
    const seen = new Collected<string>();
    await consumer.run({ eachMessage: async (payload) => seen.add(payload.topic) });
    const [producer, admin] = [await clients.producer(), await clients.admin()];
    await producer.send({ topic: 'later-1', messages: numbered(1) });
    await seen.atLeast(1);
    await admin.deleteTopics({ topics: ['later-1'] });
    await producer.send({ topic, messages: numbered(1) });
    expect(await seen.atLeast(2)).toEqual(['later-1', topic]);
    await vi.waitFor(async () => expect(await admin.listTopics()).not.toContain('later-1'), 60_000);
  });

  it('applies fromBeginning per topic', async () => {
    const [old, fresh] = [await filledTopic(1), await filledTopic(1)];
    const consumer = await clients.consumer(old);
    await consumer.subscribe({ topic: fresh });
    const seen = new Collected<string>();
    await consumer.run({ eachMessage: async ({ topic, message }) => seen.add(`${topic} ${message.offset}`) });
    const producer = await clients.producer();
    while (!seen.items.some((entry) => entry.startsWith(`${fresh} `)))
      await producer.send({ topic: fresh, messages: numbered(1) });
    await seen.until((all) => all.includes(`${old} 0`));
    expect(seen.items).not.toContain(`${fresh} 0`);
  });

  it('disconnects although a handler never returns, and does not commit its message', async () => {
    const topic = await filledTopic(2);
    const consumer = await clients.consumer(topic, { rebalanceTimeout: 200 });
    const seen = new Collected<void>();
    const eachMessage = async () => {
      seen.add();
      if (seen.items.length === 2) await new Promise(() => {});
    };
    await consumer.run({ eachMessage });
    await seen.atLeast(2);
    await consumer.disconnect();
    expect(await (await clients.admin()).fetchOffsets({ groupId: topic })).toMatchObject([
      { partitions: [{ offset: '1' }] },
    ]);
  });

  it('does not skip a failed first message after a restart, although it started at the end', async () => {
    const topic = await filledTopic(0);
    const consumer = await clients.consumer(topic, { retry: { retries: 0 } });
    await consumer.subscribe({ topic, fromBeginning: false });
    const seen = new Collected<string>();
    const eachMessage = async ({ message }: EachMessagePayload) => {
      seen.add(message.offset);
      if (seen.items.length === 1) throw new Error('not ready');
    };
    await consumer.run({ eachMessage });
    const producer = await clients.producer();
    while (seen.items.length < 2) await producer.send({ topic, messages: numbered(1) });
    expect(seen.items[1]).toBe(seen.items[0]);
  });

  it('delivers no batch that was fetched before a seek', async () => {
    const topic = await filledTopic(3);
    const consumer = await clients.consumer(topic);
    const { nextBatches } = ClientConsumer.prototype;
    const spy = vi.spyOn(ClientConsumer.prototype, 'nextBatches');
    onTestFinished(() => spy.mockRestore());
    spy.mockImplementation(async function (this: ClientConsumer, ...args) {
      const chunk = await nextBatches.apply(this, args);
      if (chunk?.offset === 0) consumer.seek({ topic, partition: 0, offset: '2' });
      return chunk;
    });
    const seen = new Collected<string>();
    await consumer.run({ eachMessage: async ({ message }) => seen.add(message.offset) });
    expect(await seen.atLeast(1)).toEqual(['2']);
  });

  it('repeats a seek that was made while its partition was being revoked', () => {
    const [partitions, target] = [new Partitions(), { topic: 'orders', partition: 0 }];
    partitions.add([target]);
    const owned = partitions.find(target)!;
    owned.isRevoking = true;
    partitions.seek(target, 7);
    partitions.remove(owned);
    partitions.add([target]);
    expect(partitions.uncommitted()).toEqual([{ ...target, offset: 7 }]);
  });

  it('cancels a run that is waiting for the previous one to stop when it disconnects', async () => {
    const consumer = await clients.consumer(await filledTopic(0));
    const config = { eachMessage: async () => {} };
    await consumer.run(config);
    await Promise.all([consumer.stop(), consumer.run(config), consumer.disconnect()]);
    expect(() => consumer.pause([])).toThrow('consumer#run must be called first');
  });

  it('keeps a header named __proto__ as data', async () => {
    const topic = await filledTopic(0);
    await (await clients.producer()).send({
      topic,
      messages: [{ value: '', headers: JSON.parse('{"__proto__":["a","b"]}') }],
    });
    const [{ message } = undefined as never] = await clients.read(topic, 1);
    expect(Object.entries(message.headers ?? {})).toEqual([['__proto__', [Buffer.from('a'), Buffer.from('b')]]]);
  });
});

describe('the producer', () => {
  it('has every codec built in, and keeps the order of sends that are not awaited', async () => {
    const topic = await filledTopic(0);
    const producer = await clients.producer();
    const codecs = [1, 0, 2, 3, 0, 4];
    const sends = codecs.map((compression, index) =>
      producer.send({ topic, compression, messages: [{ value: String(index) }] }),
    );
    await producer.disconnect();
    expect((await Promise.all(sends)).map(([result]) => result?.baseOffset)).toEqual(['0', '1', '2', '3', '4', '5']);
    expect((await clients.read(topic, 6)).map(({ message }) => Number(message.value))).toEqual([0, 1, 2, 3, 4, 5]);
  });

  it('uses a registered codec in both directions', async () => {
    const builtIn = CompressionCodecs[CompressionTypes.Snappy];
    onTestFinished(() => void Object.assign(CompressionCodecs, { [CompressionTypes.Snappy]: builtIn }));
    const codec = { compress: vi.fn(builtIn().compress), decompress: vi.fn(builtIn().decompress) };
    CompressionCodecs[CompressionTypes.Snappy] = () => codec;
    const topic = await filledTopic(0);
    await (await clients.producer()).send({ topic, compression: CompressionTypes.Snappy, messages: numbered(2) });
    await clients.read(topic, 2);
    expect([codec.compress.mock.calls.length, codec.decompress.mock.calls.length]).toEqual([1, 1]);
  });

  it('rejects a send as a whole if a partition or topic does not exist', async () => {
    const topic = await filledTopic(0);
    const producer = await clients.producer({ allowAutoTopicCreation: false });
    const unknown = { name: 'KafkaJSProtocolError', type: 'UNKNOWN_TOPIC_OR_PARTITION' };
    await expect(producer.send({ topic, messages: numbered(2, 2) })).rejects.toMatchObject(unknown);
    await expect(producer.send({ topic: 'missing', messages: numbered(1) })).rejects.toMatchObject({
      name: 'KafkaJSNumberOfRetriesExceeded',
      cause: unknown,
    });
    expect(await producer.send({ topic, messages: numbered(1) })).toMatchObject([{ baseOffset: '0' }]);
  });
});

describe('connecting', () => {
  it('fails with the errors of kafkajs if no broker responds', async () => {
    const address = `127.0.0.1:${await freePort()}`;
    const error = await new Clients(KTS, address, { retry: { retries: 0 }, connectionTimeout: 200 })
      .admin()
      .catch((thrown) => thrown);
    expect(error).toMatchObject({
      name: 'KafkaJSNumberOfRetriesExceeded',
      cause: { name: 'KafkaJSConnectionError', broker: address },
    });
  });

  it('asks a brokers function again while no broker responds, and opens sockets with the factory', async () => {
    const addresses = [`127.0.0.1:${await freePort()}`];
    const ports: number[] = [];
    const config: Partial<KafkaConfig> = {
      brokers: async () => [addresses.shift() ?? broker.bootstrapServers],
      socketFactory: ({ host, port, onConnect }) => {
        ports.push(port);
        return net.connect({ host, port }, onConnect);
      },
    };
    const { brokers } = await (await new Clients(KTS, '', config).admin()).describeCluster();
    expect(ports.indexOf(brokers[0]!.port)).toBeGreaterThan(0);
  });

  it('authenticates with built-in and custom mechanisms', async () => {
    const [port, controller] = [await freePort(), await freePort()];
    await using _secured = await startBroker({
      properties: {
        listeners: `SASL_PLAINTEXT://127.0.0.1:${port},PLAINTEXT://127.0.0.1:${await freePort()},CONTROLLER://127.0.0.1:${controller}`,
        'listener.security.protocol.map': 'SASL_PLAINTEXT:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN',
        'listener.name.sasl_plaintext.plain.sasl.jaas.config':
          'org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="secret";',
      },
    });
    const replies: unknown[] = [];
    const custom = (password: string): Mechanism => ({
      mechanism: 'plain',
      authenticationProvider: ({ saslAuthenticate }) => ({
        authenticate: async () => {
          const text = `\0ann\0${password}`;
          const request = { encode: () => Buffer.concat([Buffer.of(0, 0, 0, text.length), Buffer.from(text)]) };
          replies.push(
            await saslAuthenticate({
              request,
              response: { decode: (bytes) => bytes, parse: (bytes) => bytes.toString('hex') },
            }),
          );
        },
      }),
    });
    const connect = (sasl: KafkaConfig['sasl']) => new Clients(KTS, `127.0.0.1:${port}`, { sasl }).admin();
    await connect({ mechanism: 'plain', username: 'ann', password: 'secret' });
    await connect(custom('secret'));
    expect(replies[0]).toBe('00000000');
    for (const sasl of [custom('wrong'), { mechanism: 'plain', username: 'ann', password: 'wrong' } as const]) {
      await expect(connect(sasl)).rejects.toMatchObject({ name: 'KafkaJSSASLAuthenticationError', retriable: false });
    }
  });
});
