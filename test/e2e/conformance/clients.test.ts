/**
 * Runs a typical workload with third-party client libraries, each in two versions: managing topics, producing and
 * consuming with every codec, regex subscriptions, groups, offsets and configs. The programs are in `clients/`, and
 * scripts/foreign-clients.ts installs the libraries.
 */
import { spawn } from 'node:child_process';
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ForeignClient } from '../../../scripts/foreign-clients.ts';
import { type Home, makeHome, type RunningNode, startNode, TARGET } from './support/node.ts';

const CLIENTS = JSON.parse(process.env['KTS_TEST_CLIENTS'] ?? '[]') as readonly ForeignClient[];
const TIMEOUT_MS = 240_000;
const LEAST_STEPS = 10;

function runTour({ command, args, env }: ForeignClient, words: readonly string[]): Promise<string> {
  const child = spawn(command, [...args, ...words], { env: { ...process.env, ...env }, timeout: TIMEOUT_MS });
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

describe.skipIf(CLIENTS.length === 0)('a typical workload', () => {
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
    'of %s behaves as with Kafka',
    async (name, client, i) => {
      const start = performance.now();
      const output = await runTour(client, [home.bootstrap, `tour-${i}`]);
      const lines = output.split('\n');
      const done = lines.filter((line) => line.startsWith('ok ')).length;
      const failed = lines.filter((line) => line.startsWith('failed'));
      const seconds = ((performance.now() - start) / 1000).toFixed(1);
      counts.push(`  ${name}: ${done} of ${done + failed.length}, in ${seconds} s`);
      expect(failed, output.slice(-4000)).toEqual([]);
      expect(done).toBeGreaterThanOrEqual(LEAST_STEPS);
    },
    TIMEOUT_MS + 10_000,
  );
});
