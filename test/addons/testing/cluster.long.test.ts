/** The main job of the test kit: a cluster in one call, a failover, a lost response, and a reset. */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { connect, ResourceType } from '../../../src/entry/client.ts';
import { startCluster } from '../../../src/entry/testing.ts';
import { sharedCluster, valuesOf } from './support/shared-cluster.ts';

const { cluster, producer, consumer, admin } = await sharedCluster({
  racks: ['a', 'b', 'c'],
  topics: {
    orders: { records: ['first'] },
    prices: {
      partitions: 2,
      replicationFactor: 2,
      configs: { 'retention.ms': 5_000_000 },
      records: [{ key: 'tea', value: { cents: 250 }, headers: { source: 'test' }, partition: 1, timestamp: 1_000 }],
    },
  },
});

it('starts brokers with racks, topics and records', async () => {
  const { brokers, partitions } = await cluster.describe();
  expect(brokers.map(({ id, rack, state }) => `${id} ${rack} ${state}`)).toEqual([
    '1 a running',
    '2 b running',
    '3 c running',
  ]);
  expect(partitions.map(({ topic, isr }) => `${topic} ${isr.length}`)).toEqual(['orders 3', 'prices 2', 'prices 2']);
  expect(await cluster.read('prices')).toEqual([
    {
      partition: 1,
      offset: 0,
      timestamp: 1_000,
      key: 'tea',
      value: '{"cents":250}',
      headers: [{ key: 'source', value: 'test' }],
    },
  ]);
  const seen = await (await admin()).describeCluster();
  expect(seen.brokers.map(({ host, port }) => `${host}:${port}`).sort()).toEqual(
    cluster.bootstrapServers.split(',').sort(),
  );
});

it('keeps the records of a producer through the kill and the restart of its leader', async () => {
  const { send } = await producer();
  await send('before');
  const leader = await cluster.leaderOf('orders');
  await cluster.killBroker(leader);
  await send('after');
  expect((await cluster.requests({ api: 'Produce' })).map(({ broker }) => broker === leader)).toEqual([true, false]);
  await cluster.restartBroker(leader);
  await cluster.moveLeader('orders', 0, { to: leader });
  expect(valuesOf(await cluster.read('orders'))).toEqual(['first', 'before', 'after']);
});

it.each([
  [false, ['first', 'tea', 'tea']],
  [true, ['first', 'tea']],
])('loses a response, after which a producer with idempotent: %s has written %j', async (idempotent, expected) => {
  await cluster.addFault({ api: 'Produce', loseResponse: true, times: 1 });
  await (await producer({ idempotent })).send('tea');
  expect(valuesOf(await cluster.read('orders'))).toEqual(expected);
});

describe('reset', () => {
  it('removes the data, the settings and the faults of a test', async () => {
    const { own } = await consumer();
    await cluster.waitForCommit('billing', 'orders', { offset: 1 });
    await own.disconnect();
    await cluster.createTopics(['extra']);
    await cluster.produce('orders', ['open'], { transaction: 'open', transactionalId: 'shop' });
    await using client = connect({ bootstrapServers: cluster.bootstrapServers, logger: null });
    const defaults = { type: ResourceType.broker, name: '' };
    const set = (name: string, value: string) => ({ resource: defaults, name, operation: 0 as const, value });
    const configs = async () =>
      (await client.admin.describeConfigs([defaults]))[0]?.entries.map(({ name, value }) => `${name}=${value}`);
    const initial = await configs();
    await client.admin.alterConfigs([set('message.max.bytes', '10'), set('min.insync.replicas', '3')]);
    await client.admin.alterClientQuotas([{ type: 'client-id', name: 'app' }], new Map([['producer_byte_rate', 1]]));
    await cluster.addFault({ delayMs: 1, optional: true });
    await cluster.killBroker(1);
    await cluster.freezeBroker(2);
    await cluster.cutNetwork(3, { from: 'clients' });
    await cluster.fillDisk(3);

    await cluster.reset();
    expect(await cluster.requests({ api: 'OffsetCommit' })).toEqual([]);
    expect(await cluster.faults()).toEqual([]);
    for (const broker of (await cluster.describe()).brokers)
      expect(broker).toMatchObject({ state: 'running', cutFrom: [], isDiskFull: false });
    expect((await client.listTopics()).map(({ name }) => name).sort()).toEqual(['orders', 'prices']);
    expect(await configs()).toEqual(initial);
    expect(await client.admin.describeClientQuotas([{ type: 'client-id' }])).toEqual([]);
    expect(await client.admin.listGroups()).toEqual([]);
    const next = await consumer();
    await cluster.waitForNoLag('billing');
    expect(next.values).toEqual(['first']);
  });

  it('reports a rule that matched nothing, and is complete all the same', async () => {
    await cluster.addFault({ api: 'Produce', topic: 'ordres', error: 'NOT_ENOUGH_REPLICAS' });
    await (await producer()).send('tea');
    await expect(cluster.reset()).rejects.toThrow(
      'matched no request (clients sent 1 Produce request with topic orders)',
    );
    expect(valuesOf(await cluster.read('orders'))).toEqual(['first']);
  });
});

it('applies a cluster file at the start and after a reset', async () => {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-apply-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const apply = path.join(directory, 'cluster.yaml');
  fs.writeFileSync(apply, 'version: 1\ntopics:\n  - name: audit\n    partitions: 2\n');
  await using own = await startCluster({ apply });
  await own.produce('audit', ['a']);
  await own.reset();
  expect((await own.describe()).partitions).toHaveLength(2);
  expect(await own.read('audit')).toEqual([]);
});

it("keeps the test's own error at disposal, and reports an unused rule to Vitest separately", async () => {
  const rejections: unknown[] = [];
  const listener = (error: unknown) => rejections.push(error);
  // Vitest leaves unhandled rejections to a test that listens for them.
  process.on('unhandledRejection', listener);
  onTestFinished(() => void process.off('unhandledRejection', listener));
  const failing = async () => {
    await using own = await startCluster();
    await own.addFault({ disconnect: true });
    throw new Error('the price list is empty');
  };
  await expect(failing()).rejects.toThrow('the price list is empty');
  expect(rejections).toMatchObject([{ message: expect.stringContaining('matched no request') }]);
});

it('fails the run of another runner through the exit code, even if the runner resets it', () => {
  const script = `import { failRun } from '${new URL('../../../src/runtime/process/fail-run.ts', import.meta.url)}';
    failRun(new Error('an unused rule'));
    process.on('exit', () => (process.exitCode = 0));`;
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  expect([status, stderr]).toEqual([1, expect.stringContaining('the test run fails: an unused rule')]);
});

it('reads a record with binary headers', async () => {
  const headers = {
    trace: Buffer.of(0x61, 0xff),
    'kafka_original-timestamp': Buffer.alloc(8, 0xff),
    'retry_topic-attempts': '12',
  };
  await cluster.produce('orders', [{ value: 'tea', headers }]);
  expect((await cluster.read('orders')).at(-1)?.headers).toEqual([
    { key: 'trace', value: 'a\ufffd', base64: 'Yf8=' },
    { key: 'kafka_original-timestamp', value: '-1', base64: '//////////8=' },
    { key: 'retry_topic-attempts', value: '12' },
  ]);
});

it('reports a rule that matched nothing when it stops, and rejects later calls', async () => {
  const own = await startCluster();
  await own.addFault({ disconnect: true });
  await expect(own.stop()).rejects.toThrow('matched no request (no client has sent a request); in a finally block');
  await own.stop();
  await expect(own.describe()).rejects.toThrow('the test cluster has been stopped');
});

it.each([
  [{ broker: 3 }, "startCluster has no option 'broker'; did you mean brokers?"],
  [{ brokers: 0 }, 'startCluster: brokers must be 1 or greater, not 0'],
  [{ brokers: '3' }, 'startCluster: brokers must be a number, not "3" (a string)'],
  [{ brokers: 1, racks: ['a', 'b'] }, 'has more racks than brokers'],
  [{ topics: { orders: { partition: 3 } } }, "topics.orders has no option 'partition'; did you mean partitions?"],
  [{ topics: { 'a b': {} } }, 'topics.a b is not a valid topic name'],
  [{ topics: { orders: { records: [{ key: 'a' }] } } }, 'topics.orders.records[0].value'],
  [{ topics: { orders: { replicationFactor: 3 } } }, "cannot create topic 'orders'"],
  [{ sasl: 'scram' }, 'sasl must be one of plain, scram-sha-256, scram-sha-512'],
  [{ acls: [] }, "needs sasl or tls: 'mutual' for acls"],
  [
    { sasl: 'plain', acls: [{ user: 'bob', topic: 'a', operations: ['Read'] }] },
    "an ACL for 'bob', who is not in users",
  ],
  [
    { sasl: 'plain', users: ['bob'], acls: [{ user: 'bob', group: 'a', operations: ['Write'] }] },
    "cannot have the operation 'Write'",
  ],
  [
    { brokers: 2, properties: { listeners: 'PLAINTEXT://:0' } },
    'the property listeners cannot be combined with several brokers',
  ],
  [{ brokers: 2, properties: { 'num.partitions': 'many' } }, 'Invalid value many for configuration num.partitions'],
])('rejects the options %j', async (options, message) => {
  await expect(startCluster(options as never)).rejects.toThrow(message);
});

it.each([new Map([['a', 1]]), new ArrayBuffer(2), { id: 2 ** 60 }, [Number.NaN]])(
  'rejects the value %o, which JSON would change',
  async (value) => {
    await expect(cluster.produce('orders', [{ value } as never])).rejects.toThrow('pass any other value as a string');
  },
);

it('warns once about a misspelt broker config', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  await using _own = await startCluster({ brokers: 2, properties: { 'auto.create.topic.enable': false } });
  expect(warn.mock.calls.map(([text]) => text)).toEqual([expect.stringContaining('auto.create.topics.enable')]);
});
