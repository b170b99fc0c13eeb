/** Commands that delete or move records neither lose nor repeat any if a request fails. */
import { expect, it } from 'vitest';
import { LogDirectory } from '../sources/tail/log-directory.ts';
import { runTool } from '../support/run-tool.ts';
import { sharedCluster, valuesOf } from '../testing/support/shared-cluster.ts';

const { cluster } = await sharedCluster({ topics: { orders: { partitions: 1, records: ['a', 'b'] } } });
const kts = (line: string, stdin = '') =>
  runTool([...line.split(' '), '--bootstrap-server', cluster.bootstrapServers], { stdin });
const values = async (topic: string) => valuesOf(await cluster.read(topic));

it.each([
  ['Produce', 'INVALID_RECORD'],
  ['TxnOffsetCommit', 'GROUP_AUTHORIZATION_FAILED'],
])('copies each record once after %s has failed', async (api, error) => {
  const fault = await cluster.addFault({ api, error });
  expect((await kts('copy orders archive')).exitCode).not.toBe(0);
  await fault.remove();
  expect(await values('archive')).toEqual([]);
  expect(await kts('copy orders archive')).toMatchObject({ exitCode: 0 });
  expect(await values('archive')).toEqual(['a', 'b']);
});

it('does not start a copy over if its progress cannot be read', async () => {
  await kts('copy orders archive');
  await cluster.addFault({ api: 'OffsetFetch', error: 'UNKNOWN_SERVER_ERROR' });
  expect((await kts('copy orders archive')).exitCode).not.toBe(0);
  expect(await values('archive')).toEqual(['a', 'b']);
});

it('prunes no topic if the creation of another fails after its validation', async () => {
  await cluster.addFault({ api: 'CreateTopics', error: 'POLICY_VIOLATION', skip: 1 });
  const { stderr } = await kts('apply -f - --prune topics --force', 'version: 1\ntopics:\n  - name: other\n');
  expect(stderr).toContain('nothing was changed');
  expect(await values('orders')).toEqual(['a', 'b']);
});

it('does not prune a compacted topic that it cannot check for the state of the connectors', async () => {
  const records = [{ key: '["files",{"filename":"a"}]', value: '{"position":1}' }];
  await cluster.createTopics({ offsets: { configs: { 'cleanup.policy': 'compact' }, records } });
  await cluster.addFault({ api: 'Fetch', topic: 'offsets', error: 'TOPIC_AUTHORIZATION_FAILED' });
  const file = 'version: 1\ntopics:\n  - name: orders\n';
  expect((await kts('apply -f - --prune topics --dry-run', file)).stderr).toContain('topic offsets cannot be read');
  const { stderr } = await kts('apply -f - --prune topics --force', `${file}connectors: []\n`);
  expect(stderr).toMatch(/cannot be read.*\(offsets\); nothing was changed/);
  expect(await values('offsets')).toHaveLength(1);
});

it('protects old records from the retention of a created topic whose configs it cannot read', async () => {
  const records = [{ value: 'a', timestamp: Date.now() - 7_200_000 }];
  await cluster.createTopics({ old: { configs: { 'retention.ms': '3600000' }, records } });
  const { stdout } = await kts('export old');
  await cluster.addFault({ api: 'DescribeConfigs', error: 'UNKNOWN_SERVER_ERROR', times: 1 });
  expect(await kts('import - --topic restored', stdout)).toMatchObject({ exitCode: 0 });
  expect((await kts('configs --describe --topic restored')).stdout).toContain('retention.ms=-1');
});

it('empties no topic if the offsets of one cannot be read', async () => {
  await cluster.addFault({ api: 'ListOffsets', error: 'TOPIC_AUTHORIZATION_FAILED' });
  expect((await kts('topics --empty orders --force')).stderr).toContain('nothing was deleted');
  expect(await values('orders')).toEqual(['a', 'b']);
});

it('saves no position for rejected lines of a file, even without transactions', async () => {
  const logs = new LogDirectory();
  logs.append('app.log', 'c\n');
  const files = [logs.at('app.log'), '--position-file', logs.at('positions.json')];
  const options = `--topic orders --once --delivery at-least-once --bootstrap-server ${cluster.bootstrapServers}`;
  const collect = () => runTool(['tail-source', ...files, ...options.split(' ')]);
  const fault = await cluster.addFault({ api: 'Produce', error: 'TOPIC_AUTHORIZATION_FAILED' });
  expect((await collect()).exitCode).not.toBe(0);
  await fault.remove();
  await collect();
  expect(await values('orders')).toEqual(['a', 'b', 'c']);
});
