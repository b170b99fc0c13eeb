/** Tests the authentication methods with kafkajs. ways.py describes the input and output. */
import fs from 'node:fs';
import process from 'node:process';
import kafkajs from 'kafkajs';

const { Kafka, logLevel } = kafkajs;

function clientOf(way) {
  const file = (name) => (way[name] === undefined ? undefined : fs.readFileSync(way[name], 'utf8'));
  const password = { username: way.user, password: way.password };
  const token = { oauthBearerProvider: async () => ({ value: way.token }) };
  const sasl = { mechanism: way.mechanism?.toLowerCase(), ...(way.token === undefined ? password : token) };
  return new Kafka({
    brokers: [way.bootstrap],
    ssl: { ca: file('authority'), cert: file('certificate'), key: file('key') },
    ...(way.mechanism === undefined ? {} : { sasl }),
    connectionTimeout: 30_000,
    authenticationTimeout: 30_000,
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 100, retries: 4 },
  });
}

async function write(kafka, { topic, group }) {
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: [{ value: group }] });
  await producer.disconnect();
}

async function read(kafka, { topic, group }) {
  const consumer = kafka.consumer({ groupId: group });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error));
    const eachMessage = async ({ message }) => {
      if (message.value?.toString() === group) resolve();
    };
    consumer.run({ eachMessage }).catch(reject);
  });
  return 'read its own record';
}

async function use(way) {
  const kafka = clientOf(way);
  if (way.does.includes('write')) await write(kafka, way);
  return read(kafka, way);
}

await Promise.all(
  JSON.parse(process.argv[2]).map(async (way) => {
    const outcome = await use(way).catch((error) => `${error.name}: ${error.message}`);
    console.log(JSON.stringify({ name: way.name, outcome }));
  }),
);
process.exit(0);
