/** `copy` and `export` of a topic from which compaction or a deletion removes records before they are read. */
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { startDashboard } from '../../../src/addons/dashboard/server/dashboard.ts';
import { RecordBrowser } from '../../../src/admin/records/browser.ts';
import { CompactionWatch } from '../../../src/admin/records/compaction-watch.ts';
import { countStaleKeys } from '../../../src/admin/records/copy/count-stale-keys.ts';
import { copiedOf, readProgress } from '../../../src/admin/records/copy/progress.ts';
import { TopicCopy } from '../../../src/admin/records/copy/topic-copy.ts';
import { readCommitted, stateEnds } from '../../../src/admin/state-topic/read.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { Metadata } from '../../../src/client/cluster/metadata.ts';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { type Client, connect } from '../../../src/entry/client.ts';
import { startCluster } from '../../../src/entry/testing.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { runTool } from '../../support/run-tool.ts';

const EAGER = { 'cleanup.policy': 'compact', 'segment.ms': '1', 'min.cleanable.dirty.ratio': '0' };

let broker: Broker;
let client: Client;
const kts = (line: string, stdin = '') =>
  runTool(line.split(' '), { stdin, env: { KTS_BOOTSTRAP_SERVER: broker.bootstrapServers } });

async function send(topic: string, values: Record<string, string | null>): Promise<void> {
  await using producer = client.producer();
  await producer.sendAll(
    topic,
    Object.entries(values).map(([key, value]) => ({ key, value })),
  );
}

async function create(name: string, configs: Record<string, string> = {}): Promise<void> {
  await client.createTopics([{ name, configs: { ...EAGER, ...configs } }]);
  await send(name, { a: 'old', b: 'old' });
}

async function contents(topic: string): Promise<string> {
  const { cluster } = client.admin;
  const records = await Array.fromAsync(readCommitted(cluster, topic, await stateEnds(cluster, topic)));
  return records
    .flat()
    .map(({ key, value }) => `${key}=${value}`)
    .join(' ');
}

/** Sets the key `a`, and rolls segments until the cleaner has removed its old value and any tombstone. */
async function replace(topic: string, value: string | null): Promise<void> {
  await send(topic, { a: value });
  const rolled = () => send(topic, { roll: '' }).then(() => contents(topic));
  await expect.poll(rolled, { timeout: 30_000 }).not.toMatch(/a=(old|null)/);
}

async function recreate(topic: string, values: Record<string, string>): Promise<void> {
  await client.admin.deleteTopics([topic]);
  await client.createTopics([{ name: topic }]);
  await client.admin.cluster.refresh([topic]);
  await send(topic, values);
}

function afterPlanning(change: () => Promise<unknown>): void {
  const { plan } = RecordBrowser.prototype;
  vi.spyOn(RecordBrowser.prototype, 'plan').mockImplementationOnce(async function (this: RecordBrowser, range) {
    const planned = await plan.call(this, range);
    await change();
    return planned;
  });
}

beforeAll(async () => {
  broker = await startBroker({ properties: { 'log.cleaner.backoff.ms': 20, 'log.initial.task.delay.ms': 0 } });
  client = connect({ bootstrapServers: broker.bootstrapServers });
});
afterEach(() => vi.restoreAllMocks());
afterAll(async () => {
  await client?.close();
  await broker?.stop();
});

it('copies a key that compaction moves past the planned end', async () => {
  await create('moved');
  afterPlanning(() => replace('moved', 'new'));
  expect(await kts('copy moved moved2')).toMatchObject({ exitCode: 0 });
  expect(await contents('moved2')).toMatch(/^b=old a=new roll/);
});

it('exports such a key, or reports it if --to excludes it', async () => {
  await create('saved');
  afterPlanning(() => replace('saved', 'new'));
  const { exitCode, stdout } = await kts('export saved');
  expect([exitCode, stdout.match(/"(old|new)"/g)]).toEqual([0, ['"old"', '"new"']]);
  for (const line of ['export saved --to 2', 'copy saved cut --to 2'])
    expect(await kts(line)).toMatchObject({ exitCode: 6, stderr: expect.stringContaining('compaction removed them') });
});

it('accepts compaction before --to if no later record can have caused it', async () => {
  await create('early');
  await replace('early', 'new');
  await client.alterTopicConfigs('early', { 'min.compaction.lag.ms': '3600000' });
  const end = (await stateEnds(client.admin.cluster, 'early')).get(0);
  await send('early', { b: 'later' });
  for (const line of [`export early --to ${end}`, `copy early early2 --to ${end}`])
    expect(await kts(line)).toMatchObject({ exitCode: 0 });
  expect(await contents('early2')).toMatch(/^b=old a=new( roll=)+$/);
});

it.each([
  ['abcc', 2, 0],
  // Compaction leaves the same records of these two, although only the first has lost a key before the end.
  ['baab', 3, 6],
  ['aaab', 3, 6],
])('exports the compacted batch %s up to offset %i with exit code %i', async (keys, end, exitCode) => {
  await using cluster = await startCluster();
  await cluster.createTopics({ table: { configs: { 'cleanup.policy': 'compact' } } });
  await cluster.produce(
    'table',
    [...keys].map((key) => ({ key, value: '' })),
  );
  await cluster.runCompaction('table');
  expect(await cluster.read('table')).toHaveLength(new Set(keys).size);
  expect(await kts(`export table --to ${end} -b ${cluster.bootstrapServers}`)).toMatchObject({ exitCode });
});

it('reports compaction during an export that outlasts the tombstones', async () => {
  await create('slow', { 'delete.retention.ms': '0' });
  await replace('slow', 'new');
  await send('slow', { a: 'old' });
  const { checkTombstones } = CompactionWatch.prototype;
  vi.spyOn(CompactionWatch.prototype, 'checkTombstones').mockImplementationOnce(async function (this: CompactionWatch) {
    await replace('slow', null);
    return checkTombstones.call(this);
  });
  expect(await kts('export slow')).toMatchObject({ exitCode: 6, stderr: expect.stringContaining('slow-0') });
});

it('accepts compaction between two runs, but reports a missed tombstone on every later run', async () => {
  await create('users', { 'delete.retention.ms': '0' });
  await kts('copy users users2');
  // Neither a plain producer's keys nor those of another copy are stale.
  await send('users2', { own: '' });
  await send('guests', { guest: '' });
  await kts('copy guests users2');
  await send('users', { a: 'old' });
  await replace('users', 'new');
  expect(await kts('copy users users2')).toMatchObject({ exitCode: 0 });
  const group = (await client.admin.listGroups()).find(({ id }) => id.includes('.users2.'))?.id ?? '';
  expect(copiedOf(await readProgress(client.admin.cluster, group)).get(0)).not.toHaveProperty('mayBeStale');
  await replace('users', null);
  const stale = { exitCode: 6, stderr: expect.stringContaining('users2 has 1 key that users no longer has') };
  expect([await kts('copy users users2'), await kts('copy users users2')]).toMatchObject([stale, stale]);
});

it('compares more keys than fit into one pass', async () => {
  for (const name of ['few', 'many']) await create(name);
  await send('many', { c: '', d: '', e: '', f: '', g: '', h: null });
  await kts('copy many many2');
  const { cluster } = client.admin;
  expect(await countStaleKeys({ cluster, name: 'few' }, { cluster, name: 'many2', isWriter: () => true }, 0, 200)).toBe(
    5,
  );
});

it('reports records that were deleted between two runs, even if none are left', async () => {
  await create('purged', { 'cleanup.policy': 'delete' });
  await kts('copy purged purged2');
  await kts('delete-records purged:0:-1');
  expect(await kts('copy purged purged2')).toMatchObject({ exitCode: 0 });
  await send('purged', { c: '' });
  await kts('delete-records purged:0:-1');
  expect(await kts('copy purged purged2')).toMatchObject({
    exitCode: 6,
    stderr: expect.stringContaining('1 record deleted'),
  });
  expect(await kts('copy purged purged2')).toMatchObject({ exitCode: 0 });
  await send('purged', { d: '' });
  afterPlanning(() => kts('delete-records purged:0:-1'));
  for (const exitCode of [6, 0]) expect(await kts('copy purged purged2')).toMatchObject({ exitCode });
});

it('keeps broker-assigned timestamps in a new topic, and then sets its timestamp type', async () => {
  await create('timed', { 'message.timestamp.type': 'LogAppendTime' });
  expect(await kts('copy timed timed2')).toMatchObject({ exitCode: 0 });
  const times = async (topic: string) => (await kts(`export ${topic}`)).stdout.match(/"timestamp":"[^"]+/g);
  expect(await times('timed2')).toEqual(await times('timed'));
  await expect.poll(async () => (await kts('topics --describe timed2')).stdout).toContain('LogAppendTime');
});

it('sets the timestamp configs of an interrupted copy in the next run, and only once', async () => {
  await create('killed', { 'message.timestamp.type': 'LogAppendTime' });
  vi.spyOn(TopicCopy.prototype, 'run').mockRejectedValueOnce(new Error('killed'));
  await kts('copy killed killed2').catch(() => undefined);
  const text = 'set message.timestamp.type=LogAppendTime on killed2';
  expect(await kts('copy killed killed2')).toMatchObject({ exitCode: 0, stderr: expect.stringContaining(text) });
  await expect.poll(async () => (await kts('topics --describe killed2')).stdout).toContain('LogAppendTime');
  expect((await kts('copy killed killed2')).stderr).not.toContain(text);
});

it('reports a deletion after a run that found the source empty', async () => {
  await client.createTopics([{ name: 'idle' }]);
  await kts('copy idle idle2');
  await send('idle', { a: '' });
  await kts('delete-records idle:0:-1');
  expect(await kts('copy idle idle2')).toMatchObject({ exitCode: 6 });
});

it.each([
  ['fresh', '-1', 0, 0],
  ['expired', '-1', 7_200_000, 6],
  ['equal', '3600000', 7_200_000, 0],
])('fails only if a stricter target will delete the records at once: %s', async (name, retention, ageMs, exitCode) => {
  await client.createTopics([
    { name, configs: { 'retention.ms': retention } },
    { name: `${name}2`, configs: { 'retention.ms': '3600000' } },
  ]);
  await using producer = client.producer();
  await producer.send({ topic: name, value: '', timestamp: Date.now() - ageMs });
  expect(await kts(`copy ${name} ${name}2`)).toMatchObject({ exitCode });
  expect(await kts(`import --append --topic ${name}2`, (await kts(`export ${name}`)).stdout)).toMatchObject({
    exitCode,
  });
});

it("reports records that exceed the target's size limit", async () => {
  await client.createTopics([{ name: 'small', configs: { 'retention.bytes': '1', 'segment.bytes': '1048576' } }]);
  for (const key of ['a', 'b']) await send('big', { [key]: 'x'.repeat(600_000) });
  const stderr = expect.stringContaining('already exceed retention.bytes=1 of small');
  expect(await kts('copy big small')).toMatchObject({ exitCode: 6, stderr });
  const { stdout } = await kts('export big');
  const exceeded = { exitCode: 6, stderr: expect.stringContaining('exceed retention.bytes=1 of small') };
  expect(await kts('import --append --topic small', stdout)).toMatchObject(exceeded);
  expect(await kts('import --append --topic small --dry-run', stdout)).toMatchObject({ stderr: exceeded.stderr });
  const chosen = 'import --topic chosen --config retention.bytes=1 --config segment.bytes=1048576';
  expect(await kts(chosen, stdout)).toMatchObject({ exitCode: 0 });
});

it.each([
  ['export shorter', { x: '' }, 6],
  ['export longer', { x: '', y: '', z: '' }, 6],
  ['copy swapped swapped2', { x: '', y: '', z: '' }, 4],
])('notices a recreation during %s', async (line, values, exitCode) => {
  const topic = line.split(' ')[1] as string;
  await create(topic);
  afterPlanning(() => recreate(topic, values));
  expect(await kts(line)).toMatchObject({ exitCode, stdout: '', stderr: expect.stringContaining('was recreated') });
});

it('notices the recreation of an exported topic that has no id', async () => {
  await create('anonymous');
  const { topic } = Metadata.prototype;
  vi.spyOn(Metadata.prototype, 'topic').mockImplementation(function (this: Metadata, name) {
    const found = topic.call(this, name);
    return found && { ...found, id: ZERO_UUID };
  });
  expect(await kts('export anonymous')).toMatchObject({ exitCode: 0 });
  vi.spyOn(CompactionWatch.prototype, 'checkTombstones').mockImplementationOnce(() => recreate('anonymous', { x: '' }));
  expect(await kts('export anonymous')).toMatchObject({
    exitCode: 6,
    stderr: expect.stringContaining('was recreated'),
  });
});

it('downloads a key that compaction moves past the planned end', async () => {
  const clusters = [{ name: 'c', settings: { bootstrapServers: broker.bootstrapServers } }];
  const dashboard = await startDashboard({ runtime: nodeRuntime, port: 0, clusters });
  onTestFinished(() => dashboard.close());
  await create('shown');
  afterPlanning(() => replace('shown', 'new'));
  const response = await fetch(`${dashboard.url}/api/clusters/c/topics/shown/messages/export`);
  expect((await response.text()).match(/"(old|new)"/g)).toEqual(['"old"', '"new"']);
  const cut = await fetch(`${response.url}?to=2`);
  expect(cut.headers.get('content-disposition')).toContain('shown.incomplete.');
  expect((await cut.text()).match(/"(old|new)"/g)).toEqual(['"old"']);
});
