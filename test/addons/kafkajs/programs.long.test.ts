// Runs the same programs on kafkajs and on kts/kafkajs, and both libraries in one group.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import type { IMemberAssignment } from '../../../src/entry/kafkajs.ts';
import { Clients, Collected, KAFKAJS, KTS, type Library, numbered, QUICK_BROKER } from './support/libraries.ts';
import { PROGRAMS } from './support/programs.ts';

let broker: Broker;
let topics = 0;
beforeAll(async () => {
  broker = await startBroker({ properties: QUICK_BROKER });
});
afterAll(() => broker.stop());

describe('a program gives the same results on both libraries', () => {
  it.each(Object.entries(PROGRAMS))('%s', async (_, program) => {
    const run = async (library: Library) => {
      const topic = `topic-${topics++}`;
      const result = await program(new Clients(library, broker.bootstrapServers), topic);
      return JSON.parse(JSON.stringify(result).replaceAll(topic, 'TOPIC'));
    };
    expect(await run(KTS)).toEqual(await run(KAFKAJS));
  });
});

describe('a group with members of both libraries', () => {
  it.each([
    ['kafkajs', [KAFKAJS, KTS]],
    ['kts', [KTS, KAFKAJS]],
  ])('shares and hands over its partitions under a %s leader', async (_, libraries) => {
    const topic = `topic-${topics++}`;
    const clients = new Clients(KTS, broker.bootstrapServers);
    await clients.createTopic(topic, 4);
    const seen = new Collected<{ member: number; value: number }>();
    const members = [];
    for (const [member, library] of libraries.entries()) {
      const consumer = await new Clients(library, broker.bootstrapServers).consumer(topic);
      const joins = new Collected<IMemberAssignment>();
      consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => joins.add(payload.memberAssignment));
      await consumer.run({ eachMessage: async ({ message }) => seen.add({ member, value: Number(message.value) }) });
      members.push({ consumer, joins });
    }
    for (const { joins } of members) await joins.until((all) => all.at(-1)?.[topic]?.length === 2);
    const producer = await clients.producer();
    const messages = numbered(16, 4);
    await producer.send({ topic, messages: messages.slice(0, 8) });
    expect((await seen.atLeast(8)).filter(({ member }) => member === 0)).toHaveLength(4);

    await members[0]!.consumer.disconnect();
    await producer.send({ topic, messages: messages.slice(8) });
    const values = (await seen.atLeast(16)).map(({ value }) => value);
    expect(values.toSorted((a, b) => a - b)).toEqual(messages.map(({ value }) => Number(value)));
  });
});
