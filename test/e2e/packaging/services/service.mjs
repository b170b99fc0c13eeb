// A service that uses the parts of the library that load code on demand. It is bundled, and run without node_modules.
import assert from 'node:assert/strict';
import { ConfigError, compileRecordFilter, connect, serdes } from 'kts/client';
import { CompressionTypes, Kafka } from 'kts/kafkajs';
import { SchemaDataError, SchemaRegistry } from 'kts/schemas';

const CODECS = ['gzip', 'snappy', 'lz4', 'zstd'];
const SCHEMAS = {
  AVRO: '{"type":"record","name":"Order","fields":[{"name":"item","type":"string"}]}',
  PROTOBUF: 'syntax = "proto3"; message Order { string item = 1; }',
  JSON: '{"type":"object","properties":{"item":{"type":"string","pattern":"^(t|e|a)+$"}}}',
};
const PADDING = 'x'.repeat(2000);

async function useSchemas(url, topic) {
  const registry = new SchemaRegistry(url);
  for (const [type, schema] of Object.entries(SCHEMAS)) {
    const { serialize } = await registry.serializer({ topic: `${topic}-${type}`, schema: { type, schema } });
    assert.equal((await registry.deserialize(serialize({ item: 'tea' }))).item, 'tea');
    assert.throws(() => serialize({ item: type === 'JSON' ? 'coffee' : [] }), SchemaDataError);
  }
}

/** Sends a record with each codec, and lets the worker move the last one to the dead-letter topic. */
async function useClient(client, topic) {
  await client.createTopics([{ name: topic }, { name: `${topic}-dlt` }]);
  for (const compression of CODECS) {
    const producer = client.producer({
      compression,
      valueSerializer: (_topic, data) => Buffer.from(JSON.stringify(data)),
    });
    await producer.send({ topic, key: 'k', value: { compression, padding: PADDING } });
  }
  assert.throws(() => client.consumer({ valueDeserializer: (bytes) => bytes.toString() }), ConfigError);
  const seen = [];
  client.worker({
    groupId: topic,
    topics: [topic],
    offsetReset: 'earliest',
    maxAttempts: 1,
    deadLetterTopic: true,
    valueDeserializer: serdes.json.deserialize,
    handler: ({ value }) => {
      if (seen.push(value.compression) === CODECS.length) throw new ConfigError('rejected');
    },
  });
  const consumer = client.consumer({ offsetReset: 'earliest' });
  consumer.assign([{ topic: `${topic}-dlt`, partition: 0 }]);
  const [letter] = await consumer.poll(60_000);
  assert.deepEqual(seen, CODECS);
  assert.equal(String(letter.headers.find(({ key }) => key === 'kafka_dlt-exception-fqcn').value), 'ConfigError');
  assert.ok((await compileRecordFilter('value.compression ~ "^z.+d$"'))(letter));
}

async function useKafkaJs(kafka, topic) {
  const producer = kafka.producer();
  await producer.connect();
  for (const codec of ['GZIP', 'Snappy', 'LZ4', 'ZSTD']) {
    await producer.send({ topic, compression: CompressionTypes[codec], messages: [{ key: codec, value: PADDING }] });
  }
  await producer.disconnect();
  const consumer = kafka.consumer({ groupId: `${topic}-kafkajs` });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  const { promise, resolve } = Promise.withResolvers();
  await consumer.run({ eachMessage: async ({ message }) => String(message.key) === 'ZSTD' && resolve(message.value) });
  assert.equal(String(await promise), PADDING);
  await consumer.disconnect();
}

export async function serve() {
  const { secureBroker, registryUrl, ca } = JSON.parse(process.env.CLUSTER);
  const topic = `orders-${crypto.randomUUID()}`;
  const sasl = { mechanism: 'scram-sha-256', username: 'service', password: 'secret' };
  const client = connect({ bootstrapServers: secureBroker, tls: { ca }, sasl, logger: null });
  await useSchemas(registryUrl, topic);
  await useClient(client, topic).finally(() => client.close());
  const plain = { ...sasl, mechanism: 'plain' };
  await useKafkaJs(new Kafka({ brokers: [secureBroker], ssl: { ca }, sasl: plain, logLevel: 1 }), topic);
  return 'served';
}
