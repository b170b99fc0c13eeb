/** A mirror in bad states. Each must be reported by name, and must not stop the other topics. */
import { expect, it, onTestFinished } from 'vitest';
import { mirrorStatus } from '../../../src/addons/mirror/inspect/status.ts';
import { translateOffsets } from '../../../src/addons/mirror/inspect/translate.ts';
import { verifyMirror } from '../../../src/addons/mirror/inspect/verify.ts';
import { EVERYTHING } from '../../../src/addons/mirror/settings.ts';
import { alterConfigs, describeConfigs, ResourceType } from '../../../src/client/admin/configs.ts';
import { createPartitions, deleteTopics } from '../../../src/client/admin/topics.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { connect } from '../../../src/entry/client.ts';
import { startCluster } from '../../../src/entry/testing.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { eventually, TIMEOUT_MS } from '../testing/support/shared-cluster.ts';
import { twoClusters } from './support/two-clusters.ts';

const { source, target, start } = await twoClusters({});
type Side = typeof source;
const resource = { type: ResourceType.topic, name: 'orders' };
const setConfig = (side: Side, name: string, value: string | null) =>
  alterConfigs(side.connect(), [{ resource, name, operation: value === null ? 1 : 0, value }], {});
const configOf = async (side: Side, key: string) =>
  (await describeConfigs(side.connect(), [resource]))[0]?.entries.find(({ name }) => name === key)?.value;
const status = () => mirrorStatus(source.connect(), target.connect(), 'default');
const verify = () => verifyMirror(source.connect(), target.connect(), 'default');

async function mirrored(configs = {}) {
  await source.cluster.createTopics({ orders: { records: ['a', 'b'], configs } });
  const mirror = start();
  await eventually(target.values).toEqual(['a', 'b']);
  return mirror;
}

/** Cancels the cutover as soon as it waits for this reason. */
async function expectWait(mirror: ReturnType<typeof start>, reason: string): Promise<void> {
  let last = '';
  await expect(
    mirror.cutOver(
      undefined,
      (text) => (last = text),
      () => last.includes(reason),
    ),
  ).rejects.toThrow(reason);
}

it('follows new topics, partitions and configs, and keeps timestamps until the cutover', async () => {
  const mirror = await mirrored({ 'message.timestamp.type': 'LogAppendTime', 'segment.ms': 60_000_000 });
  await createPartitions(source.connect(), [{ name: 'orders', count: 2 }]);
  await source.cluster.createTopics({ later: { records: ['new'] }, __hidden: {} });
  await source.cluster.produce('orders', [{ value: 'c', partition: 1 }]);
  await setConfig(target, 'retention.bytes', '777000');
  await Promise.all([setConfig(source, 'retention.ms', '5000000'), setConfig(source, 'segment.ms', null)]);
  await eventually(() => Promise.all([target.values(), target.values('later')])).toEqual([['a', 'b', 'c'], ['new']]);
  const configs = () =>
    Promise.all(
      ['retention.ms', 'segment.ms', 'retention.bytes', 'message.timestamp.type'].map((key) => configOf(target, key)),
    );
  await eventually(configs).toEqual(['5000000', '604800000', '777000', 'CreateTime']);
  await mirror.cutOver();
  await eventually(() => configOf(target, 'message.timestamp.type')).toBe('LogAppendTime');
  expect((await verify()).partitions.map(({ topic, equal }) => `${topic} ${equal}`)).toEqual([
    'later 1',
    'orders 2',
    'orders 1',
  ]);
});

it('stops before a record that is too large, and continues when the target allows it', async () => {
  const mirror = await mirrored();
  await setConfig(target, 'max.message.bytes', '1000');
  await mirror.stop();
  const values = ['c'.repeat(600), 'd'.repeat(600), 'e'.repeat(2_000), 'f'];
  await source.cluster.produce('orders', values);
  const next = start();
  await expectWait(next, 'the record at offset 4 of orders-0 needs 2070 bytes, but the target allows 1000');
  await eventually(target.values).toEqual(['a', 'b', ...values.slice(0, 2)]);
  expect((await status()).partitions).toMatchObject([{ position: 4, lag: 2 }]);
  await setConfig(target, 'max.message.bytes', '9000');
  expect((await next.cutOver()).problems).toEqual([]);
  expect(await target.values()).toEqual(['a', 'b', ...values]);
});

it('names the partition whose records the target rejects, and copies the others', async () => {
  const mirror = await mirrored();
  await setConfig(target, 'cleanup.policy', 'compact');
  await eventually(() => configOf(target, 'cleanup.policy')).toBe('compact');
  await source.cluster.produce('orders', ['no key']);
  await source.cluster.createTopics({ other: { records: ['fine'] } });
  await eventually(mirror.output).toContain('the target rejects a record of orders-0 at or after offset 2');
  await eventually(() => target.values('other')).toEqual(['fine']);
});

it('reports records that retention has deleted before they were copied', async () => {
  await (await mirrored()).stop();
  await source.cluster.produce('orders', ['c', 'd', 'e']);
  await source.commit('billing', 3);
  await setConfig(source, 'retention.bytes', '0');
  await source.cluster.runRetention('orders');
  await setConfig(source, 'retention.bytes', null);
  await source.cluster.produce('orders', ['f']);
  const text = 'the source deleted up to 3 records of orders-0 between offsets 2 and 4 before they were copied';
  expect((await start().cutOver()).problems).toEqual([{ kind: 'lost', text }]);
  expect([await target.values(), await target.unread('billing')]).toEqual([['a', 'b', 'f'], ['f']]);
  expect(await verify()).toMatchObject({ partitions: [{ equal: 1, oneSided: 2, different: 0 }], incomplete: [text] });
});

it.each([true, false])(
  'stops at a recreated source topic until its copy is deleted; while running: %s',
  async (isRunning) => {
    let mirror = await mirrored();
    if (!isRunning) await mirror.stop();
    await deleteTopics(source.connect(), ['orders']);
    await source.cluster.createTopics({ orders: { records: ['x', 'y', 'z'] } });
    if (!isRunning) mirror = start();
    await expectWait(mirror, 'cannot mirror topic orders: it was deleted and recreated in the source');
    expect([await target.values(), (await status()).partitions]).toMatchObject([['a', 'b'], [{ lag: null }]]);
    await deleteTopics(target.connect(), ['orders']);
    expect((await mirror.cutOver()).problems).toEqual([]);
    expect(await target.values()).toEqual(['x', 'y', 'z']);
  },
);

it.each([0, 3])(
  'stops at a source partition that an unclean election has truncated, with %i new records',
  async (count) => {
    await using cluster = await startCluster({
      brokers: 2,
      timeoutMs: TIMEOUT_MS,
      topics: {
        orders: { records: ['a'], configs: { 'min.insync.replicas': 1, 'unclean.leader.election.enable': true } },
      },
    });
    const leader = await cluster.leaderOf('orders');
    await cluster.stopBroker(3 - leader);
    await cluster.produce('orders', ['b']);
    const client = new ClusterClient({
      runtime: nodeRuntime,
      settings: { bootstrapServers: cluster.bootstrapServers },
    });
    onTestFinished(() => client.close());
    const first = start({ source: client });
    await eventually(target.values).toEqual(['a', 'b']);
    await first.stop();
    await cluster.killBroker(leader);
    await cluster.restartBroker(3 - leader);
    await eventually(() => cluster.leaderOf('orders')).toBe(3 - leader);
    for (const value of ['x', 'y', 'z'].slice(0, count)) await cluster.produce('orders', [value]);
    await expectWait(
      start({ source: client }),
      'orders-0 was truncated in the source after it was copied up to offset 2',
    );
    expect(await target.values()).toEqual(['a', 'b']);
    await expect(
      translateOffsets(target.connect(), 'default', [{ topic: 'orders', partition: 0, offset: 1 }]),
    ).rejects.toThrow('ambiguous');
  },
);

it('does not take one wrong response for a truncation', async () => {
  const mirror = await mirrored();
  await (
    await source.cluster.addFault({ api: 'Fetch', topic: 'orders', error: 'OFFSET_OUT_OF_RANGE', times: 1 })
  ).wait();
  await source.cluster.produce('orders', ['c']);
  expect((await mirror.cutOver()).problems).toEqual([]);
});

it('does not call a topic complete that the source has deleted', async () => {
  await (await mirrored()).stop();
  await deleteTopics(source.connect(), ['orders']);
  expect((await start().cutOver()).problems).toContainEqual({
    kind: 'lost',
    text: expect.stringContaining('the source no longer lists orders'),
  });
});

it('copies the other partitions while one cannot be written', async () => {
  await source.cluster.createTopics({ orders: { records: ['a'] }, other: { records: ['fine'] } });
  const fault = await target.cluster.addFault({ api: 'Produce', topic: 'orders', error: 'NOT_ENOUGH_REPLICAS' });
  const mirror = start({
    producer: { deliveryTimeoutMs: 2_000 },
    intervals: { commitMs: 10, syncMs: 50, refreshMs: 3_000 },
  });
  await eventually(() => target.values('other')).toEqual(['fine']);
  await eventually(async () => (await status()).problems).toContainEqual({
    kind: 'blocked',
    text: expect.stringContaining('cannot write orders-0 in the target'),
  });
  await fault.remove();
  expect((await mirror.cutOver()).problems).toEqual([]);
  expect(await target.values()).toEqual(['a']);
});

it('copies into a topic with other records only if it may append', async () => {
  await source.cluster.createTopics({
    orders: { partitions: 2, records: ['a', 'b'].map((value) => ({ value, partition: 0 })) },
  });
  await target.cluster.createTopics({ orders: { records: ['old'], configs: { 'retention.ms': -1 } } });
  await source.commit('billing', 1);
  const first = start();
  await expectWait(first, 'the target has a record at offset 0 of orders-0 that this mirror has not written');
  await first.stop();
  expect(await verify()).toMatchObject({
    incomplete: ['orders has partitions that the mirror has not started to copy'],
  });
  await expect(target.cluster.leaderOf('orders', 1)).rejects.toThrow('there is no partition 1');
  await start({ appends: true }).cutOver();
  expect([await configOf(target, 'retention.ms'), await target.cluster.leaderOf('orders', 1)]).toEqual(['-1', 1]);
  expect([await target.values(), await target.unread('billing')]).toEqual([['old', 'a', 'b'], ['b']]);
});

it('stops when another producer writes to the target, which the verification finds too', async () => {
  const mirror = await mirrored();
  await target.cluster.produce('orders', ['foreign']);
  await source.cluster.produce('orders', ['c']);
  await expectWait(mirror, 'another producer has written offset 3 of orders-0 in the target');
  expect((await verify()).partitions).toMatchObject([
    { different: 1, firstDifference: 'offset 3 of the target is not in the source' },
  ]);
});

it('does not mirror a copy back while its mirror runs, even if it is empty', async () => {
  await source.cluster.createTopics(['orders']);
  start();
  await eventually(async () => (await status()).partitions).toHaveLength(1);
  await eventually(start({}, [target, source]).output).toContain(
    'it is a copy of the target, and that mirror has not been cut over',
  );
});

it('does not move back into a topic that has grown since the cutover, even if it may append', async () => {
  await (await mirrored()).cutOver();
  await source.cluster.produce('orders', ['late']);
  await eventually(start({ appends: true }, [target, source]).output).toContain(
    'the target has a later record at offset 2 of orders-0',
  );
  expect(await source.values()).toEqual(['a', 'b', 'late']);
});

it('ends an instance when another takes over', async () => {
  const first = await mirrored();
  await source.cluster.createTopics({ '__kts-replays': {} });
  // This lets the first instance fail and start again while the second one reads the state.
  await target.cluster.addFault({ api: 'ListOffsets', delayMs: 40 });
  const second = start({
    selection: { ...EVERYTHING, topics: ['orders', 'ordres'] },
    stateTopics: ['order*', 'totals'],
  });
  let isRunning = true;
  first.done.catch(() => (isRunning = false));
  for (let number = 0; isRunning; number++) await source.cluster.produce('orders', [`${number}`]);
  await expect(first.done).rejects.toThrow("another instance has taken over the mirror 'default'");
  expect((await second.cutOver()).problems).toEqual([
    { kind: 'note', text: "no topic that the mirror may describe matches 'ordres'" },
    { kind: 'note', text: "no mirrored topic matches the state topic 'totals'" },
    { kind: 'note', text: expect.stringContaining('copied dead letters count as not replayed') },
  ]);
  expect(await target.values()).toEqual(await source.values());
});

it('says that it delivers at least once if the target denies transactions', async () => {
  await target.cluster.addFault({
    api: 'FindCoordinator',
    transactionalId: '_kts-mirror.default',
    error: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  });
  const mirror = await mirrored();
  await source.commit('billing', 1);
  await mirror.cutOver();
  expect(mirror.output()).toContain('the target denies transactions, so a crash can repeat records');
  expect([(await status()).delivery, await target.unread('billing')]).toEqual(['at-least-once', ['b']]);
});

it('waits for an open transaction and for members in the source, and leaves a group that is active in the target', async () => {
  const mirror = await mirrored();
  const join = async ({ cluster }: Side, groupId: string) => {
    const client = connect({ bootstrapServers: cluster.bootstrapServers, logger: null });
    client.worker({ groupId, topics: ['orders'], offsetReset: 'earliest', commitIntervalMs: 10, handler: () => {} });
    await cluster.waitForCommit(groupId, 'orders', { offset: 2 });
    return client;
  };
  await using _moved = await join(target, 'moved');
  await source.commit('moved', 1);
  await using staying = await join(source, 'staying');
  await expectWait(mirror, 'the members of group staying to stop in the source');
  await staying.close();
  await source.cluster.produce('orders', ['open'], { transaction: 'open', transactionalId: 'app' });
  await expectWait(mirror, 'an open transaction in orders-0 to end');
  expect((await status()).partitions).toMatchObject([{ lag: 1, lagMs: null }]);
  await source.cluster.timeOutTransaction('app');
  expect((await mirror.cutOver()).problems).toEqual([
    { kind: 'note', text: 'group moved is active in the target, so its offsets there are not changed' },
  ]);
  expect([await target.values(), await target.unread('moved')]).toEqual([['a', 'b'], []]);
});

it('withdraws the request of a cutover that fails', async () => {
  const mirror = await mirrored();
  const fail = () => {
    throw new Error('the caller has failed');
  };
  await expect(mirror.cutOver(TIMEOUT_MS, fail)).rejects.toThrow('the caller has failed');
  const records = await target.cluster.read('_kts-mirror.default', { partition: 1 });
  expect(records.findLast(({ key }) => key === '["cutover"]')?.value).toBeNull();
});
