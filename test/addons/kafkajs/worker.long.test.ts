// The worker option of kts/kafkajs, and what a run without it does about a handler that hangs.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { type ConsumerConfig, consumerHealth } from '../../../src/entry/kafkajs.ts';
import { eventually } from '../../client/support/topics.ts';
import { Clients, Collected, KTS, numbered, QUICK_BROKER } from './support/libraries.ts';

let broker: Broker;
let clients: Clients;
let topics = 0;
beforeAll(async () => {
  broker = await startBroker({ properties: QUICK_BROKER });
  clients = new Clients(KTS, broker.bootstrapServers);
});
afterAll(() => broker.stop());

async function subscribed(count: number, config: Partial<ConsumerConfig> = {}) {
  const topic = `topic-${topics++}`;
  await clients.createTopic(topic);
  await (await clients.producer()).send({ topic, messages: numbered(count) });
  return { topic, consumer: await clients.consumer(topic, config), seen: new Collected<string>() };
}

describe('a run with the worker option', () => {
  it('warns if the option is given to the consumer instead', () => {
    const lines: string[] = [];
    const kafka = new KTS.Kafka({
      brokers: [],
      logCreator:
        () =>
        ({ log }) =>
          void lines.push(log.message),
    });
    kafka.consumer({ groupId: 'g', ...{ worker: {} } });
    expect(lines).toEqual([expect.stringContaining('The option worker is ignored here')]);
  });

  it('handles one partition concurrently, and commits when it stops', async () => {
    const { topic, consumer, seen } = await subscribed(5);
    const commits: unknown[] = [];
    consumer.on(consumer.events.COMMIT_OFFSETS, ({ payload }) => commits.push(payload.topics));
    await consumer.run({
      worker: { concurrency: 5 },
      eachMessage: async ({ message }) => {
        seen.add(message.offset);
        await seen.atLeast(5);
      },
    });
    await seen.atLeast(5);
    expect(consumerHealth(consumer)).toMatchObject({ isLive: true, isReady: true });
    await consumer.stop();
    expect(commits.at(-1)).toMatchObject([{ topic, partitions: [{ offset: '5' }] }]);
  });

  it('retries through topics, and writes output and dead letters in transactions', async () => {
    const { topic, consumer } = await subscribed(2);
    await consumer.run({
      worker: { retryTopicDelaysMs: [1], transactionalId: topic },
      eachMessage: async ({ topic: source, message, attempt, send }) => {
        send({ topic: `${topic}-out`, messages: [{ value: `${source} ${message.offset} ${attempt}` }] });
        if (attempt === 1 || message.offset === '0') throw new Error('no');
      },
    });
    const [[output], [letter]] = [await clients.read(`${topic}-out`, 1), await clients.read(`${topic}-dlt`, 1)];
    expect([`${output?.message.value}`, `${letter?.message.value}`]).toEqual([`${topic} 1 2`, '0']);
  });

  it('pauses and seeks', async () => {
    const { topic, consumer, seen } = await subscribed(4);
    await consumer.run({
      worker: {},
      eachMessage: async ({ message, pause }) => {
        seen.add(message.offset);
        if (seen.items.length === 3) pause();
      },
    });
    await eventually(() => consumer.paused()).toEqual([{ topic, partitions: [0] }]);
    consumer.seek({ topic, partition: 0, offset: '1' });
    consumer.resume([{ topic }]);
    expect((await seen.atLeast(6)).join('')).toBe('012123');
    await expect(consumer.commitOffsets([{ topic, partition: 0, offset: '1' }])).rejects.toThrow('commits by itself');
  });

  it('finishes the messages below the offset of a seek', async () => {
    const { topic, consumer } = await subscribed(4);
    let hasSought = false;
    await consumer.run({
      worker: { transactionalId: topic, backoffMs: 20 },
      eachMessage: async ({ message: { offset }, attempt, send }) => {
        if (offset === '1' && attempt === 1) throw new Error('not yet');
        if (offset === '2' && !hasSought) consumer.seek({ topic, partition: 0, offset });
        hasSought ||= offset === '2';
        send({ topic: `${topic}-out`, messages: [{ value: offset }] });
      },
    });
    expect((await clients.read(`${topic}-out`, 4)).map(({ message }) => message.value).join('')).toBe('0123');
  });

  it('rejects retry topics for a pattern, which could match those of another group', async () => {
    const { consumer } = await subscribed(1);
    await consumer.subscribe({ topics: [/^orders/] });
    const run = consumer.run({ worker: { retryTopicDelaysMs: [1] }, eachMessage: async () => {} });
    await expect(run).rejects.toThrow('cannot be combined with a regex');
  });

  it('crashes without a restart at a record that has no attempt left', async () => {
    const { consumer } = await subscribed(1);
    const crashed = new Promise((resolve) => consumer.on(consumer.events.CRASH, ({ payload }) => resolve(payload)));
    await consumer.run({
      worker: { backoffMs: 0 },
      eachMessage: () => Promise.reject(new KTS.KafkaJSError('declined')),
    });
    expect(await crashed).toMatchObject({ restart: false });
    expect(consumerHealth(consumer)).toMatchObject({
      isLive: false,
      problems: expect.arrayContaining([expect.stringContaining('declined')]),
    });
  });

  it.each([
    [{ autoCommit: false }, 'autoCommit: false cannot be combined with worker'],
    [{ eachBatch: async () => {} }, 'use eachMessage'],
    [{ worker: { concurrency: 0 } }, 'concurrency must be an integer from 1'],
  ])('rejects %j', async (config, text) => {
    const { consumer } = await subscribed(1);
    await expect(consumer.run({ worker: {}, eachMessage: async () => {}, ...config })).rejects.toThrow(text);
  });
});

describe('a handler that makes no progress', () => {
  it('stops the HEARTBEAT events and fails the health check, until it calls heartbeat', async () => {
    const { consumer } = await subscribed(1, { sessionTimeout: 2_000, rebalanceTimeout: 2_000 });
    const events = new Collected<string>();
    const [running, hang] = [Promise.withResolvers<() => Promise<void>>(), Promise.withResolvers<void>()];
    await consumer.run({
      eachMessage: ({ heartbeat }) => {
        running.resolve(heartbeat);
        return hang.promise;
      },
    });
    await eventually(() => consumerHealth(consumer).isLive).toBe(false);
    consumer.on(consumer.events.HEARTBEAT, () => events.add('event'));
    consumer.on(consumer.events.REQUEST, ({ payload }) => payload.apiName === 'Heartbeat' && events.add('request'));
    expect(await events.atLeast(3)).not.toContain('event');
    await (await running.promise)();
    expect(consumerHealth(consumer).isLive).toBe(true);
    hang.resolve();
    await events.until((all) => all.includes('event'));
  });

  it('hands its partitions over if a rebalance is already waiting for it', async () => {
    const { topic, consumer, seen } = await subscribed(1, { maxPollInterval: 1_000, rebalanceTimeout: 600_000 });
    await consumer.run({ eachMessage: () => new Promise(() => seen.add('hung')) });
    await seen.atLeast(1);
    await (await clients.consumer(topic)).run({ eachMessage: async () => seen.add('taken') });
    expect(await seen.atLeast(2)).toEqual(['hung', 'taken']);
  });

  it('hands its partitions over after maxPollInterval, and rejoins when it returns', async () => {
    const { topic, consumer, seen } = await subscribed(3, { maxPollInterval: 200, rebalanceTimeout: 600_000 });
    const hang = Promise.withResolvers<void>();
    await consumer.run({ eachMessage: async ({ message }) => (message.offset === '1' ? hang.promise : undefined) });
    await eventually(async () => (await consumer.describeGroup()).members).toEqual([]);
    await (await clients.consumer(topic)).run({ eachMessage: async ({ message }) => seen.add(message.offset) });
    expect(await seen.atLeast(2)).toEqual(['1', '2']);
    hang.resolve();
    await eventually(async () => (await consumer.describeGroup()).members).toHaveLength(2);
  });
});
