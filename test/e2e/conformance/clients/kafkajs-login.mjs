/** Tests the authentication methods with kafkajs. login_cases.py describes the input and output. */
import fs from 'node:fs';
import process from 'node:process';
import kafkajs from 'kafkajs';

const { Kafka, logLevel } = kafkajs;

function clientOf(login) {
  const file = (name) => (login[name] === undefined ? undefined : fs.readFileSync(login[name], 'utf8'));
  const password = { username: login.user, password: login.password };
  const token = { oauthBearerProvider: async () => ({ value: login.token }) };
  const sasl = { mechanism: login.mechanism?.toLowerCase(), ...(login.token === undefined ? password : token) };
  return new Kafka({
    brokers: [login.bootstrap],
    ssl: { ca: file('authority'), cert: file('certificate'), key: file('key') },
    ...(login.mechanism === undefined ? {} : { sasl }),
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

async function use(login) {
  const kafka = clientOf(login);
  if (login.does.includes('write')) await write(kafka, login);
  return read(kafka, login);
}

await Promise.all(
  JSON.parse(process.argv[2]).map(async (login) => {
    const outcome = await use(login).catch((error) => `${error.name}: ${error.message}`);
    console.log(JSON.stringify({ name: login.name, outcome }));
  }),
);
process.exit(0);
