/** The warnings of previews and commands, on a real node. */
import process from 'node:process';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Client, connect } from '../../../../../src/entry/client.ts';
import { TestCluster } from '../../../../e2e/cluster/support/nodes.ts';
import { KTS_SOURCE } from '../../../../support/kts-source.ts';
import { runTool } from '../../../../support/run-tool.ts';
import { type ChangeApi, startChangeApi } from './support.ts';

let cluster: TestCluster;
let client: Client;
let api: ChangeApi;

const warnings = async (change: string, body: object) => {
  const response = await api.preview(change, body);
  expect(response.error).toBeUndefined();
  return response.warnings ?? [];
};
const ofTopic = (name: string, set: object) => warnings('alter-configs', { type: 'topics', name, set });

beforeAll(async () => {
  process.env['KTS_SOURCE'] = KTS_SOURCE;
  const properties = {
    'min.insync.replicas': '1',
    'log.retention.hours': '48',
    'offsets.topic.num.partitions': '1',
    'offsets.topic.replication.factor': '1',
  };
  cluster = await TestCluster.start({ nodes: [{ id: 1, engine: 'kts' }], properties });
  api = await startChangeApi(cluster.node(1).brokerAddress);
  client = connect({ bootstrapServers: cluster.node(1).brokerAddress, logger: null });
  await api.kts(['topics', '--create', 'orders']);
  await api.kts(['topics', '--create', 'logs', '--config', 'retention.ms=-1']);
  const hoursAgo = [5, 4, 3, 0].map((hours) => ({ value: 'x', timestamp: Date.now() - hours * 3_600_000 }));
  await client.producer().sendAll('logs', hoursAgo);
  await client.producer().sendAll(
    'orders',
    hoursAgo.map((record) => ({ ...record, key: 'k' })),
  );
  await client.admin.alterGroupOffsets('slow', [{ topic: 'orders', partition: 0, offset: 2 }]);
  await client.admin.alterGroupOffsets('fast', [{ topic: 'orders', partition: 0, offset: 3 }]);
}, 120_000);

afterAll(async () => {
  await client?.close();
  await api?.close();
  await cluster?.close();
});

it('counts the records that a lower retention deletes, and names the groups that have not read them', async () => {
  expect(await ofTopic('orders', { 'retention.ms': '7200000' })).toMatchObject([
    { kind: 'retention-deletes', records: 3, unreadBy: { names: ['slow'] }, confirmation: 'orders' },
  ]);
  expect(await ofTopic('orders', { 'retention.ms': '86400000' })).toEqual([]);
  expect(await ofTopic('orders', { 'retention.bytes': '0' })).toMatchObject([{ records: 4, isEstimate: true }]);
  expect(await ofTopic('logs', { 'retention.ms': '30' })).toMatchObject([{ kind: 'retention-unit' }, { records: 4 }]);
});

it("applies a broker's default only to the topics that inherit it", async () => {
  expect(await warnings('alter-configs', { type: 'brokers', set: { 'log.retention.ms': '7200000' } })).toMatchObject([
    { records: 3, topics: { names: ['orders'] }, confirmation: 'test' },
    { kind: 'overridden', topics: { names: ['logs'] } },
  ]);
});

it('uses the retention in hours that a topic inherits when its override is removed', async () => {
  await api.kts(['topics', '--create', 'archive', '--config', 'retention.ms=-1']);
  const daysAgo = [3, 1].map((days) => ({ value: 'x', timestamp: Date.now() - days * 86_400_000 }));
  await client.producer().sendAll('archive', daysAgo);
  expect(await warnings('alter-configs', { type: 'topics', name: 'archive', remove: ['retention.ms'] })).toMatchObject([
    { kind: 'retention-deletes', records: 1 },
  ]);
  expect(
    await warnings('alter-configs', { type: 'brokers', name: '1', set: { 'log.retention.ms': '7200000' } }),
  ).toMatchObject([{ records: 3, topics: { names: ['orders'] } }, { kind: 'overridden' }]);
});

it('names the topic of each warning of kts apply', async () => {
  const topics = [
    ['orders', 30],
    ['fresh', 7],
  ].map(([name, ms]) => ({ name, configs: { 'retention.ms': ms } }));
  const args = ['apply', '-f', '-', '--dry-run', '--bootstrap-server', cluster.node(1).brokerAddress];
  const { stderr, exitCode } = await runTool(args, { stdin: JSON.stringify({ version: 1, topics }) });
  expect(stderr).toContain('kts: topic orders: retention.ms=30 means');
  expect(stderr).toContain('kts: topic fresh: retention.ms=7 means');
  expect(stderr).toContain('4 records of topic orders; not yet read by 2 groups (fast, slow)');
  expect(exitCode).toBe(0);
});

it('warns about compaction, min.insync.replicas and keys', async () => {
  expect(await ofTopic('orders', { 'cleanup.policy': 'compact', 'retention.ms': '1000' })).toMatchObject([
    { kind: 'compaction-starts', confirmation: 'orders' },
    { kind: 'retention-ignored' },
  ]);
  const tooHigh = { 'min.insync.replicas': '2' };
  const expected = [{ kind: 'min-isr-above-replicas' }];
  expect(await ofTopic('orders', tooHigh)).toMatchObject(expected);
  expect(await warnings('create-topic', { topic: 'new', replicationFactor: 1, configs: tooHigh })).toMatchObject(
    expected,
  );
  expect(await warnings('add-partitions', { topic: 'orders', partitions: 2 })).toMatchObject([{ isCertain: true }]);
  expect(await warnings('add-partitions', { topic: 'logs', partitions: 2 })).toEqual([]);
});

it('rejects the preview of an ACL if the cluster has no authorizer', async () => {
  const rules = [{ principal: 'User:a', type: 'TOPIC', name: 'orders', operations: ['READ'] }];
  expect((await api.preview('add-acls', { rules })).error).toMatch(/authorizer/i);
});

it('warns about the changes of kts topics that the cluster accepts', async () => {
  const env = { KTS_BOOTSTRAP_SERVER: cluster.node(1).brokerAddress };
  const topics = (line: string) => runTool(['topics', ...line.split(' ')], { env });
  const create = '--create brief --config retention.ms=30';
  expect(await topics(create)).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('30 milliseconds') });
  expect(await topics(create)).toMatchObject({ exitCode: 4, stderr: expect.not.stringContaining('milliseconds') });
  const alter = '--alter orders --partitions 2';
  expect(await topics(alter)).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('have keys') });
  expect(await topics(alter)).toMatchObject({ exitCode: 4, stderr: expect.not.stringContaining('have keys') });
});

it('warns in default mode only, and needs no confirmation in a request', async () => {
  const args = ['configs', '--alter', '--topic', 'logs', '--bootstrap-server', cluster.node(1).brokerAddress];
  const dryRun = await runTool([...args, '--add-config', 'retention.ms=2h', '--dry-run']);
  expect(dryRun.stderr).toContain('permanently delete up to 3 records of topic logs');
  const strict = await runTool([...args, '--add-config', 'retention.ms=7200000'], { mode: 'strict' });
  expect(strict).toMatchObject({ exitCode: 0, stderr: '' });
  const body = { type: 'topics', name: 'orders', set: { 'retention.ms': '7200000' } };
  expect(await api.post('changes/alter-configs', body)).toMatchObject({ status: 200, isApplied: true });
});
