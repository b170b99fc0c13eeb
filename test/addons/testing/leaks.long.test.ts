/** Clusters and their killed nodes leave nothing behind in the process. */
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';

const PROGRAM = `
  import fs from 'node:fs';
  import { setTimeout } from 'node:timers/promises';
  import { startCluster } from ${JSON.stringify(new URL('../../../src/entry/testing.ts', import.meta.url).href)};
  async function useClusters(count) {
    for (let round = 0; round < count; round++) {
      await using cluster = await startCluster({ brokers: 3, topics: { orders: { records: ['a'] } }, timeoutMs: 60_000 });
      await cluster.produce('orders', ['b'], { transaction: 'commit' });
      await cluster.killBroker(1);
      await cluster.restartBroker(1);
      await cluster.freezeBroker(2);
      await cluster.cutNetwork(3);
    }
    await setTimeout(1_100);
    gc();
    const descriptors = process.platform === 'linux' ? fs.readdirSync('/proc/self/fd').length : 0;
    return { descriptors, heapBytes: process.memoryUsage().heapUsed };
  }
  console.log(JSON.stringify([await useClusters(10), await useClusters(20)]));`;

it('leaves no memory, descriptor or file behind, and lets the process exit', async () => {
  const TMPDIR = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-leaks-'));
  onTestFinished(() => fs.rmSync(TMPDIR, { recursive: true }));
  const args = ['--expose-gc', '--input-type=module', '--eval', PROGRAM];
  const { stdout } = await promisify(execFile)(process.execPath, args, { env: { ...process.env, TMPDIR } });
  const [before, after] = JSON.parse(stdout);
  expect(after.descriptors).toBe(before.descriptors);
  // A cluster that stayed reachable would hold more than a megabyte. The rest is compiled code.
  expect(after.heapBytes - before.heapBytes).toBeLessThan(5 * 1024 * 1024);
  expect(fs.readdirSync(TMPDIR)).toEqual([]);
});
