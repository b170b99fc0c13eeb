/** Reassignments, throttles and elections on two real nodes. */
import process from 'node:process';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { TestCluster } from '../../../../e2e/cluster/support/nodes.ts';
import { agreeAfter } from '../../../../support/agree-after.ts';
import { KTS_SOURCE } from '../../../../support/kts-source.ts';
import { runTool } from '../../../../support/run-tool.ts';
import { type ChangeApi, startChangeApi } from './support.ts';

const eventually = <Value>(read: () => Promise<Value>) => expect.poll(read, { timeout: 40_000, interval: 100 });

let cluster: TestCluster;
let api: ChangeApi;
/** The preview of cancelling the previous case's move, which must not cancel the next one. */
let earlierBasis: string | undefined;

async function expectStop(line: string, reason: string, options = {}): Promise<void> {
  const run = await runTool([...line.split(' '), '--bootstrap-server', cluster.bootstrap().join(',')], options);
  expect(run).toMatchObject({ exitCode: 4, stderr: expect.stringContaining(reason) });
}

beforeAll(async () => {
  process.env['KTS_SOURCE'] = KTS_SOURCE;
  const nodes = [
    { id: 1, engine: 'kts' },
    { id: 2, engine: 'kts', roles: 'broker' },
  ] as const;
  cluster = await TestCluster.start({
    nodes,
    properties: { 'min.insync.replicas': '1', 'auto.leader.rebalance.enable': 'false' },
  });
  api = await startChangeApi(cluster.bootstrap().join(','));
}, 90_000);

afterAll(async () => {
  await api?.close();
  await cluster?.close();
});

it.each(['api', 'command'] as const)(
  'throttles, cancels and completes a move, and elects its leader, through the %s',
  async (way) => {
    const topic = way;
    const apply = api.apply[way];
    await api.kts(['topics', '--create', '--topic', topic, '--replica-assignment', '1']);
    await api.kts(['console-producer', '--topic', topic], `${'x'.repeat(100_000)}\n`.repeat(60));
    const request = { topics: [topic], brokers: [1, 2], replicationFactor: 2 };
    const { partitions } = await api.post<{ partitions: unknown }>('reassignment-proposal', request);
    expect(partitions).toEqual([{ topic, partition: 0, replicas: [1, 2] }]);

    await api.kts(['configs', '--alter', topic, '--add-config', 'leader.replication.throttled.replicas=0:1']);
    await eventually(async () => (await api.preview('remove-throttles', {})).details).toMatchObject({ topics: 1 });
    await expectStop(
      'balance --cancel',
      'has changed',
      agreeAfter(() => apply('reassign-partitions', { partitions, throttle: 1024 })),
    );
    await eventually(() => api.get('reassignments')).toMatchObject([{ topic, adding: [2] }]);
    await eventually(() => api.get('throttles')).toEqual([1, 2].map((broker) => ({ broker, bytesPerSecond: 1024 })));
    const { basis } = await api.preview('cancel-reassignments', {});
    if (earlierBasis !== undefined) {
      expect(await api.post('changes/cancel-reassignments', { basis: earlierBasis })).toMatchObject({
        code: 'STATE_CHANGED',
      });
    }
    earlierBasis = basis;
    const unthrottle = `configs --alter ${topic} --delete-config leader.replication.throttled.replicas --if-not-reassigning`;
    await expectStop(unthrottle, 'is being reassigned');
    await apply('cancel-reassignments', {});
    await eventually(() => api.get('reassignments')).toEqual([]);
    await api.kts([...unthrottle.split(' '), '--dry-run']);
    await apply('remove-throttles', {});
    await eventually(() => api.get('throttles')).toEqual([]);

    const elections = async () => (await api.preview('elect-leaders', { topic })).details;
    const early = await api.preview('elect-leaders', { topic });
    const move = async () => {
      await apply('reassign-partitions', { partitions: [{ topic, partition: 0, replicas: [2, 1] }] });
      await eventually(() => api.get('reassignments')).toEqual([]);
      await eventually(elections).toMatchObject({ elections: [{ before: 1, after: 2 }] });
    };
    await expectStop(`topics --alter ${topic} -r 2 --if-increasing`, 'has changed', agreeAfter(move));
    await expectStop(`topics --alter ${topic} -r 1 --if-increasing`, 'already has 2 replicas');
    expect(await api.post('changes/elect-leaders', { topic, basis: early.basis })).toMatchObject({
      code: 'STATE_CHANGED',
    });
    await apply('elect-leaders', { topic });
    await eventually(elections).toMatchObject({ elections: [] });
  },
  120_000,
);

it('does not empty a partition that the preview could not count', async () => {
  const topic = 'split';
  await api.kts(['topics', '--create', topic, '--replica-assignment', '1,2']);
  await api.kts(['console-producer', '--topic', topic], 'a\n');
  await cluster.node(2).stop();
  const { basis } = await api.preview('empty-topic', { topic });
  cluster.node(2).start();
  await eventually(async () => (await api.preview('empty-topic', { topic })).details).toMatchObject({ messages: 1 });
  expect(await api.post(`changes/empty-topic?confirm=${topic}`, { topic, basis })).toMatchObject({
    code: 'STATE_CHANGED',
  });
}, 120_000);
