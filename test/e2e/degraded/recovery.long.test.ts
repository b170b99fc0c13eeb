/** Commands that start while a partition is offline deliver its records when it returns, or keep what they had. */

import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { StopReason } from '../../../src/cli/command.ts';
import { connect } from '../../../src/entry/client.ts';
import { runTool, type ToolOptions } from '../../support/run-tool.ts';
import { type Degraded, startDegraded, until } from './states.ts';

let degraded: Degraded;

const kts = (line: string, options: ToolOptions = {}) =>
  runTool(line.split(' '), { env: { KTS_BOOTSTRAP_SERVER: degraded.bootstrap }, ...options });
const countOf = async (topic: string) => Number((await kts(`grep -c record ${topic}`)).stdout);

function follow(line: string) {
  let stop: (why: StopReason) => void = () => {};
  let output = '';
  const onStart = (given: typeof stop) => {
    stop = given;
  };
  const onOutput = (text: string) => {
    output += text;
  };
  const run = kts(line, { onStart, onOutput });
  const end = () => {
    stop('SIGINT');
    return run;
  };
  return { count: () => output.split('record').length - 1, end };
}

beforeAll(async () => {
  // A copy stores its progress through coordinators, which must be available.
  degraded = await startDegraded('offline partition', [1, 1]);
}, 300_000);

afterAll(() => degraded?.close());

it('does not replace a backup with an export that lacks a partition', async () => {
  const file = path.join(degraded.cluster.directory, 'backup.jsonl');
  fs.writeFileSync(file, 'complete');
  const run = await kts(`export orders --records-only --file ${file}`);
  expect(run).toMatchObject({ exitCode: 6, stderr: expect.stringContaining('incomplete file') });
  expect(fs.readFileSync(file, 'utf8')).toBe('complete');
});

it('catches up with the partition when it returns', async () => {
  for (const topic of ['once', 'followed']) await kts(`topics --create --topic ${topic} --replica-assignment 1,1`);
  const [tail, copy] = [follow('tail -f -n 100 orders --values'), follow('copy -f orders followed')];
  expect(await kts('copy orders once')).toMatchObject({ exitCode: 6, stderr: expect.stringContaining('orders-1') });
  await until(async () => tail.count() === 10 && (await countOf('followed')) === 10);
  expect(await countOf('once')).toBe(10);

  await degraded.cluster.startAll();
  await using client = connect({ bootstrapServers: degraded.bootstrap, logger: null });
  await client.producer().send({ topic: 'orders', partition: 1, value: 'new record' });
  // tail continues with the records that are newer than its start, and copy with all of them.
  await until(async () => tail.count() === 11 && (await countOf('followed')) === 31);
  for (const { stderr } of [await tail.end(), await copy.end()]) expect(stderr).toMatch(/orders-1.* no leader/);
  expect((await kts('copy orders once')).exitCode).toBe(0);
  expect(await countOf('once')).toBe(31);
});
