/** Compares the errors for unusable topics with those of kafkajs. */
import { afterAll, describe, expect, it } from 'vitest';
import { startCluster } from '../../../src/entry/testing.ts';
import { Clients, KAFKAJS, KTS, type Library } from './support/libraries.ts';

const cluster = await startCluster({
  timeoutMs: 60_000,
  topics: ['denied', 'read-only'],
  sasl: 'plain',
  users: ['app'],
  acls: [
    ...[{ topic: '*' }, { group: '*' }, { transactionalId: '*' }].map((all) => ({
      user: 'app',
      operations: ['All'],
      ...all,
    })),
    { user: 'app', operations: ['All'], topic: 'denied', deny: true },
    { user: 'app', operations: ['Write'], topic: 'read-only', deny: true },
  ],
});
afterAll(() => cluster.stop());

type Call = (clients: Clients, topic: string) => Promise<unknown>;

const messages = [{ value: 'v' }];
const NO_CREATION = { allowAutoTopicCreation: false };
const send: Call = async (clients, topic) => (await clients.producer(NO_CREATION)).send({ topic, messages });
const CALLS: Record<string, Call> = {
  send,
  'sendBatch with topic creation': async (clients, topic) =>
    (await clients.producer()).sendBatch({ topicMessages: [{ topic, messages }] }),
  'a transactional send': async (clients, topic) => {
    const producer = await clients.producer({ transactionalId: crypto.randomUUID(), idempotent: true });
    return (await producer.transaction()).send({ topic, messages });
  },
  subscribe: (clients, topic) => clients.consumer(topic, NO_CREATION),
  fetchTopicMetadata: async (clients, topic) => (await clients.admin()).fetchTopicMetadata({ topics: [topic] }),
  fetchTopicOffsets: async (clients, topic) => (await clients.admin()).fetchTopicOffsets(topic),
  fetchTopicOffsetsByTimestamp: async (clients, topic) =>
    (await clients.admin()).fetchTopicOffsetsByTimestamp(topic, 0),
  fetchOffsets: async (clients, topic) => (await clients.admin()).fetchOffsets({ groupId: 'g', topics: [topic] }),
  resetOffsets: async (clients, topic) => (await clients.admin()).resetOffsets({ groupId: 'g', topic, earliest: true }),
};

function failureOf(library: Library, call: Call, topic: string) {
  return call(new Clients(library, cluster.bootstrapServers, cluster.clientSettings('app').kafkajs), topic).then(
    () => expect.unreachable(),
    (error) => error,
  );
}

async function compare(call: Call, topic: string): Promise<void> {
  const theirs = await failureOf(KAFKAJS, call, topic);
  const ours = await failureOf(KTS, call, topic);
  const { name, message, retriable, type, cause } = theirs;
  expect([ours.name, ours.message, ours.retriable]).toEqual([name, message, retriable]);
  expect([ours.type, cause && ours.cause.type]).toEqual([type ?? cause.type, cause?.type]);
  expect(ours instanceof KTS.KafkaJSNonRetriableError).toBe(theirs instanceof KAFKAJS.KafkaJSNonRetriableError);
  expect(ours instanceof KTS.KafkaJSProtocolError).toBe(true);
  expect(ours instanceof KTS.KafkaJSCreateTopicError).toBe(false);
}

describe.each(['not valid!', 'denied'])('for the topic %j', (topic) => {
  it.each(Object.entries(CALLS))('%s fails as in kafkajs', (_, call) => compare(call, topic));
});

it('fails as kafkajs does if only the write is denied', () => compare(send, 'read-only'));

it('runs out of retries for a missing topic, as kafkajs does', async () => {
  const call: Call = async (clients, topic) =>
    (await clients.producer({ ...NO_CREATION, retry: { retries: 1 } })).send({ topic, messages });
  for (const library of [KAFKAJS, KTS]) {
    const { name, cause } = await failureOf(library, call, 'missing');
    expect([name, cause.type]).toEqual(['KafkaJSNumberOfRetriesExceeded', 'UNKNOWN_TOPIC_OR_PARTITION']);
  }
});
