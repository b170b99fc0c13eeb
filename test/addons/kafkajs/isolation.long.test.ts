/** Sends and deliveries do not affect each other, although kts shares batches and buffers where kafkajs does not. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import type { KafkaJSProtocolError, KafkaMessage, Message } from '../../../src/entry/kafkajs.ts';
import { Clients, Collected, KAFKAJS, KTS, numbered, QUICK_BROKER } from './support/libraries.ts';

let broker: Broker;
let topics = 0;
beforeAll(async () => {
  broker = await startBroker({ properties: QUICK_BROKER });
});
afterAll(() => broker.stop());

const STRICT_TOPIC = { 'cleanup.policy': 'compact', 'max.message.bytes': '2000', 'segment.bytes': '1048576' };
const FAULTS = {
  INVALID_RECORD: { key: null },
  INVALID_TIMESTAMP: { timestamp: '99999999999999' },
  MESSAGE_TOO_LARGE: { value: 'x'.repeat(3_000) },
} as const;

describe.each([
  ['kts', KTS],
  ['kafkajs', KAFKAJS],
])('with %s', (name, library) => {
  async function setUp(configs: Record<string, string> = {}) {
    const topic = `topic-${topics++}`;
    const configEntries = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
    const admin = await new Clients(KTS, broker.bootstrapServers).admin();
    await admin.createTopics({ topics: [{ topic, configEntries }] });
    return { topic, clients: new Clients(library, broker.bootstrapServers) };
  }

  it.each([
    [-1, 0],
    [1, 0],
    [-1, 1],
  ] as const)('only the rejected sends fail, with acks %i and codec %i', async (acks, compression) => {
    const { topic, clients } = await setUp(STRICT_TOPIC);
    const producer = await clients.producer();
    const random = new Seeded(`${acks} ${compression}`);
    const faults = Object.entries(FAULTS).slice(0, compression === 0 ? 3 : 2);
    const sends = Array.from({ length: 60 }, (_, index) => {
      const [type, fault] = random.chance(0.3) && index < 59 ? random.pick(faults) : [];
      const valid = (part: number): Message => ({ key: `${index}.${part}`, value: 'v' });
      // kts may divide a send that is too large, and store its other messages.
      const others = type === 'MESSAGE_TOO_LARGE' || random.chance(0.5) ? [] : [valid(0)];
      return { type, messages: [...others, { ...valid(1), ...fault }] };
    });
    const outcomes = await Promise.all(
      sends.map(({ messages }) =>
        producer.send({ topic, acks, compression, messages }).then(
          ([result]) => Number(result?.baseOffset),
          (error: KafkaJSProtocolError) => error.type,
        ),
      ),
    );
    expect(outcomes.map((outcome) => (typeof outcome === 'string' ? outcome : undefined))).toEqual(
      sends.map(({ type }) => type),
    );
    const accepted = sends.flatMap(({ type, messages }) => (type === undefined ? messages.map(({ key }) => key) : []));
    const stored = (await clients.read(topic, accepted.length)).map(({ message }) => String(message.key));
    // kafkajs does not keep the order of concurrent sends.
    expect(name === 'kts' ? stored : stored.toSorted()).toEqual(name === 'kts' ? accepted : accepted.toSorted());
    for (const [index, offset] of outcomes.entries()) {
      if (typeof offset === 'number') expect(stored[offset]).toBe(sends[index]?.messages[0]?.key);
    }
  });

  const textOf = ({ key, value, headers }: KafkaMessage) => `${key} ${value} ${headers?.['h']}`;

  it.each(['key', 'value', 'header'])('a handler that overwrites a %s gets the original on a retry', async (part) => {
    const { topic, clients } = await setUp();
    const messages = numbered(3).map((message) => ({ ...message, key: 'k', headers: { h: 'h' } }));
    await (await clients.producer()).send({ topic, messages });
    const consumer = await clients.consumer(topic);
    const seen = new Collected<string>();
    consumer.on(consumer.events.CRASH, ({ payload }) => seen.add(payload.error.message));
    await consumer.run({
      eachMessage: async ({ message }) => {
        seen.add(textOf(message));
        const { key, value, headers } = message;
        ({ key, value, header: headers?.['h'] as Buffer })[part]?.fill(0);
        if (seen.items.length === 2) throw new Error('try again');
      },
    });
    expect(await seen.atLeast(4)).toEqual(['k 0 h', 'k 1 h', 'k 1 h', 'k 2 h']);
  });

  it.each(['at once', 'in the next call'])('a batch handler may overwrite unresolved messages %s', async (when) => {
    const { topic, clients } = await setUp();
    await (await clients.producer()).send({ topic, messages: numbered(3) });
    const consumer = await clients.consumer(topic);
    const seen = new Collected<string>();
    consumer.on(consumer.events.CRASH, ({ payload }) => seen.add(payload.error.message));
    let previous: KafkaMessage[] = [];
    await consumer.run({
      eachBatchAutoResolve: false,
      eachBatch: async ({ batch: { messages }, resolveOffset }) => {
        for (const { value } of previous) value?.fill(0);
        seen.add(String(messages[0]?.value));
        resolveOffset(messages[0]?.offset as string);
        previous = messages;
        if (when === 'at once') for (const { value } of messages) value?.fill(0);
      },
    });
    expect(await seen.until((items) => items.length === 3 || items.some((item) => item.length > 1))).toEqual([
      '0',
      '1',
      '2',
    ]);
  });
});
