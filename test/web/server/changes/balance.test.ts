/** Balancing and draining on three real nodes, through the dashboard and the command. */
import process from 'node:process';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { BalancePlan } from '../../../../src/admin/reassignment/balance-plan.ts';
import type { StopReason } from '../../../../src/console/command.ts';
import { TestCluster } from '../../../e2e/cluster/support/nodes.ts';
import { KTS_SOURCE } from '../../../support/kts-source.ts';
import { runTool, type ToolOptions } from '../../../support/run-tool.ts';
import { type ChangeApi, startChangeApi } from './support.ts';

const eventually = <Value>(read: () => Promise<Value>) => expect.poll(read, { timeout: 60_000, interval: 200 });

let cluster: TestCluster;
let api: ChangeApi;

const balance = (args: readonly string[], options: ToolOptions = {}) =>
  runTool(['balance', ...args, '--bootstrap-server', cluster.node(1).brokerAddress], options);
const plan = async (...args: string[]): Promise<BalancePlan> =>
  JSON.parse((await balance([...args, '--output', 'json'])).stdout || '{}');
const counts = async () => (await plan()).brokers?.map(({ before }) => [before.replicas, before.leaders]);

async function startInDashboard(body: object): Promise<void> {
  const { details } = await api.preview('balance', body);
  const response = await api.post('changes/balance', { ...body, plan: (details as { plan: string }).plan });
  expect(response.error).toBeUndefined();
}

beforeAll(async () => {
  process.env['KTS_SOURCE'] = KTS_SOURCE;
  cluster = await TestCluster.start({
    nodes: [{ id: 1, engine: 'kts' }, ...[2, 3].map((id) => ({ id, engine: 'kts', roles: 'broker' }) as const)],
    properties: { 'min.insync.replicas': '1', 'auto.leader.rebalance.enable': 'false' },
  });
  api = await startChangeApi(cluster.node(1).brokerAddress);
  await api.kts(['topics', '--create', 'orders', '--replica-assignment', Array(6).fill('1:2').join(',')]);
  const lines = Array.from({ length: 240 }, (_, key) => `${key}:${'x'.repeat(100_000)}\n`);
  await api.kts(
    ['console-producer', 'orders', '--key-separator', ':', '--reader-property', 'parse.key=true'],
    lines.join(''),
  );
}, 120_000);

afterAll(async () => {
  await api?.close();
  await cluster?.close();
});

it('previews by default, and applies only a previewed plan', async () => {
  expect((await balance([])).stdout).toMatch(/1 +- +6 -> 4 +6 -> 2 .*copies 4 replicas.*Add --execute/s);
  expect(await api.post('changes/balance', {})).toMatchObject({ status: 400 });
  expect(await api.post('changes/balance', { plan: 'other' })).toMatchObject({ status: 409 });
  expect(await balance(['--drain', '9'])).toMatchObject({ exitCode: 3 });
  expect(await balance(['--drain', '2,3'])).toMatchObject({ exitCode: 4 });
  expect(await api.get('reassignments')).toEqual([]);
});

it('cancels on Ctrl-C and removes the throttle', async () => {
  const started = Promise.withResolvers<(why: StopReason) => void>();
  const run = balance(['--drain', '2', '--execute', '--throttle', '1KiB'], { onStart: started.resolve });
  await eventually(() => api.get('reassignments')).not.toEqual([]);
  expect((await balance([])).stderr).toContain('another reassignment is in progress');
  (await started.promise)('SIGINT');
  expect(await run).toMatchObject({ exitCode: 130, stdout: expect.stringContaining('Cancelled after') });
  expect(await api.get('reassignments')).toEqual([]);
  await eventually(() => api.get('throttles')).toEqual([]);
});

it('cancels in the dashboard and removes the throttle', async () => {
  await startInDashboard({ drain: [2], throttle: 1024 });
  await eventually(() => api.get('throttles')).not.toEqual([]);
  await api.apply.api('cancel-reassignments', {});
  await eventually(() => api.get('balance')).toMatchObject({ run: { state: 'cancelled' } });
  await eventually(() => api.get('throttles')).toEqual([]);
});

it('balances in the dashboard, after which a saved plan is stale and a new one is empty', async () => {
  const stdin = JSON.stringify(await plan());
  await startInDashboard({});
  await eventually(() => api.get('balance')).toMatchObject({ run: { state: 'balanced', notElected: 0 } });
  await eventually(counts).toEqual(Array(3).fill([4, 2]));
  await eventually(() => api.get('throttles')).toEqual([]);
  expect((await plan()).moves).toEqual([]);
  const stale = await balance(['--execute', '--plan', '-'], { stdin });
  expect(stale).toMatchObject({ exitCode: 4, stderr: expect.stringContaining('changed since the plan was made') });
});

it('rejects balancing while a broker is offline, but drains that broker', async () => {
  await cluster.node(3).stop();
  await eventually(async () => (await balance([])).stderr).toContain('broker 3 is offline');
  const stdin = JSON.stringify(await plan('--drain', '3'));
  expect(await balance(['--execute', '--plan', '-'], { stdin })).toMatchObject({
    stdout: 'Changed 4 of 4 partitions.\n',
  });
  await eventually(counts).toEqual(Array(2).fill([6, 3]));
});
