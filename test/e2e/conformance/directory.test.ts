/**
 * Both engines use one directory in turn. Each continues from the other's data and cannot start while the other runs.
 * Kafka ignores the files that only kts writes, and removes them with their topic.
 */

import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connect } from '../../../src/entry/client.ts';
import { encodeOffsetHeader } from '../../../src/storage/directories/checkpoint-file.ts';
import {
  ISR_CHECKPOINT,
  LOG_SUFFIX,
  offsetName,
  PRODUCER_HISTORY,
  TOMBSTONE_CHECKPOINT,
} from '../../../src/storage/file-names.ts';
import { encodeProducerSnapshot } from '../../../src/storage/producers/producer-snapshot.ts';
import {
  encodeManifest,
  SET_ASIDE_MANIFEST,
  SET_ASIDE_PREFIX,
} from '../../../src/storage/set-aside/set-aside-files.ts';
import { keyedBatch } from '../../storage/cleaner/support.ts';
import { TOPIC_ID } from '../../storage/support.ts';
import { runTool } from '../../support/run-tool.ts';
import { type Engine, type Home, kts, makeHome, type RunningNode, startNode, TARGET } from './support/node.ts';
import { KAFKA_JARS, kafka, kafkaOk } from './support/tools.ts';

/** Compacted topics whose partition directories have kts's own files. */
const TABLES = ['kept', 'deleted'];
const SET_ASIDE = `${SET_ASIDE_PREFIX}0-1-epoch-0`;

describe.skipIf(KAFKA_JARS === undefined)('the directory', () => {
  let home: Home;
  let node: RunningNode | null = null;
  const run = (tool: string, args: readonly string[], input?: string) =>
    kafkaOk(tool, ['--bootstrap-server', home.bootstrap, ...args], input);
  const produce = (text: string) => run('console-producer', ['--topic', 'shared'], text);
  const consume = (count: number) =>
    run('console-consumer', [
      ...['--topic', 'shared', '--partition', '0', '--offset', 'earliest'],
      ...['--max-messages', String(count), '--timeout-ms', '30000'],
    ]);

  beforeAll(async () => {
    home = await makeHome({
      'log.cleaner.backoff.ms': '200',
      'log.initial.task.delay.ms': '100',
      'log.segment.delete.delay.ms': '100',
    });
  });

  afterAll(async () => {
    await node?.stop();
    home?.remove();
  });

  async function on(engine: Engine, body: () => Promise<void>) {
    node = await startNode(home, engine);
    await body();
    await node.stop();
    node = null;
  }

  function filesOf(kind: RegExp): string[] {
    const names = fs.readdirSync(home.logDirectory, { recursive: true, encoding: 'utf8' });
    const paths = names.filter((name) => kind.test(name)).map((name) => path.join(home.logDirectory, name));
    return paths.filter((file) => fs.statSync(file).size > 0);
  }

  const pathOf = (...names: readonly string[]) => path.join(home.logDirectory, ...names);
  const runOwn = async (tool: string, ...args: readonly string[]) =>
    (await runTool([tool, '--bootstrap-server', home.bootstrap, ...args], { mode: 'strict' })).stdout;
  const readTable = (topic: string) =>
    runOwn('console-consumer', '--topic', topic, '--partition', '0', '--offset', 'earliest', '--max-messages', '2');

  async function compactTables(): Promise<void> {
    await using client = connect({ bootstrapServers: home.bootstrap, logger: null });
    const configs = { 'cleanup.policy': 'compact', 'segment.ms': '1000' };
    await client.createTopics(TABLES.map((name) => ({ name, partitions: 1, configs })));
    const producer = client.producer();
    for (const topic of TABLES) {
      await producer.send({ topic, key: 'a', value: 'cleaned', timestamp: Date.now() - 60_000 });
      await producer.send({ topic, key: 'b', value: 'active' });
      if (TARGET !== 'kts') continue;
      await expect.poll(() => fs.readdirSync(pathOf(`${topic}-0`))).toContain(TOMBSTONE_CHECKPOINT);
    }
  }

  /** Adds the files that a node writes only if its partitions have other replicas, or lose recent batches. */
  function addReplicaFiles(): void {
    fs.writeFileSync(pathOf(ISR_CHECKPOINT), `${encodeOffsetHeader(1)}${TOPIC_ID} 0 1 0 0 2 1\n`);
    for (const topic of TABLES) {
      const directory = pathOf(`${topic}-0`, SET_ASIDE);
      const range = { truncatedTo: 0, startOffset: 0, endOffset: 1, logEndOffset: 1 };
      const manifest = encodeManifest({ topic, partition: 0, createdMs: Date.now(), ...range });
      const batch = keyedBatch([{ key: 'a', value: 'truncated' }]);
      fs.writeFileSync(pathOf(`${topic}-0`, PRODUCER_HISTORY), encodeProducerSnapshot([], 0));
      fs.mkdirSync(directory);
      fs.writeFileSync(path.join(directory, offsetName(0) + LOG_SUFFIX), batch);
      fs.writeFileSync(path.join(directory, SET_ASIDE_MANIFEST), manifest);
    }
  }

  it('is first written by kts, which locks Kafka out', async () => {
    await on(TARGET, async () => {
      await run('topics', ['--create', '--topic', 'shared', '--config', 'retention.ms=86400000']);
      await produce('one\ntwo\n');
      await run('console-consumer', [
        '--topic',
        'shared',
        '--group',
        'g',
        '--from-beginning',
        '--max-messages',
        '2',
        '--timeout-ms',
        '30000',
      ]);
      await compactTables();
      const other = await kafka('server-start', [home.properties]);
      expect(other.code).not.toBe(0);
    });
    addReplicaFiles();
  });

  it('Kafka accepts every file', async () => {
    const files = filesOf(/\.(?:log|index|timeindex)$/);
    expect(files.length).toBeGreaterThan(2);
    const dumped = await kafkaOk('dump-log', ['--deep-iteration', '--files', files.join(',')]);
    expect(dumped).not.toMatch(/Found timestamp mismatch|Mismatches in|Non-secutive|isvalid: false|corrupt/i);
  });

  it('is served and extended by Kafka, which locks kts out', async () => {
    await on('kafka', async () => {
      expect(await consume(2)).toBe('one\ntwo\n');
      expect(await run('topics', ['--describe', '--topic', 'shared'])).toContain('retention.ms=86400000');
      expect(await run('consumer-groups', ['--describe', '--group', 'g'])).toMatch(/^g +shared +0 +2 +2 +0/m);
      for (const topic of TABLES) expect(await readTable(topic)).toBe('cleaned\nactive\n');
      await runOwn('topics', '--delete', '--topic', 'deleted');
      await produce('three\n');
      await expect.poll(() => fs.globSync(pathOf('deleted-0*'))).toEqual([]);
      const other = await kts(['server-start', home.properties]);
      expect(other.code).not.toBe(0);
    });
  });

  it('is continued by kts', async () => {
    await on(TARGET, async () => {
      expect(await consume(3)).toBe('one\ntwo\nthree\n');
      expect(await run('consumer-groups', ['--describe', '--group', 'g'])).toMatch(/^g +shared +0 +2 +3 +1/m);
      await produce('four\n');
      expect(await consume(4)).toBe('one\ntwo\nthree\nfour\n');
      expect(await readTable('kept')).toBe('cleaned\nactive\n');
      expect(await runOwn('topics', '--list', '--exclude-internal')).toBe('kept\nshared\n');
      expect(node?.output()).not.toMatch(/\.kts_\w+_checkpoint|set-aside/);
    });
    expect(fs.existsSync(pathOf(ISR_CHECKPOINT))).toBe(true);
    expect((await runTool(['export', '--set-aside', pathOf('kept-0', SET_ASIDE)])).stdout).toContain('"truncated"');
  });

  it.each([
    ['--print-data-log', /\.(?:log|index|timeindex|snapshot)$/],
    ['--cluster-metadata-decoder', /^__cluster_metadata-0.*\.(?:log|checkpoint)$/],
    ['--offsets-decoder', /^__consumer_offsets-.*\.log$/],
  ])('dump-log %s of kts prints the same as that of Kafka', async (option, kind) => {
    const args = [option, '--files', filesOf(kind).join(',')];
    const { stdout, stderr, code } = await kafka('dump-log', args);
    expect(stdout).toContain('baseOffset: ');
    expect(await runTool(['dump-log', ...args], { mode: 'strict' })).toMatchObject({
      stdout,
      stderr,
      exitCode: code,
    });
  });
});
