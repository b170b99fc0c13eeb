/**
 * Confluent's JavaScript client, through its promise API and its callback API. It is a native addon, so it is installed
 * on demand. The settings are those that its documentation and its own performance example name for throughput.
 */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import process from 'node:process';
import { promisify } from 'node:util';
import { installed, NPM_BEFORE, runs } from '../../scripts/foreign-programs.ts';
import { counter, type Library, produceInCalls, type Work } from './work.ts';

const PACKAGE = '@confluentinc/kafka-javascript';
const VERSION = '1.11.1';

/** Returns the directory of the package, or null if there is no addon that this version of Node can load. */
export function fetchConfluent(): string | null {
  const packageIn = (home: string): string => path.join(home, 'node_modules', PACKAGE);
  const home = installed(`confluent-javascript-${VERSION}-${process.versions.modules}`, (cwd) => {
    const manifest = { dependencies: { [PACKAGE]: VERSION }, allowScripts: { [PACKAGE]: true } };
    fs.mkdirSync(cwd, { recursive: true });
    fs.writeFileSync(path.join(cwd, 'package.json'), JSON.stringify(manifest));
    const PATH = path.dirname(process.execPath) + path.delimiter + process.env['PATH'];
    // Without a prebuilt addon, a static build would download the sources of OpenSSL and other libraries.
    const env = { ...process.env, PATH, CKJS_LINKING: 'dynamic' };
    spawnSync('npm', ['install', NPM_BEFORE], { cwd, env, stdio: ['ignore', 2, 2], timeout: 900_000 });
    return runs(process.execPath, packageIn(cwd));
  });
  return home && packageIn(home);
}

const load = () => createRequire(import.meta.url)(fetchConfluent() as string);

const producerConfig = (work: Work): object => ({
  'bootstrap.servers': work.bootstrap,
  'linger.ms': 5,
});

const consumerConfig = (work: Work): object => ({
  'bootstrap.servers': work.bootstrap,
  'group.id': `readers-${process.pid}`,
  // By default, fetching pauses for a second whenever the local queue is full.
  'fetch.queue.backoff.ms': 10,
});

export const confluent: Library = {
  produce: async (work) => {
    const producer = new (load().KafkaJS.Kafka)().producer(producerConfig(work));
    await producer.connect();
    await produceInCalls(work, (count) =>
      producer.send({ topic: work.topic, messages: Array.from({ length: count }, () => ({ value: work.value })) }),
    );
    await producer.disconnect();
  },
  consume: async (work) => {
    const config = {
      'auto.offset.reset': 'earliest',
      'js.consumer.max.batch.size': 1_000,
      // The default cache, of 1.5 seconds, is slower here because it keeps the garbage collector busy.
      'js.consumer.max.cache.size.per.worker.ms': 50,
      ...consumerConfig(work),
    };
    const consumer = new (load().KafkaJS.Kafka)().consumer(config);
    await consumer.connect();
    await consumer.subscribe({ topic: work.topic });
    const { add, all } = counter(work);
    await consumer.run({
      eachBatch: async ({ batch }: { batch: { messages: unknown[] } }) => add(batch.messages.length),
    });
    await all;
    await consumer.disconnect();
  },
};

/** The records of one call that are not acknowledged yet. */
interface Call extends PromiseWithResolvers<void> {
  left: number;
}

export const confluentCallbacks: Library = {
  produce: async (work) => {
    const producer = new (load().Producer)({ ...producerConfig(work), dr_cb: true });
    producer.on('delivery-report', (error: Error | null, { opaque }: { opaque: Call }) => {
      if (error) opaque.reject(error);
      else if (--opaque.left === 0) opaque.resolve();
    });
    await once(producer.connect(), 'ready');
    producer.setPollInBackground(true);
    await produceInCalls(work, (count) => {
      const call: Call = { left: count, ...Promise.withResolvers<void>() };
      for (let i = 0; i < count; i++) producer.produce(work.topic, null, work.value, null, null, call);
      return call.promise;
    });
    await promisify(producer.disconnect).call(producer);
  },
  consume: async (work) => {
    const consumer = new (load().KafkaConsumer)(consumerConfig(work), { 'auto.offset.reset': 'earliest' });
    await once(consumer.connect(), 'ready');
    consumer.setDefaultIsTimeoutOnlyForFirstMessage(true);
    consumer.subscribe([work.topic]);
    const consume = promisify(consumer.consume.bind(consumer));
    const { add } = counter(work);
    while (add((await consume(1_000)).length) < work.records);
    await promisify(consumer.disconnect).call(consumer);
  },
};
