/** The applications and tools that the cases run. They keep their defaults, unless a case says otherwise. */
import fs from 'node:fs';
import path from 'node:path';
import { type ConsumerRunConfig, Kafka, logLevel, Partitioners, type ProducerConfig } from 'kafkajs';
import { fetchLibrdkafka } from '../../../scripts/foreign-clients.ts';
import type { Client } from '../../../src/entry/client.ts';
import { until } from '../degraded/states.ts';
import { nextPort, type Program, type Scene } from './scene.ts';

function kafkajs({ bootstrap, name }: Scene, retries = 5): Kafka {
  return new Kafka({ brokers: bootstrap.split(','), clientId: name, logLevel: logLevel.NOTHING, retry: { retries } });
}

/** Starts a KafkaJS consumer. The result counts its records, and collects the errors that it crashed with. */
export async function kafkajsConsumer(scene: Scene, config: ConsumerRunConfig = {}, topic = scene.name) {
  const retry = { retries: 2, restartOnFailure: async () => !scene.isClosed };
  const consumer = kafkajs(scene, 2).consumer({ groupId: scene.name, maxWaitTimeInMs: 500, retry });
  const seen = { consumer, records: 0, errors: '' };
  consumer.on(consumer.events.CRASH, ({ payload }) => {
    seen.errors += `${payload.error.message}\n`;
  });
  scene.onClose(() => consumer.disconnect());
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({
    ...config,
    eachMessage: async (payload) => {
      await config.eachMessage?.(payload);
      seen.records++;
    },
  });
  return seen;
}

export async function kafkajsProducer(scene: Scene, config: ProducerConfig = {}) {
  const producer = kafkajs(scene).producer({ createPartitioner: Partitioners.DefaultPartitioner, ...config });
  scene.onClose(() => producer.disconnect());
  await producer.connect();
  return producer;
}

/** Starts a librdkafka consumer. From the offset `slowFrom`, each record takes `workSeconds`. */
export function librdkafka(
  scene: Scene,
  settings: Readonly<Record<string, unknown>> = {},
  options: { topic?: string; slowFrom?: number; workSeconds?: number } = {},
): Program {
  const python = fetchLibrdkafka();
  if (typeof python === 'string') throw new Error(`confluent-kafka is missing: ${python}`);
  const { bootstrap, name } = scene;
  const config = { 'bootstrap.servers': bootstrap, 'group.id': name, 'auto.offset.reset': 'earliest', ...settings };
  const argument = JSON.stringify({ config, topic: name, ...options });
  return scene.spawn('python3', ['-u', path.join(import.meta.dirname, 'consumer.py'), argument], python.env);
}

/** Starts a kts consumer. The result counts its records. */
export function ktsConsumer(scene: Scene, options: Parameters<Client['consumer']>[0] = {}): { records: number } {
  const consumer = scene.client.consumer({ groupId: scene.name, offsetReset: 'earliest', ...options });
  const seen = { records: 0 };
  consumer.subscribe([scene.name]);
  scene.every(100, async () => {
    seen.records += (await consumer.poll(500)).length;
  });
  return seen;
}

/** Repeats an operation as an application would. The result tells whether its latest attempt failed in that way. */
export function keepsFailing(scene: Scene, expected: RegExp, operation: () => Promise<unknown>): () => boolean {
  let outcome = '';
  scene.every(500, async () => {
    outcome = await operation().then(() => '', String);
  });
  return () => expected.test(outcome);
}

export function limitReads(scene: Scene, bytesPerSecond: number): Promise<void> {
  const quotas = new Map([['consumer_byte_rate', bytesPerSecond]]);
  return scene.client.admin.alterClientQuotas([{ type: 'client-id', name: scene.name }], quotas);
}

/** Starts to add a replica on broker 2. Only `--verify` would remove the throttle. */
export function throttledMove(scene: Scene, bytesPerSecond: number): Promise<void> {
  const plan = { version: 1, partitions: [{ topic: scene.name, partition: 0, replicas: [1, 2] }] };
  fs.writeFileSync(path.join(scene.directory, 'plan.json'), JSON.stringify(plan));
  return scene.run(`reassign-partitions --execute --reassignment-json-file plan.json --throttle ${bytesPerSecond}`);
}

/** Starts a Connect worker with a sink that reads the topic as JSON. */
export async function fileSink(scene: Scene) {
  const port = await nextPort();
  scene.start(`connect --port ${port} --group ${scene.name}-workers`);
  const url = `http://127.0.0.1:${port}/connectors/${scene.name}`;
  const headers = { 'content-type': 'application/json' };
  const put = async (route: string, body = {}) =>
    (await fetch(`${url}/${route}`, { method: 'PUT', headers, body: JSON.stringify(body) })).ok;
  const config = {
    'connector.class': 'FileStreamSink',
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter.schemas.enable': 'false',
    topics: scene.name,
    file: path.join(scene.directory, 'out.txt'),
  };
  // A worker without passwords uses only the temporary files that every user may read.
  fs.chmodSync(scene.directory, 0o755);
  await until(() => put('config', config));
  const taskIs = async (state: string) => {
    const { tasks } = (await (await fetch(`${url}/status`)).json()) as { tasks: { state: string }[] };
    return tasks[0]?.state === state;
  };
  return { put, taskIs, file: config.file };
}
