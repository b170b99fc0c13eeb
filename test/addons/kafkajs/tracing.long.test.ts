// The built-in spans of kts/kafkajs. test/e2e/conformance/tracers.test.ts runs the tracers' own instrumentations.
import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { Kafka } from '../../../src/entry/kafkajs.ts';
import { inSpan, query, startOpenTelemetry } from '../../client/support/open-telemetry.ts';
import { Clients, KTS, QUICK_BROKER } from './support/libraries.ts';

let broker: Broker;
beforeAll(async () => {
  broker = await startBroker({ properties: QUICK_BROKER });
});
afterAll(() => broker.stop());

async function consumeOne(clients: Clients, topic: string, handler: string, options = {}): Promise<void> {
  const consumer = await clients.consumer(topic);
  await new Promise((resolve) => void consumer.run({ ...options, [handler]: () => query().then(resolve) }));
  await consumer.disconnect();
}

describe('kts/kafkajs with OpenTelemetry', () => {
  it.each([
    ['plain', {}],
    ['worker', { worker: {} }],
  ])('continues a trace in eachMessage (%s)', async (topic, options) => {
    const otel = startOpenTelemetry();
    const clients = new Clients(KTS, broker.bootstrapServers);
    const producer = await clients.producer();
    const messages = [Object.freeze({ key: 'k', value: null, headers: Object.freeze({ own: ['a', 'b'] }) })];
    await inSpan('request', () => producer.send({ topic, messages, compression: KTS.CompressionTypes.GZIP }));
    await consumeOne(clients, topic, 'eachMessage', options);
    expect(otel.paths().slice(3)).toEqual([`request > send ${topic} > process ${topic} > query`]);
    expect(otel.named(`send ${topic}`)).toMatchObject([
      { attributes: { 'kafka.offset': 0, 'kafka.message.tombstone': true } },
    ]);
    expect(String((await clients.read(topic, 1))[0]?.message.headers?.['own'])).toBe('a,b');
  });

  it('links eachBatch to the sends of a transaction', async () => {
    const otel = startOpenTelemetry();
    const clients = new Clients(KTS, broker.bootstrapServers);
    const transaction = await (await clients.producer({ transactionalId: 'tx' })).transaction();
    await transaction.sendBatch({
      topicMessages: ['a', 'b', 'a'].map((topic) => ({ topic, messages: [{ value: 'v' }] })),
    });
    await transaction.commit();
    await consumeOne(clients, 'a', 'eachBatch');
    expect(otel.paths()).toEqual([
      'process a',
      'process a > query',
      'transaction',
      'transaction > send a',
      'transaction > send b',
    ]);
    expect(otel.named('process a')[0]?.links).toMatchObject([
      { context: { spanId: otel.named('send a')[0]?.spanContext().spanId } },
    ]);
  });

  it.each([true, false])('reports a failed send if tracing is on (%s)', async (tracing) => {
    const otel = startOpenTelemetry();
    const producer = await new Clients(KTS, broker.bootstrapServers, { tracing }).producer();
    await expect(producer.send({ topic: 'big', messages: [{ value: Buffer.alloc(2 ** 21) }] })).rejects.toThrow();
    expect(otel.named('send big').map(({ attributes }) => attributes['error.type'])).toEqual(
      tracing ? ['MESSAGE_TOO_LARGE'] : [],
    );
  });

  it('gives the partitioner the original message', async () => {
    startOpenTelemetry();
    const partitioner = vi.fn((_: { message: object }) => 0);
    const producer = await new Clients(KTS, broker.bootstrapServers).producer({ createPartitioner: () => partitioner });
    const message = { value: 'v' };
    await producer.send({ topic: 'placed', messages: [message] });
    expect(partitioner.mock.lastCall?.[0].message).toBe(message);
  });

  it.each([0, 1])('marks only the topic that failed (codec %i)', async (compression) => {
    const otel = startOpenTelemetry();
    const producer = await new Clients(KTS, broker.bootstrapServers).producer();
    const topicMessages = Object.entries({ small: 1, big: 2 ** 21 }).map(([topic, size]) => ({
      topic,
      messages: [{ value: randomBytes(size) }],
    }));
    await expect(producer.sendBatch({ topicMessages, compression })).rejects.toThrow();
    expect(await otel.totals()).toMatchObject({
      'messaging.client.sent.messages': 1,
      'messaging.client.sent.messages MESSAGE_TOO_LARGE': 1,
    });
  });

  it('names the error whose retries ran out', async () => {
    const otel = startOpenTelemetry();
    const producer = await new Clients(KTS, broker.bootstrapServers).producer({ allowAutoTopicCreation: false });
    await expect(producer.send({ topic: 'missing', messages: [{ value: 'v' }] })).rejects.toThrow();
    expect(otel.named('send missing')[0]?.attributes['error.type']).toBe('UNKNOWN_TOPIC_OR_PARTITION');
  });

  it('ends the span of a transaction that is open at a disconnect', async () => {
    const otel = startOpenTelemetry();
    const producer = await new Clients(KTS, broker.bootstrapServers).producer({ transactionalId: 'open' });
    await producer.transaction();
    await producer.disconnect();
    expect(otel.named('transaction')[0]?.status.message).toContain('disconnected');
  });

  it('rejects a mistyped option', () => {
    expect(() => new Kafka({ brokers: [], tracing: { recordKey: false } as never })).toThrow('{ recordKeys: false }');
  });
});
