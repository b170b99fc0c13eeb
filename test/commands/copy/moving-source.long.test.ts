/** `copy` and `export` of a topic from which compaction or a deletion removes records before they are read. */
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { RecordBrowser } from '../../../src/admin/records/browser.ts';
import { CompactionWatch } from '../../../src/admin/records/compaction-watch.ts';
import { readCopied } from '../../../src/admin/records/copy/progress.ts';
import { countStaleKeys } from '../../../src/admin/records/copy/stale-keys.ts';
import { readCommitted, stateEnds } from '../../../src/admin/state-topic/read.ts';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { type Client, connect } from '../../../src/entry/client.ts';
import { runTool } from '../../support/run-tool.ts';

const EAGER = { 'cleanup.policy': 'compact', 'segment.ms': '1', 'min.cleanable.dirty.ratio': '0' };

let broker: Broker;
let client: Client;
const kts = (line: string) => runTool(line.split(' '), { env: { KTS_BOOTSTRAP_SERVER: broker.bootstrapServers } });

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

function replaceAfterPlanning(topic: string): void {
  const { plan } = RecordBrowser.prototype;
  vi.spyOn(RecordBrowser.prototype, 'plan').mockImplementationOnce(async function (this: RecordBrowser, range) {
    const planned = await plan.call(this, range);
    await replace(topic, 'new');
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
  replaceAfterPlanning('moved');
  expect(await kts('copy moved moved2')).toMatchObject({ exitCode: 0 });
  expect(await contents('moved2')).toMatch(/^b=old a=new roll/);
});

it('exports such a key, or reports it if --to excludes it', async () => {
  await create('saved');
  replaceAfterPlanning('saved');
  const { exitCode, stdout } = await kts('export saved');
  expect([exitCode, stdout.match(/"(old|new)"/g)]).toEqual([0, ['"old"', '"new"']]);
  for (const line of ['export saved --to 2', 'copy saved cut --to 2'])
    expect(await kts(line)).toMatchObject({ exitCode: 6, stderr: expect.stringContaining('compaction removed them') });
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
  await send('users', { a: 'old' });
  await replace('users', 'new');
  expect(await kts('copy users users2')).toMatchObject({ exitCode: 0 });
  const group = (await client.admin.listGroups()).find(({ id }) => id.includes('.users2.'))?.id ?? '';
  expect((await readCopied(client.admin.cluster, group)).get(0)).not.toHaveProperty('mayBeStale');
  await replace('users', null);
  const stale = { exitCode: 6, stderr: expect.stringContaining('users2 has 1 key that users does not have') };
  expect([await kts('copy users users2'), await kts('copy users users2')]).toMatchObject([stale, stale]);
});

it('compares more keys than fit into one pass', async () => {
  for (const name of ['few', 'many']) await create(name);
  await send('many', { c: '', d: '', e: '', f: '', g: '', h: null });
  const { cluster } = client.admin;
  expect(await countStaleKeys({ cluster, name: 'few' }, { cluster, name: 'many' }, 0, 3)).toBe(5);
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
});

it('keeps broker-assigned timestamps in a new topic, and then sets its timestamp type', async () => {
  await create('timed', { 'message.timestamp.type': 'LogAppendTime' });
  expect(await kts('copy timed timed2')).toMatchObject({ exitCode: 0 });
  const times = async (topic: string) => (await kts(`export ${topic}`)).stdout.match(/"timestamp":"[^"]+/g);
  expect(await times('timed2')).toEqual(await times('timed'));
  await expect.poll(async () => (await kts('topics --describe timed2')).stdout).toContain('LogAppendTime');
});
