/**
 * A word count on Kafka Streams with exactly_once_v2 is backed up while it runs and purges its repartition topic. It then
 * continues on a restored cluster without its local state: every word has each of its counts once, in order.
 */
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { boundOf, readRange } from '../../../src/addons/mirror/read-range.ts';
import { connect } from '../../../src/entry/client.ts';
import { Application, classPathOf } from './support/application.ts';
import { PROGRESS_MS } from './support/application-drill.ts';
import { type Home, kts, makeHome, startNode } from './support/node.ts';
import { RawProducer } from './support/raw-producer.ts';

const CLASS_PATH = classPathOf('streams');
const WORDS = 50;
const WAIT = { timeout: PROGRESS_MS, interval: 200 };

const lineOf = (n: number) => [n, n * 7, n * n].map((word) => `w${word % WORDS}`).join(' ');

async function startCluster() {
  const home = await makeHome({ 'transaction.state.log.num.partitions': '3' });
  const node = await startNode(home);
  const client = connect({ bootstrapServers: home.bootstrap, logger: null });
  onTestFinished(async () => {
    await client.close();
    await node.kill();
    home.remove();
  });
  const read = async (topic: string) => {
    const place = { topic, partition: 0 };
    const end = await boundOf(client.admin.cluster, place, 'stable');
    return (await Array.fromAsync(readRange(client.admin.cluster, place, 0, end))).flat();
  };
  return { home, client, read };
}

type Cluster = Awaited<ReturnType<typeof startCluster>>;

function startWordCount({ bootstrap, logDirectory }: Home): Application {
  const application = new Application(CLASS_PATH as string, 'WordCount', [
    bootstrap,
    path.join(logDirectory, '../state'),
  ]);
  onTestFinished(() => application.kill());
  return application;
}

async function expectSuccess({ home }: Cluster, ...args: string[]): Promise<void> {
  const { code, stderr } = await kts([...args, '-b', home.bootstrap]);
  expect(code, stderr).toBe(0);
}

/** Waits until the application has purged records that are written after this call. */
async function awaitPurge({ client }: Cluster): Promise<void> {
  const topic = (await client.listTopics()).find(({ name }) => name.endsWith('-repartition'))?.name as string;
  const end = await boundOf(client.admin.cluster, { topic, partition: 0 }, 'end');
  await vi.waitUntil(async () => (await boundOf(client.admin.cluster, { topic, partition: 0 }, 'start')) > end, WAIT);
}

/** Makes a full backup and an increment. Returns a number of counts that the increment must have. */
async function backUpWhileCounting(source: Cluster, directory: string): Promise<number> {
  await source.client.createTopics(['lines', 'counts'].map((name) => ({ name, partitions: 1 })));
  const application = startWordCount(source.home);
  const producer = new RawProducer({
    ...{ bootstrap: source.home.bootstrap, topic: 'lines', pauseMs: 50 },
    batchSize: (batch) => 1 + (batch % 3),
    value: (record) => Buffer.from(lineOf(record)),
  });
  const backUp = async () => {
    await vi.waitUntil(async () => (await source.read('counts')).length, WAIT);
    await expectSuccess(source, 'backup', 'create', directory);
    const counted = (await source.read('counts')).length;
    await awaitPurge(source);
    await expectSuccess(source, 'backup', 'create', directory);
    return counted;
  };
  const [counted] = await Promise.all([backUp().finally(() => producer.stop()), producer.run()]);
  await application.kill();
  return counted;
}

it.skipIf(CLASS_PATH === undefined)('continues a Kafka Streams application on a restored cluster', async () => {
  const [source, target] = await Promise.all([startCluster(), startCluster()]);
  const directory = path.join(source.home.logDirectory, '../backups');
  const counted = await backUpWhileCounting(source, directory);
  await expectSuccess(target, 'restore', directory);
  expect((await target.read('counts')).length).toBeGreaterThanOrEqual(counted);

  // Every word is counted again, which exposes its restored state. The new words then pass through all partitions last.
  const wordsWith = (prefix: string) => Array.from({ length: WORDS }, (_, word) => `${prefix}${word}`);
  await target.client.producer().send({ topic: 'lines', value: [...wordsWith('w'), ...wordsWith('last')].join(' ') });
  const application = startWordCount(target.home);
  const counts = await vi.waitFor(async () => {
    const byWord = Map.groupBy(await target.read('counts'), ({ key }) => `${key}`);
    expect([...byWord.keys()], application.output.slice(-3_000)).toEqual(expect.arrayContaining(wordsWith('last')));
    return byWord;
  }, WAIT);
  const words = (await target.read('lines')).flatMap(({ value }) => `${value}`.split(' '));
  for (const [word, occurrences] of Map.groupBy(words, (one) => one)) {
    const actual = counts.get(word)?.map(({ value }) => Number(`${value}`));
    expect(actual, word).toEqual(occurrences.map((_, at) => at + 1));
  }
});
