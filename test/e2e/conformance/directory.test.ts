/**
 * Both engines use one directory in turn. Each continues from the other's data and cannot start while the other runs.
 */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runTool } from '../../support/run-tool.ts';
import { type Engine, type Home, kts, makeHome, type RunningNode, startNode, TARGET } from './support/node.ts';
import { KAFKA_JARS, kafka, kafkaOk } from './support/tools.ts';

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
    home = await makeHome();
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
      const other = await kafka('server-start', [home.properties]);
      expect(other.code).not.toBe(0);
    });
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
      await produce('three\n');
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
    });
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
