/** Typical kafkajs programs. Each returns everything that it observed, so that two libraries can be compared. */
import type { KafkaJSProtocolError, KafkaMessage } from '../../../../src/entry/kafkajs.ts';
import { type Clients, Collected, numbered } from './libraries.ts';

type Program = (clients: Clients, topic: string) => Promise<unknown>;

const byPartition = <T extends { partition: number }>(list: readonly T[]) =>
  list.toSorted((a, b) => a.partition - b.partition);

/** The producer fields of `batchContext` differ, because only kts is idempotent by default. */
function fieldsOf(message: KafkaMessage): object {
  const { batchContext, ...fields } = message as KafkaMessage & { batchContext: object };
  return { ...fields, batchContext: Object.keys(batchContext).sort() };
}

function failureOf(error: KafkaJSProtocolError): object {
  const { name, message, retriable, type, code } = error;
  return { name, message, retriable, type, code };
}

const outboxRelay: Program = async (clients, topic) => {
  await clients.createTopic(topic, 3);
  const producer = await clients.producer({ idempotent: true, maxInFlightRequests: 1 });
  const results = [];
  for (const compression of [clients.library.CompressionTypes.GZIP, clients.library.CompressionTypes.None]) {
    const messages = Array.from({ length: 12 }, (_, row) => ({
      key: `customer-${row % 7}`,
      value: row === 5 ? null : JSON.stringify({ row, name: 'Zoë' }),
      timestamp: String(4_000_000_000 + row),
      headers: { type: 'created', tags: ['a', Buffer.from('b')] },
    }));
    results.push(byPartition(await producer.sendBatch({ topicMessages: [{ topic, messages }], compression })));
  }
  const stored = await clients.read(topic, 24);
  return { results, stored: stored.map(({ partition, message }) => ({ partition, ...fieldsOf(message) })) };
};

const batchLoader: Program = async (clients, topic) => {
  await clients.createTopic(topic);
  await (await clients.producer()).send({ topic, messages: numbered(10) });
  const consumer = await clients.consumer(topic);
  const log = new Collected<unknown>();
  consumer.on(consumer.events.COMMIT_OFFSETS, ({ payload }) => log.add(payload.topics));
  await consumer.run({
    autoCommit: false,
    eachBatchAutoResolve: false,
    eachBatch: async ({ batch, resolveOffset, uncommittedOffsets, commitOffsetsIfNecessary, heartbeat, isStale }) => {
      const page = batch.messages.slice(0, 4);
      log.add([
        page.map(({ value }) => String(value)),
        batch.firstOffset(),
        batch.lastOffset(),
        batch.offsetLag(),
        batch.offsetLagLow(),
        isStale(),
      ]);
      resolveOffset(page.at(-1)!.offset);
      await heartbeat();
      await commitOffsetsIfNecessary(uncommittedOffsets());
    },
  });
  await log.atLeast(6);
  await consumer.stop();
  return [log.items, await (await clients.admin()).fetchOffsets({ groupId: topic, topics: [topic] })];
};

const exactlyOncePipeline: Program = async (clients, topic) => {
  const output = `${topic}-out`;
  await Promise.all([clients.createTopic(topic), clients.createTopic(output)]);
  await (await clients.producer()).send({ topic, messages: numbered(3) });
  const producer = await clients.producer({ transactionalId: topic, idempotent: true, maxInFlightRequests: 1 });
  const consumer = await clients.consumer(topic);
  const attempts = new Collected<string>();
  await consumer.run({
    autoCommit: false,
    eachMessage: async ({ partition, message }) => {
      const transaction = await producer.transaction();
      await transaction.send({ topic: output, messages: [{ value: `${message.value}!` }] });
      const partitions = [{ partition, offset: String(Number(message.offset) + 1) }];
      await transaction.sendOffsets({ consumerGroupId: topic, topics: [{ topic, partitions }] });
      const mustFail = attempts.items.length === 1;
      await (mustFail ? transaction.abort() : transaction.commit());
      attempts.add(`${message.offset} ${transaction.isActive()}`);
      if (mustFail) throw new Error('the database is down');
    },
  });
  await attempts.atLeast(4);
  const written = (await clients.read(output, 3)).map(({ message }) => `${message.offset} ${message.value}`);
  return { attempts: attempts.items, written };
};

const fragileWorker: Program = async (clients, topic) => {
  await clients.createTopic(topic);
  await (await clients.producer()).send({ topic, messages: numbered(3) });
  const consumer = await clients.consumer(topic, { retry: { retries: 4, initialRetryTime: 10 } });
  const log = new Collected<unknown>();
  const crashes = new Collected<unknown>();
  consumer.on(consumer.events.CRASH, ({ payload: { error, restart } }) => {
    crashes.add([failureOf(error as KafkaJSProtocolError), (error.cause as Error | undefined)?.message, restart]);
  });
  await consumer.run({
    eachMessage: async ({ message }) => {
      log.add(message.offset);
      if (message.offset === '1' && crashes.items.length === 0) throw new Error('try again');
      if (message.offset === '2') throw new TypeError('a bug');
    },
  });
  await crashes.atLeast(2);
  return [log.items, crashes.items, await (await clients.admin()).fetchOffsets({ groupId: topic })];
};

const operationsScript: Program = async (clients, topic) => {
  await clients.createTopic(topic, 2);
  const admin = await clients.admin();
  await (await clients.producer()).send({ topic, messages: numbered(8, 2) });
  const resource = { type: clients.library.ConfigResourceTypes.TOPIC, name: topic };
  const groupId = topic;
  await admin.fetchTopicOffsets(topic);
  await admin.deleteTopicRecords({ topic, partitions: [{ partition: 1, offset: '2' }] });
  await admin.setOffsets({ groupId, topic, partitions: [{ partition: 0, offset: '3' }] });
  const offsets = async () => byPartition((await admin.fetchOffsets({ groupId, topics: [topic] }))[0]!.partitions);
  return [
    await admin.createTopics({ topics: [{ topic }] }),
    await admin
      .createTopics({ topics: [{ topic: 'no spaces' }] })
      .catch((error) => [failureOf(error), error.errors.map(failureOf)]),
    await admin
      .fetchTopicMetadata({ topics: [topic] })
      .then(({ topics }) => topics[0]!.partitions.toSorted((a, b) => a.partitionId - b.partitionId)),
    byPartition(await admin.fetchTopicOffsets(topic)),
    await offsets(),
    await admin.resetOffsets({ groupId, topic, earliest: true }).then(offsets),
    await admin
      .describeConfigs({ resources: [{ ...resource, configNames: ['cleanup.policy'] }], includeSynonyms: true })
      .then(({ resources }) => resources),
    await admin
      .alterConfigs({
        resources: [{ ...resource, configEntries: [{ name: 'retention.ms', value: '1000' }] }],
        validateOnly: true,
      })
      .then(({ resources }) => resources),
    // kafkajs joins a group to set its offsets, which gives the group a protocol type.
    await admin.describeGroups([groupId]).then(({ groups }) => groups.map((group) => ({ ...group, protocolType: '' }))),
    await admin.deleteGroups([groupId]),
    await admin.deleteGroups([groupId]).catch((error) => error.name),
    await admin.listPartitionReassignments({}).then(({ topics }) => topics),
  ];
};

export const PROGRAMS: Readonly<Record<string, Program>> = {
  'an outbox relay': outboxRelay,
  'a batch loader that commits page by page': batchLoader,
  'an exactly-once pipeline': exactlyOncePipeline,
  'a worker that fails, restarts and crashes': fragileWorker,
  'an operations script': operationsScript,
};
