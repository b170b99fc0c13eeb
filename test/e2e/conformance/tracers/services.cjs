// Services that handle one request each. The tracer's file defines `inSpan` and `flushSpans`.
const { BROKER, TOPIC: topic } = process.env;
const query = () => inSpan('query', async () => {});

async function withKafkajs({ Kafka }, produce, configOf) {
  const kafka = new Kafka({ brokers: [BROKER], logLevel: 0, connectionTimeout: 30_000 });
  const producer = kafka.producer(produce === transact ? { transactionalId: topic, idempotent: true } : {});
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await inSpan('request', () => produce(producer, { topic, messages: [{ key: 'k', value: 'v' }] }));
  await new Promise((resolve, reject) => consumer.run(configOf(() => query().then(resolve))).catch(reject));
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
}

const send = (producer, record) => producer.send(record);

async function transact(producer, record) {
  const transaction = await producer.transaction();
  await transaction.sendBatch({ topicMessages: [record] });
  await transaction.commit();
}

const SERVICES = {
  message: (library) => withKafkajs(library, send, (eachMessage) => ({ eachMessage })),
  batch: (library) => withKafkajs(library, transact, (eachBatch) => ({ eachBatch })),
  worker: (library) =>
    withKafkajs(library, send, (handle) => ({
      worker: {},
      eachMessage: (payload) => {
        payload.send({ topic: 'output', messages: [{ value: 'v' }] });
        return handle();
      },
    })),
  async untraced({ connect }) {
    const [plain, client] = [false, true].map((tracing) => connect({ bootstrapServers: BROKER, tracing }));
    await plain.producer().sendAll(topic, [{ value: '0' }, { value: '1' }]);
    const consumer = client.consumer();
    consumer.assign([{ topic, partition: 0, offset: 0 }]);
    for (const record of await consumer.poll(30_000)) await consumer.trace(record, () => {});
    await Promise.all([plain.close(), client.close()]);
  },
  async client({ connect }) {
    const client = connect({ bootstrapServers: BROKER });
    await inSpan('request', () => client.producer().send({ topic, key: 'k', value: 'v' }));
    await new Promise((resolve) => {
      const handler = (_record, context) => {
        context.send({ topic: 'output', value: 'v' });
        return query().then(resolve);
      };
      client.worker({ groupId: topic, topics: [topic], offsetReset: 'earliest', handler });
    });
    await client.close();
  },
};

module.exports = (library) => SERVICES[process.env.SERVICE](library).then(flushSpans);
