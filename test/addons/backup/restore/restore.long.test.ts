/** What a restore keeps, what it rejects, and how it continues after an interruption. */
import { expect, it } from 'vitest';
import { boundOf, readRange } from '../../../../src/addons/mirror/read-range.ts';
import { describeTopicConfigs } from '../../../../src/admin/records/topic-settings.ts';
import { alterConfigs, ConfigSource, ResourceType } from '../../../../src/client/admin/configs.ts';
import { deleteTopics } from '../../../../src/client/admin/topics.ts';
import { Producer } from '../../../../src/client/producer/producer.ts';
import { connect } from '../../../../src/entry/client.ts';
import { eventually } from '../../testing/support/shared-cluster.ts';
import { backups } from '../support/backups.ts';

const { source, target, topicsOf, backUp, restore, deleteRecords, deleteTopic } = await backups();
const { cluster } = source;
const orders = (...records: string[]) => cluster.createTopics({ orders: { records } });
const rejects = (call: Promise<unknown>, exitCode: number, text: string) =>
  expect(call).rejects.toMatchObject({ exitCode, message: expect.stringContaining(text) });

async function overrides(side = target): Promise<Record<string, string | null>> {
  const own = (await describeTopicConfigs(side.connect(), 'orders')).filter((one) => one.source === ConfigSource.topic);
  return Object.fromEntries(own.map(({ name, value }) => [name, value]));
}

async function alter(name: string, value: string): Promise<void> {
  const resource = { type: ResourceType.topic, name: 'orders' };
  await alterConfigs(source.connect(), [{ resource, name, operation: 0, value }], {});
  await eventually(() => overrides(source)).toMatchObject({ [name]: value });
}

async function contentOf(side: typeof source, partition = 0) {
  const [client, place] = [side.connect(), { topic: 'orders', partition }];
  const records = await Array.fromAsync(readRange(client, place, 0, await boundOf(client, place, 'stable')));
  return records.flat().map(({ key, value, headers, timestamp }) => ({ key, value, headers, timestamp }));
}

it.each(['CreateTime', 'LogAppendTime'])('keeps every byte and timestamp with %s and each codec', async (type) => {
  await cluster.createTopics({ orders: { partitions: 2, configs: { 'message.timestamp.type': type } } });
  const bytes = Buffer.from([0, 255, 128, 10]);
  const headers = [bytes, null, Buffer.alloc(0)].map((value) => ({ key: 'same', value }));
  for (const compression of [0, 1, 2, 3, 4]) {
    await using producer = new Producer(source.connect(), { compression });
    const common = { topic: 'orders', partition: 1 };
    await Promise.all([
      producer.send({ ...common, key: bytes, value: null, headers }),
      producer.send({ ...common, key: null, value: bytes, timestamp: Date.now() - 5_000 }),
      producer.send({ ...common, key: Buffer.alloc(0), value: Buffer.alloc(0) }),
    ]);
  }
  await backUp();
  expect(await restore()).toMatchObject({ topics: [{ partitions: 2, records: 15 }], warnings: [] });
  expect(await contentOf(target, 1)).toEqual(await contentOf(source, 1));
  await eventually(overrides).toMatchObject({ 'message.timestamp.type': type });
});

it('admits old, future and oversized records, warns of retention, and then applies the configs', async () => {
  const configs = { 'message.timestamp.after.max.ms': '99999999999', 'retention.ms': '-1', 'min.insync.replicas': '1' };
  await cluster.createTopics({ orders: { configs } });
  await cluster.produce('orders', [{ value: 'old', timestamp: Date.now() - 9_000_000 }]);
  await cluster.produce('orders', [{ value: 'x'.repeat(5_000), timestamp: Date.now() + 9_000_000 }]);
  const expected = await contentOf(source);
  const final = { 'message.timestamp.before.max.ms': '1000', 'message.timestamp.after.max.ms': '1000' };
  for (const [name, value] of Object.entries({ ...final, 'max.message.bytes': '1000' })) await alter(name, value);
  await backUp();
  expect((await restore({ configs: { 'retention.ms': '3600000' } })).warnings).toEqual([
    expect.stringMatching(/^retention will delete at least 1 record of topic orders .* --config retention.ms=-1$/),
    'max.message.bytes of topic orders is raised during the restore, because a record is larger',
  ]);
  expect(await contentOf(target)).toEqual(expected);
  await eventually(overrides).toMatchObject({
    ...configs,
    ...final,
    'retention.ms': '3600000',
    'max.message.bytes': '1000',
  });
});

it('changes nothing in a dry run, or if a check fails', async () => {
  await cluster.createTopics({ orders: { records: ['a'], configs: { 'min.insync.replicas': '2' } }, other: {} });
  await backUp();
  expect(await restore({ dryRun: true })).toMatchObject({
    topics: [{ name: 'orders', records: 1 }, { name: 'other' }],
    warnings: ['min.insync.replicas=2 of orders cannot be set in the target: the replication factor is 1'],
  });
  await rejects(restore({ replicationFactor: 3 }), 4, 'cannot create topic orders');
  await rejects(restore({ configs: { 'retention.mss': '1' } }), 4, 'retention.mss');
  await rejects(restore({ configs: { 'cleanup.policy': 'compact' } }), 4, 'offset 0 of orders-0 has no key');
  await rejects(restore({ rename: { orders: 'other' } }), 2, 'orders and other would both be named other');
  await rejects(restore({ rename: { ordres: 'x' } }), 2, "cannot rename 'ordres'");
  await rejects(restore({ prefix: 'a/' }), 2, "invalid topic name 'a/orders'");
  await rejects(restore({ backup: 2 }), 3, 'has no backup 2');
  await rejects(restore({ groups: ['nobody'] }), 3, "no group that matches 'nobody'");
  await rejects(restore({ acls: true }), 3, 'backup 1 has no ACLs');
  expect(await topicsOf(target)).toEqual([]);
});

it('never writes to an existing topic unasked, and resumes only its own records', async () => {
  await orders('a', 'b');
  await backUp();
  await target.cluster.createTopics({ orders: { records: ['a'] }, wide: { partitions: 2 }, empty: {} });
  await rejects(restore(), 4, 'the cluster already has topic orders');
  await rejects(restore({ rename: { orders: 'empty' } }), 4, 'the cluster already has topic empty');
  await rejects(restore({ resume: true }), 4, 'the records in orders-0 are not the first records of this restore');
  await rejects(restore({ resume: true, rename: { orders: 'wide' } }), 4, 'wide has 2 partitions, but 1 in the backup');
  await restore({ resume: true, rename: { orders: 'empty' } });
  expect([await target.values(), await target.values('empty')]).toEqual([['a'], ['a', 'b']]);
});

it("replaces a group's offsets only on request, and never while it has members", async () => {
  await orders('a', 'b');
  await source.commit('billing', 1);
  await backUp();
  await restore();
  await target.commit('billing', 2);
  await rejects(restore({ resume: true }), 4, 'the cluster has other offsets of group billing');
  await restore({ resume: true, overwriteOffsets: true });
  expect(await target.unread('billing')).toEqual(['b']);
  await using client = connect({ bootstrapServers: target.cluster.bootstrapServers });
  const consumer = client.consumer({ groupId: 'billing' });
  consumer.subscribe(['orders']);
  await consumer[Symbol.asyncIterator]().next();
  await rejects(restore({ prefix: 'x.', overwriteOffsets: true }), 4, 'there are members in group billing');
  expect(await restore({ prefix: 'x.', excludeGroups: ['bill*'] })).toMatchObject({ groups: [] });
});

it('excludes internal topics and groups by pattern', async () => {
  await cluster.createTopics({ orders: { records: ['a'] }, __own: {} });
  await source.commit('connect-sink', 1);
  await backUp({ topics: ['orders', '__own'], groups: ['connect-sink'] });
  expect(await restore({ excludeTopics: ['_*'], excludeGroups: ['connect-*'] })).toMatchObject({
    topics: [{ name: 'orders' }],
    groups: [],
  });
});

it('reports a group whose commit fails', async () => {
  await orders('a');
  await source.commit('billing', 1);
  await backUp();
  await target.cluster.addFault({ api: 'OffsetCommit', error: 'GROUP_AUTHORIZATION_FAILED' });
  const missing = [expect.stringMatching(/^the offsets of group billing were not restored/)];
  expect(await restore()).toMatchObject({ groups: [], missing });
});

it('continues after a stop and after a rejected write, without duplicates', async () => {
  await orders();
  const values = Array.from({ length: 40 }, (_, at) => `${at}`.padEnd(600_000, '.'));
  await cluster.produce('orders', values);
  await source.commit('billing', 39);
  await backUp();
  const stop = new AbortController();
  await expect(restore({ signal: stop.signal, onProgress: () => stop.abort() })).rejects.toMatchObject({
    exitCode: 6,
    hint: 'continue by running the same command with --resume --backup 1',
  });
  const fault = await target.cluster.addFault({ api: 'Produce', error: 'POLICY_VIOLATION', times: 1 });
  await rejects(restore({ resume: true }), 6, 'cannot write orders-0');
  await fault.remove();
  expect((await restore({ resume: true })).resumedRecords).toBeGreaterThan(0);
  expect((await target.values()).map((value) => Number.parseInt(String(value), 10))).toEqual([...values.keys()]);
  expect(await target.cluster.waitForCommit('billing', 'orders')).toBe(39);
});

it('names the point in time with which to continue', async () => {
  await orders('a');
  const untilMs = (await backUp()).atMs;
  await target.cluster.addFault({ api: 'Produce', error: 'POLICY_VIOLATION' });
  const hint = expect.stringContaining(`--resume --backup 1 --until ${new Date(untilMs).toISOString()}`);
  await expect(restore({ untilMs })).rejects.toMatchObject({ hint });
});

it('can be stopped while the cluster accepts no records', async () => {
  await orders('a');
  await backUp();
  const fault = await target.cluster.addFault({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS' });
  const stop = new AbortController();
  void fault.wait().then(() => stop.abort());
  await rejects(restore({ signal: stop.signal }), 6, 'incomplete after 0 records: stopped');
});

it('stops when another producer writes to the topic', async () => {
  await orders('a', 'b');
  await backUp();
  const fault = await target.cluster.addFault({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', clientId: 'kts' });
  const failing = rejects(restore(), 6, 'another producer has written to orders-0');
  await fault.wait();
  await target.cluster.produce('orders', ['foreign']);
  await fault.remove();
  await failing;
});

it('commits no offsets if the cluster has lost acknowledged records', async () => {
  await cluster.createTopics({ orders: { records: ['a', 'b'] } });
  await source.commit('billing', 1);
  await backUp();
  const fault = await target.cluster.addFault({ api: 'ListOffsets', error: 'NOT_LEADER_OR_FOLLOWER' });
  // A retry between the deletion and the creation finds no topic, and otherwise an empty one.
  const failing = expect(restore()).rejects.toMatchObject({
    exitCode: 6,
    message: expect.stringMatching(/^the restore is incomplete.*orders/s),
  });
  await fault.wait();
  await deleteTopics(target.connect(), ['orders']);
  await target.cluster.createTopics({ orders: {} });
  await fault.remove();
  await failing;
  expect(await target.unread('billing')).toBe('no commit');
});

it('cuts each partition before its first later record, and ignores later commits', async () => {
  const t = Date.now() - 60_000;
  const records = [1, 2, 5, 3, 6].map((at) => ({ value: `t${at}`, timestamp: t + at }));
  await cluster.createTopics({ orders: { records } });
  await Promise.all([source.commit('early', 1), source.commit('late', 5)]);
  await backUp();
  expect(await restore({ untilMs: t + 3 })).toMatchObject({
    warnings: [
      expect.stringContaining('out of order, so the cut also leaves out 1 record'),
      expect.stringContaining('will start at the first record'),
    ],
    missing: [],
  });
  expect([await target.values(), await target.unread('early'), await target.unread('late')]).toEqual([
    ['t1', 't2'],
    ['t1', 't2'],
    ['t1', 't2'],
  ]);
  const { missing } = await restore({ untilMs: Date.now() + 1_000, dryRun: true, prefix: 'x' });
  expect(missing).toEqual([expect.stringMatching(/^the records after .* are unknown, because backup 1 was made then/)]);
});

it('is incomplete for a time before the oldest backup, if records had been deleted by then', async () => {
  await orders('a', 'b');
  await deleteRecords(1);
  const { missing } = await restore({ untilMs: (await backUp()).atMs - 1 });
  expect(missing).toEqual([expect.stringContaining('records of topic orders had already been deleted')]);
});

it('is incomplete for a topic that is newer than the earlier backup, if the later one lacks its first records', async () => {
  await cluster.createTopics({ other: {} });
  const untilMs = (await backUp()).atMs + 1;
  await cluster.createTopics({ orders: { records: [{ value: 'a', timestamp: untilMs }] } });
  await deleteRecords(1);
  await backUp();
  const { missing } = await restore({ untilMs });
  expect(missing).toEqual([expect.stringContaining('records of topic orders had already been deleted')]);
});

it('reports unread configs only for the backup from which a point in time takes them', async () => {
  await orders('a');
  const fault = await cluster.addFault({ api: 'DescribeConfigs', error: 'TOPIC_AUTHORIZATION_FAILED' });
  const untilMs = (await backUp()).atMs + 1;
  await backUp();
  await fault.remove();
  const { missing } = await restore({ untilMs, dryRun: true });
  expect(missing).toEqual([expect.stringMatching(/^when backup 1 was made, the configs of orders were not read/)]);
});

it.each([false, true])('undoes deletions after the point in time (the later backup is full: %s)', async (full) => {
  await cluster.createTopics({ orders: { records: ['a', 'b'] }, gone: { records: ['g', 'h'] } });
  await source.commit('billing', 1, 'gone');
  const untilMs = (await backUp()).atMs + 1;
  await cluster.produce('orders', [
    { value: 'c', timestamp: untilMs },
    { value: 'later', timestamp: untilMs + 1 },
  ]);
  await Promise.all([deleteRecords(2), deleteTopic('gone'), source.commit('billing', 2)]);
  await backUp({ full });
  await backUp();
  const missing = [
    expect.stringMatching(/^the records of topic gone after .* are unknown/),
    expect.stringMatching(/^group billing may repeat work in partition gone-0 from source offset 1,/),
  ];
  expect(await restore({ untilMs })).toMatchObject({ backup: 2, missing });
  expect(await target.values()).toEqual(['a', 'b', 'c']);
  expect([await target.unread('billing'), await target.unread('billing', 'gone')]).toEqual([['a', 'b', 'c'], ['h']]);
});

it('raises retention limits that would delete restored records', async () => {
  const configs = { 'retention.ms': '3600000', 'retention.bytes': '10' };
  await cluster.createTopics({ orders: { configs, records: [{ value: 'old', timestamp: Date.now() - 9_000_000 }] } });
  await cluster.produce('orders', ['new']);
  await backUp();
  expect((await restore()).warnings).toEqual(
    Object.keys(configs).map((key) => expect.stringContaining(`${key} of topic orders is raised`)),
  );
  await eventually(async () => Number((await overrides())['retention.ms'])).toBeGreaterThan(12_600_000);
  expect(Object.keys(await overrides())).not.toContain('message.timestamp.after.max.ms');
});

it.each([
  ['its first records were deleted', () => deleteRecords(1)],
  ['all of its records were deleted', () => deleteRecords(2)],
  [
    'a transaction was aborted',
    () => cluster.produce('orders', ['x'], { transaction: 'abort' }).then(() => cluster.produce('orders', ['c'])),
  ],
])('warns that the offsets of a topic shift if %s', async (_, change) => {
  await cluster.createTopics({ orders: { records: ['a', 'b'] }, intact: { records: ['a'] } });
  await change();
  await backUp();
  expect((await restore()).warnings).toEqual([expect.stringMatching(/^the offsets of topic orders differ .* Flink/)]);
});
