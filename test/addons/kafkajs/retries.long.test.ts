// Compares the errors of both libraries when a broker keeps failing one kind of request.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import type { Admin, Consumer, Kafka, Producer, ProducerConfig, Transaction } from '../../../src/entry/kafkajs.ts';
import { type Fault, startFaultyProxy } from './support/faulty-proxy.ts';
import { KAFKAJS, KTS, type Library, QUICK_BROKER } from './support/libraries.ts';

let broker: Broker;
let direct: Admin;
let topics = 0;

beforeAll(async () => {
  broker = await startBroker({ properties: QUICK_BROKER });
  const kafka = new KTS.Kafka({ brokers: [broker.bootstrapServers], logLevel: 0 });
  direct = kafka.admin();
  // Load both coordinators, which would use up the few retries of a test.
  const producer = kafka.producer({ transactionalId: 'first' });
  const transaction = await producer.transaction();
  await send(transaction, 'first');
  await sendOffsets(transaction, 'first');
  await transaction.commit();
  await producer.disconnect();
});

afterAll(async () => {
  await direct.disconnect();
  await broker.stop();
});

type Open = <T extends Admin | Producer | Consumer>(client: T) => Promise<T>;
type Call<T> = (client: T, topic: string) => Promise<unknown>;
/** Prepares a client while the broker works, and returns the call that fails. */
type Program = (kafka: Kafka, open: Open, topic: string) => Promise<() => Promise<unknown>>;

const partitions = [{ partition: 0, offset: '0' }];
const send: Call<Pick<Producer, 'send'>> = (sender, topic) => sender.send({ topic, messages: [{ value: 'v' }] });
const sendOffsets: Call<Transaction> = (one, topic) =>
  one.sendOffsets({ consumerGroupId: topic, topics: [{ topic, partitions }] });

const admin =
  (call: Call<Admin>): Program =>
  async (kafka, open, topic) => {
    const client = await open(kafka.admin());
    return () => call(client, topic);
  };
const producer =
  (call: Call<Producer>, config: ProducerConfig = {}): Program =>
  async (kafka, open, topic) => {
    const client = await open(kafka.producer(config));
    return () => call(client, topic);
  };
const transaction =
  (call: Call<Transaction>): Program =>
  async (kafka, open, topic) => {
    const begun = await (await open(kafka.producer({ transactionalId: topic }))).transaction();
    await send(begun, topic);
    return () => call(begun, topic);
  };
const consumer =
  (call: Call<Consumer>, isRunning = false): Program =>
  async (kafka, open, topic) => {
    const client = await open(kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100, retry: RETRY }));
    if (isRunning) {
      await client.subscribe({ topic });
      await client.run({ autoCommit: false, eachMessage: async () => {} });
    }
    return () => call(client, topic);
  };

const RETRY = { retries: 2, initialRetryTime: 50 };
const ACL = {
  resourceType: 2,
  resourceName: 't',
  resourcePatternType: 3,
  principal: 'User:a',
  host: '*',
  operation: 3,
  permissionType: 3,
} as const;
const COORDINATOR = ['FindCoordinator COORDINATOR_NOT_AVAILABLE'];
const TOPIC = ['Metadata LEADER_NOT_AVAILABLE', 'Metadata UNKNOWN_TOPIC_OR_PARTITION'];
const of = (api: string, ...faults: Fault[]): string[] => faults.map((fault) => `${api} ${fault}`);
const PRODUCE = of(
  'Produce',
  'NOT_ENOUGH_REPLICAS',
  'NOT_LEADER_OR_FOLLOWER',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'REQUEST_TIMED_OUT',
  'CORRUPT_MESSAGE',
  'MESSAGE_TOO_LARGE',
  'close',
);
const OFFSETS = [...TOPIC, ...of('ListOffsets', 'UNKNOWN_TOPIC_OR_PARTITION', 'NOT_LEADER_OR_FOLLOWER')];
const ofController = (api: string) => of(api, 'NOT_CONTROLLER', 'REQUEST_TIMED_OUT');
const ofCoordinator = (api: string) => of(api, 'COORDINATOR_LOAD_IN_PROGRESS', 'NOT_COORDINATOR');

const CASES: Record<string, [Program, string[]]> = {
  send: [producer(send), [...PRODUCE, ...TOPIC]],
  'send with acks 1': [
    producer((one, topic) => one.send({ topic, acks: 1, compression: 1, messages: [{ value: 'v' }] })),
    of('Produce', 'NOT_LEADER_OR_FOLLOWER'),
  ],
  'send without retries': [producer(send, { retry: { retries: 0 } }), of('Produce', 'NOT_ENOUGH_REPLICAS')],
  transaction: [
    producer((one) => one.transaction(), { transactionalId: 'tx' }),
    [...COORDINATOR, ...ofCoordinator('InitProducerId'), 'InitProducerId CONCURRENT_TRANSACTIONS'],
  ],
  'transaction.send': [transaction(send), PRODUCE],
  'transaction.sendOffsets': [
    transaction(sendOffsets),
    [...ofCoordinator('TxnOffsetCommit'), 'TxnOffsetCommit UNKNOWN_TOPIC_OR_PARTITION'],
  ],
  'transaction.commit': [transaction((one) => one.commit()), ofCoordinator('EndTxn')],
  'transaction.abort': [transaction((one) => one.abort()), ofCoordinator('EndTxn')],
  subscribe: [consumer((one, topic) => one.subscribe({ topic })), TOPIC],
  commitOffsets: [
    consumer((one, topic) => one.commitOffsets([{ topic, partition: 0, offset: '0' }]), true),
    [
      ...ofCoordinator('OffsetCommit'),
      ...of('OffsetCommit', 'REQUEST_TIMED_OUT', 'UNKNOWN_TOPIC_OR_PARTITION', 'close'),
    ],
  ],
  describeGroup: [consumer((one) => one.describeGroup()), [...COORDINATOR, ...ofCoordinator('DescribeGroups')]],
  createTopics: [admin((one, topic) => one.createTopics({ topics: [{ topic }] })), ofController('CreateTopics')],
  deleteTopics: [
    admin((one, topic) => one.deleteTopics({ topics: [topic] })),
    [...ofController('DeleteTopics'), 'DeleteTopics UNKNOWN_TOPIC_OR_PARTITION'],
  ],
  createPartitions: [
    admin((one, topic) => one.createPartitions({ topicPartitions: [{ topic, count: 2 }] })),
    [...ofController('CreatePartitions'), 'CreatePartitions UNKNOWN_TOPIC_OR_PARTITION'],
  ],
  fetchTopicMetadata: [admin((one, topic) => one.fetchTopicMetadata({ topics: [topic] })), TOPIC],
  fetchTopicOffsets: [admin((one, topic) => one.fetchTopicOffsets(topic)), OFFSETS],
  fetchTopicOffsetsByTimestamp: [admin((one, topic) => one.fetchTopicOffsetsByTimestamp(topic, 0)), OFFSETS],
  deleteTopicRecords: [
    admin((one, topic) => one.fetchTopicOffsets(topic).then(() => one.deleteTopicRecords({ topic, partitions }))),
    of('DeleteRecords', 'NOT_LEADER_OR_FOLLOWER', 'REQUEST_TIMED_OUT', 'POLICY_VIOLATION'),
  ],
  fetchOffsets: [
    admin((one, topic) => one.fetchOffsets({ groupId: topic, topics: [topic] })),
    [...COORDINATOR, 'Metadata LEADER_NOT_AVAILABLE', ...ofCoordinator('OffsetFetch')],
  ],
  // The call fails before it reaches the injected fault.
  'fetchOffsets of a missing topic': [
    admin((one, groupId) => one.fetchOffsets({ groupId, topics: ['missing'] })),
    of('OffsetFetch', 'NOT_COORDINATOR'),
  ],
  setOffsets: [
    admin((one, topic) => one.setOffsets({ groupId: topic, topic, partitions })),
    [...TOPIC, ...ofCoordinator('DescribeGroups')],
  ],
  resetOffsets: [
    admin((one, topic) => one.resetOffsets({ groupId: topic, topic, earliest: true })),
    [...TOPIC, ...ofCoordinator('DescribeGroups')],
  ],
  describeGroups: [
    admin((one, topic) => one.describeGroups([topic])),
    [...COORDINATOR, ...ofCoordinator('DescribeGroups')],
  ],
  deleteGroups: [admin((one, topic) => one.deleteGroups([topic])), [...COORDINATOR, ...ofCoordinator('DeleteGroups')]],
  listGroups: [admin((one) => one.listGroups()), ['ListGroups COORDINATOR_LOAD_IN_PROGRESS']],
  describeConfigs: [
    admin((one, name) => one.describeConfigs({ resources: [{ type: 2, name }], includeSynonyms: false })),
    ofController('DescribeConfigs'),
  ],
  alterConfigs: [
    admin((one, name) => one.alterConfigs({ resources: [{ type: 2, name, configEntries: [] }], validateOnly: true })),
    ofController('AlterConfigs'),
  ],
  createAcls: [admin((one) => one.createAcls({ acl: [ACL] })), ofController('CreateAcls')],
  describeAcls: [admin((one) => one.describeAcls(ACL)), ofController('DescribeAcls')],
  deleteAcls: [admin((one) => one.deleteAcls({ filters: [ACL] })), ofController('DeleteAcls')],
  alterPartitionReassignments: [
    admin((one, topic) =>
      one.alterPartitionReassignments({ topics: [{ topic, partitionAssignment: [{ partition: 0, replicas: [1] }] }] }),
    ),
    ofController('AlterPartitionReassignments'),
  ],
  listPartitionReassignments: [
    admin((one) => one.listPartitionReassignments({})),
    ofController('ListPartitionReassignments'),
  ],
};

const NO_LEADER =
  'KafkaJSNumberOfRetriesExceeded - retriable=false retryCount=2 cause: KafkaJSProtocolError LEADER_NOT_AVAILABLE retriable=true';
/** Nested retry loops make kafkajs throw the base class, KafkaJSNonRetriableError. */
const DIFFERENCES: Record<string, string> = {
  'send, Metadata LEADER_NOT_AVAILABLE': NO_LEADER,
  'fetchOffsets, Metadata LEADER_NOT_AVAILABLE': NO_LEADER,
};
/**
 * The usual error of kafkajs after a closed connection. It is not compared live: kafkajs races with its own reconnects,
 * and sometimes gives a missing or unconnected broker as the cause.
 */
const CLOSED =
  'KafkaJSNumberOfRetriesExceeded - retriable=false retryCount=2 cause: KafkaJSConnectionError - retriable=true';

type Thrown = Error & { type?: string; retriable?: boolean; retryCount?: number; cause?: Thrown };

function summaryOf({ name, type, retriable, retryCount, cause }: Thrown): string {
  // kts throws the base class of this error.
  const own = `${name.replace('AlterPartitionReassignments', 'Protocol')} ${type ?? '-'} retriable=${retriable}`;
  return retryCount === undefined ? own : `${own} retryCount=${retryCount} cause: ${cause && summaryOf(cause)}`;
}

async function errorOf(library: Library, program: Program, failure: string): Promise<string> {
  const topic = `topic-${topics++}`;
  await direct.createTopics({ topics: [{ topic, numPartitions: 1 }] });
  const proxy = await startFaultyProxy(Number(broker.bootstrapServers.split(':')[1]));
  const timeouts = { requestTimeout: library === KTS ? 3_000 : 30_000, connectionTimeout: 30_000 };
  const { socketFactory } = proxy;
  const kafka = new library.Kafka({
    brokers: [broker.bootstrapServers],
    logLevel: 0,
    retry: RETRY,
    socketFactory,
    ...timeouts,
  });
  const opened: Parameters<Open>[0][] = [];
  const open: Open = async (client) => {
    opened.push(client);
    await client.connect();
    return client;
  };
  try {
    const call = await program(kafka, open, topic);
    proxy.faults.set(...(failure.split(' ') as [string, Fault]));
    return await call().then(() => 'no error', summaryOf);
  } finally {
    proxy.faults.clear();
    await Promise.all(opened.map((client) => client.disconnect()));
    proxy.close();
  }
}

describe('a call that keeps failing', () => {
  const rows = Object.entries(CASES).flatMap(([name, [program, failures]]) =>
    failures.map((one) => [name, one, program] as const),
  );

  it.concurrent.each(rows)('throws the error of kafkajs: %s, %s', async (name, failure, program) => {
    const expected = failure.endsWith(' close') ? CLOSED : await errorOf(KAFKAJS, program, failure);
    // Some calls of kafkajs ignore `retry`, and make the 15 retries that are its default under NODE_ENV=test.
    expect(await errorOf(KTS, program, failure)).toBe(
      DIFFERENCES[`${name}, ${failure}`] ?? expected.replace('=15', '=2'),
    );
  });
});

describe('a consumer whose handler has run out of retries for a send', () => {
  it('crashes and asks to restart, as in kafkajs', async () => {
    const program: Program = async (kafka, open, topic) => {
      const sender = await open(kafka.producer());
      await send(sender, topic);
      const asked = Promise.withResolvers<never>();
      const restartOnFailure = async (error: Error) => {
        asked.reject(error);
        return false;
      };
      const reader = await open(kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100, retry: { restartOnFailure } }));
      await reader.subscribe({ topic, fromBeginning: true });
      return () =>
        Promise.all([asked.promise, reader.run({ eachMessage: async () => void (await send(sender, topic)) })]);
    };
    const failure = 'Produce NOT_ENOUGH_REPLICAS';
    expect(await errorOf(KTS, program, failure)).toBe(await errorOf(KAFKAJS, program, failure));
  });
});
