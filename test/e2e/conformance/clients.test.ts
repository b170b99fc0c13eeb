/**
 * Client libraries that others wrote, each in two versions, doing what their users do all day: make, list and delete
 * topics, write and read with every codec, subscribe by a regular expression, share a group, ask and change offsets and
 * configs. The programs lie in `clients/`; scripts/foreign-clients.ts brings the libraries.
 */
import { spawn } from 'node:child_process';
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ForeignClient } from '../../../scripts/foreign-clients.ts';
import { type Home, makeHome, type RunningNode, startNode, TARGET } from './support/node.ts';

const CLIENTS = JSON.parse(process.env['KTS_TEST_CLIENTS'] ?? '[]') as readonly ForeignClient[];
const PATIENCE_MS = 240_000;
const LEAST_STEPS = 10;

function dayOf({ command, args, env }: ForeignClient, words: readonly string[]): Promise<string> {
  const child = spawn(command, [...args, ...words], { env: { ...process.env, ...env }, timeout: PATIENCE_MS });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (bytes: Buffer) => {
      output += bytes.toString();
    });
  }
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code) => resolve(code === 0 ? output : `${output}\nfailed: it ended with ${code}`));
  });
}

describe.skipIf(CLIENTS.length === 0)('a day of', () => {
  let home: Home;
  let node: RunningNode;
  const counts: string[] = [];

  beforeAll(async () => {
    home = await makeHome();
    node = await startNode(home);
  });

  afterAll(async () => {
    console.log(`things that clients did with ${TARGET}:\n${counts.sort().join('\n')}`);
    await node?.stop();
    home?.remove();
  });

  it.concurrent.each(CLIENTS.map((client, i) => [client.name, client, i] as const))(
    '%s is like one with Kafka',
    async (name, client, i) => {
      const start = performance.now();
      const output = await dayOf(client, [home.bootstrap, `day-${i}`]);
      const lines = output.split('\n');
      const done = lines.filter((line) => line.startsWith('ok ')).length;
      const failed = lines.filter((line) => line.startsWith('failed'));
      const seconds = ((performance.now() - start) / 1000).toFixed(1);
      counts.push(`  ${name}: ${done} of ${done + failed.length}, in ${seconds} s`);
      expect(failed, output.slice(-4000)).toEqual([]);
      expect(done).toBeGreaterThanOrEqual(LEAST_STEPS);
    },
    PATIENCE_MS + 10_000,
  );
});
