// The built-in spans of kts/kafkajs. test/e2e/conformance/tracers.test.ts runs the tracers' own instrumentations.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../src/entry/broker.ts';
import { inSpan, query, startOpenTelemetry } from '../client/support/open-telemetry.ts';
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
});
