/** The broker enforces a byte-rate quota on librdkafka, before and after a restart. */
import { performance } from 'node:perf_hooks';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Home, kts, makeHome, type RunningNode, startNode } from './support/node.ts';
import { HAS_KCAT, kcatOk } from './support/tools.ts';

const BYTES_PER_SECOND = 500_000;
const LINE = `${'x'.repeat(9_999)}\n`;
const TEXT = LINE.repeat(250);
/** With two samples a client may use up one second of its quota at once. */
const LEAST_MS = (TEXT.length / BYTES_PER_SECOND - 1) * 1000 * 0.95;

describe.skipIf(!HAS_KCAT)('clients with a quota', () => {
  let home: Home;
  let node: RunningNode;

  beforeAll(async () => {
    home = await makeHome({ 'quota.window.num': '2' });
    node = await startNode(home);
    const quotas = `producer_byte_rate=${BYTES_PER_SECOND},consumer_byte_rate=${BYTES_PER_SECOND}`;
    const alter = ['configs', '--bootstrap-server', home.bootstrap, '--alter', '--client', 'slow'];
    expect((await kts([...alter, '--add-config', quotas])).code).toBe(0);
    await kcatOk(['-b', home.bootstrap, '-P', '-t', 'limited', '-p', '0'], 'first\n');
  });

  afterAll(async () => {
    await node?.stop();
    home?.remove();
  });

  async function timed(clientId: string, args: readonly string[], input?: string): Promise<number> {
    const startMs = performance.now();
    await kcatOk(['-b', home.bootstrap, '-X', `client.id=${clientId}`, '-t', 'limited', '-p', '0', ...args], input);
    return performance.now() - startMs;
  }

  const produce = (clientId: string) => timed(clientId, ['-P', '-X', 'batch.size=50000'], TEXT);
  const consume = (clientId: string) => timed(clientId, ['-C', '-e', '-q', '-o', '-250']);

  it('produce and fetch no faster than the quota allows', async () => {
    expect(await produce('slow')).toBeGreaterThan(LEAST_MS);
    expect(await consume('slow')).toBeGreaterThan(LEAST_MS);
  });

  it('still have it after a restart', async () => {
    await node.stop();
    node = await startNode(home);
    expect(await produce('slow')).toBeGreaterThan(LEAST_MS);
  });
});
