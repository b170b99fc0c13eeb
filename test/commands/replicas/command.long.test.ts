import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/entry/testing.ts';
import { runTool, type ToolOptions } from '../../support/run-tool.ts';

const EVENTUALLY = { timeout: 30_000 };
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 2, timeoutMs: 60_000, properties: { 'replica.lag.time.max.ms': 600_000 } });
});
afterEach(() => cluster.healNetwork());
afterAll(() => cluster.stop());

const kts = (line: string, options?: ToolOptions) =>
  runTool([...line.split(' '), '--bootstrap-server', cluster.bootstrapServers], options);
const table = async (topic: string) => (await kts(`replicas ${topic}`)).stdout.replace(/ +/g, ' ');

async function createTopic(topic: string, replicas = '1:2'): Promise<void> {
  await kts(`topics --create --topic ${topic} --replica-assignment ${replicas}`);
  await cluster.produce(topic, ['a', 'b', 'c']);
}

it('distinguishes lag from divergence, and never fetches as a follower', async () => {
  const send = () => kts('console-producer --topic split --request-required-acks 1', { stdin: 'x\ny\n' });
  await createTopic('split');
  await cluster.cutNetwork(1, { from: 2, failover: false });
  await send();
  expect(await table('split')).toMatch(/high watermark 3 \d\nlog end offset 5 3\n.* 0-4 0-2\ndiverged - no\n$/);

  await cluster.moveLeader('split', 0, { to: 2 });
  await send();
  expect(await table('split')).toMatch(/log end offset 5 5\n.* 0-4 0-2\n.* - 3-4\ndiverged from 3 -\n/);

  await cluster.healNetwork();
  await expect.poll(() => table('split'), EVENTUALLY).toMatch(/ 0-2 0-2\n.* 3-4 3-4\ndiverged no -\n$/);
  const fetches = await cluster.requests({ api: 'Fetch', clientId: 'kts-replicas' });
  expect(new Set(fetches.map(({ body }) => `${body['replicaId']} ${body['sessionEpoch']}`))).toEqual(
    new Set(['-2 -1']),
  );
});

it('explains a last stable offset below the high watermark', async () => {
  await createTopic('open');
  await cluster.produce('open', ['d'], { transaction: 'open' });
  expect(await table('open')).toContain('holds read_committed consumers at offset 3.');
});

it('starts the first epoch at the log start offset', async () => {
  await createTopic('trimmed');
  await kts('delete-records trimmed:0:1 --force');
  expect(await table('trimmed')).toMatch(/log start offset 1 1\n.*epoch 0 1-2 1-2\ndiverged - no\n$/s);
});

it('keeps the offsets that need no Read permission', async () => {
  await createTopic('denied');
  await cluster.addFault({ api: 'Fetch', topic: 'denied', error: 'TOPIC_AUTHORIZATION_FAILED' });
  const { stdout, exitCode } = await kts('replicas denied --json');
  const replica = { logEndOffset: 3, highWatermark: null, epochs: null, comparison: null };
  expect(JSON.parse(stdout)).toMatchObject({ replicas: [replica, replica], gaps: [{ reason: 'denied' }] });
  expect(exitCode).toBe(6);
});

it('rejects a missing topic or partition, and creates no topic', async () => {
  await createTopic('orders');
  expect((await kts('replicas order')).stderr).toContain('did you mean orders?');
  expect((await kts('replicas orders --partition 1')).stderr).toContain('its only partition is 0');
  expect((await kts('topics --list')).stdout).not.toMatch(/^order$/m);
});

it('shows what remains when a broker is down', async () => {
  await createTopic('pair');
  await createTopic('single', '2');
  await cluster.killBroker(2);
  expect(await table('pair')).toMatch(/role leader offline\n.*log end offset 3 unknown\n.*diverged - unknown\n/s);
  expect(await kts('replicas single')).toMatchObject({
    exitCode: 6,
    stdout: expect.stringContaining('leader: none'),
    stderr: expect.stringContaining('single-0 on broker 2 are unknown'),
  });
});
