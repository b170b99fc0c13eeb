/** A typical kafkajs workload, with the usual codec plugins. */
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import kafkajs from 'kafkajs';
import lz4 from 'lz4-napi';
import snappy from 'snappy';

const [bootstrap, prefix, ...compacted] = process.argv.slice(2);
const TIMEOUT_MS = 30_000;
const topics = ['a', 'b', 'c'].map((name) => `${prefix}-${name}`);
const groupId = `${prefix}-group`;
const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, CompressionCodecs, CompressionTypes } = kafkajs;
const { ConfigResourceTypes, Kafka, logLevel, ResourcePatternTypes } = kafkajs;

CompressionCodecs[CompressionTypes.Snappy] = () => ({
  compress: ({ buffer }) => snappy.compress(buffer),
  decompress: (buffer) => snappy.uncompress(buffer, { asBuffer: true }),
});
CompressionCodecs[CompressionTypes.LZ4] = () => ({
  compress: ({ buffer }) => lz4.compressFrame(buffer),
  decompress: (buffer) => lz4.decompressFrame(buffer),
});
CompressionCodecs[CompressionTypes.ZSTD] = () => ({
  compress: async ({ buffer }) => zstdCompressSync(buffer),
  decompress: async (buffer) => zstdDecompressSync(buffer),
});

const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING, retry: { retries: 8 } });
const admin = kafka.admin();
await admin.connect();

/** Polls for a condition, because Kafka's brokers learn of a topic after its creator does. */
async function until(what, isDone) {
  const end = Date.now() + TIMEOUT_MS;
  while (!(await isDone())) {
    if (Date.now() > end) throw new Error(`${what} did not come about`);
    await sleep(50);
  }
}

function expect(actual, expected) {
  const [found, wanted] = [JSON.stringify(actual), JSON.stringify(expected)];
  if (found !== wanted) throw new Error(`${found.slice(0, 200)} instead of ${wanted.slice(0, 200)}`);
}

async function produce(topic, messages, compression = CompressionTypes.None) {
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages, compression });
  await producer.disconnect();
}

/** A member that reads until it is stopped. */
async function member(group, subscription) {
  const consumer = kafka.consumer({ groupId: group, heartbeatInterval: 300, rebalanceTimeout: 10_000 });
  const found = { messages: [], shares: {}, stop: () => consumer.disconnect() };
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    found.shares = payload.memberAssignment;
  });
  await consumer.connect();
  await consumer.subscribe({ ...subscription, fromBeginning: true });
  await consumer.run({ eachMessage: async ({ topic, message }) => void found.messages.push({ topic, ...message }) });
  return found;
}

const steps = {
  /** Prints the records for the test to compare. */
  async compacted() {
    const consumer = kafka.consumer({ groupId: `${prefix}-compacted`, maxWaitTimeInMs: 50 });
    let hasEnded = false;
    await consumer.connect();
    await consumer.subscribe({ topics: compacted, fromBeginning: true });
    await consumer.run({
      async eachMessage({ topic, message }) {
        console.log(`record ${topic} ${message.offset}`);
        hasEnded = String(message.key) === 'end';
      },
    });
    await until('the last record', () => hasEnded).finally(() => consumer.disconnect());
  },
  async make_topics() {
    const configEntries = [{ name: 'retention.ms', value: '86400000' }];
    await admin.createTopics({ topics: topics.map((topic) => ({ topic, numPartitions: 2, configEntries })) });
    await admin.createPartitions({ topicPartitions: [{ topic: topics[0], count: 4 }] });
  },
  async list_everything() {
    await until('the partitions', async () => {
      const everything = await admin.fetchTopicMetadata();
      const counts = topics.map((name) => everything.topics.find((topic) => topic.name === name)?.partitions.length);
      return counts.join() === '4,2,2';
    });
    const listed = await admin.listTopics();
    expect(
      topics.filter((topic) => !listed.includes(topic)),
      [],
    );
  },
  async describe() {
    expect((await admin.describeCluster()).brokers.length, 1);
  },
  async all_codecs() {
    const codecs = Object.entries(CompressionTypes);
    for (const [name, codec] of codecs) {
      const values = Array.from({ length: 100 }, (_, i) => `${name} ${i} `.repeat(10));
      await produce(
        topics[1],
        values.map((value) => ({ value, partition: 0, headers: { codec: name } })),
        codec,
      );
    }
    const reader = await member(`${prefix}-codecs`, { topic: topics[1] });
    await until('the records', () => reader.messages.length >= 500);
    await reader.stop();
    expect(
      reader.messages.map(({ value, headers }) => [String(value), String(headers.codec)]),
      codecs.flatMap(([name]) => Array.from({ length: 100 }, (_, i) => [`${name} ${i} `.repeat(10), name])),
    );
  },
  async regular_expression() {
    for (const topic of [topics[0], topics[2]]) await produce(topic, [{ value: 'x' }]);
    const reader = await member(`${prefix}-regex`, { topic: new RegExp(`^${prefix}-[ac]$`) });
    await until('both records', () => reader.messages.length >= 2);
    await reader.stop();
    expect(reader.messages.map((message) => message.topic).sort(), [topics[0], topics[2]]);
  },
  async rebalance() {
    const first = await member(groupId, { topic: topics[0] });
    await until('the first record', () => first.messages.length === 1);
    const second = await member(groupId, { topic: topics[0] });
    const shares = () => [first, second].map((one) => one.shares[topics[0]]?.length).join();
    await until('a share for each', () => shares() === '2,2');
    await produce(
      topics[0],
      Array.from({ length: 80 }, (_, i) => ({ value: `${i}`, partition: i % 4 })),
    );
    await until('all records', () => first.messages.length === 41 && second.messages.length === 40);
    expect((await admin.describeGroups([groupId])).groups[0].state, 'Stable');
    await second.stop();
    await first.stop();
  },
  async group_offsets() {
    expect(
      (await admin.listGroups()).groups.some((group) => group.groupId === groupId),
      true,
    );
    const sum = async () => {
      const [{ partitions }] = await admin.fetchOffsets({ groupId, topics: [topics[0]] });
      return partitions.reduce((total, { offset }) => total + Number(offset), 0);
    };
    expect(await sum(), 81);
    const partitions = [0, 1, 2, 3].map((partition) => ({ partition, offset: '5' }));
    await admin.setOffsets({ groupId, topic: topics[0], partitions });
    expect(await sum(), 20);
    await admin.deleteGroups([groupId]);
  },
  async offsets() {
    const ends = await admin.fetchTopicOffsets(topics[1]);
    expect(ends.find(({ partition }) => partition === 0).high, '500');
    const later = await admin.fetchTopicOffsetsByTimestamp(topics[1], 1);
    expect(later.find(({ partition }) => partition === 0).offset, '0');
  },
  async configs() {
    const resource = { type: ConfigResourceTypes.TOPIC, name: topics[1] };
    const configEntries = [{ name: 'retention.ms', value: '5000000' }];
    await admin.alterConfigs({ validateOnly: false, resources: [{ ...resource, configEntries }] });
    await until('the change', async () => {
      const { resources } = await admin.describeConfigs({ includeSynonyms: false, resources: [resource] });
      return resources[0].configEntries.find((entry) => entry.configName === 'retention.ms').configValue === '5000000';
    });
    const broker = { type: ConfigResourceTypes.BROKER, name: '1' };
    await admin.describeConfigs({ includeSynonyms: true, resources: [broker] });
  },
  async acls() {
    const every = {
      resourceType: AclResourceTypes.ANY,
      resourcePatternType: ResourcePatternTypes.ANY,
      operation: AclOperationTypes.ANY,
      permissionType: AclPermissionTypes.ANY,
    };
    await admin.describeAcls(every).catch((error) => expect(error.type, 'SECURITY_DISABLED'));
  },
  async delete() {
    await admin.deleteTopicRecords({ topic: topics[1], partitions: [{ partition: 0, offset: '100' }] });
    await admin.deleteTopics({ topics });
    await until('the end of the topics', async () => {
      const left = await admin.listTopics();
      return !topics.some((topic) => left.includes(topic));
    });
  },
};

for (const [name, work] of Object.entries(steps)) {
  try {
    await work();
    console.log(`ok ${name}`);
  } catch (error) {
    console.error(error);
    console.log(`failed ${name}: ${String(error).replaceAll(/\s+/g, ' ').slice(0, 300)}`);
  }
}
await admin.disconnect();
