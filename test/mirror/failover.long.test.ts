/** After a failover at any moment, an application may repeat work on the target, but must not skip any. */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { describeTopicConfigs } from '../../src/admin/records/topic-settings.ts';
import { ZERO_UUID } from '../../src/base/uuid.ts';
import { fetchOffsets } from '../../src/client/admin/committed-offsets.ts';
import { deleteRecords } from '../../src/client/admin/partitions.ts';
import { deleteTopics } from '../../src/client/admin/topics.ts';
import { Coordinators } from '../../src/client/cluster/coordinator.ts';
import { Producer } from '../../src/client/producer/producer.ts';
import { mirrorStatus } from '../../src/mirror/inspect/status.ts';
import { translateOffsets } from '../../src/mirror/inspect/translate.ts';
import { verifyMirror } from '../../src/mirror/inspect/verify.ts';
import { isRecreated } from '../../src/mirror/recreated.ts';
import { StateBacklog } from '../../src/mirror/run/state-backlog.ts';
import { StateQueue } from '../../src/mirror/run/state-queue.ts';
import { EVERYTHING } from '../../src/mirror/settings.ts';
import { findStaleKeys } from '../../src/mirror/stale-keys.ts';
import { MirroredPartition } from '../../src/mirror/state/mirrored-partition.ts';
import { MirrorState } from '../../src/mirror/state/state.ts';
import { StateReader } from '../../src/mirror/state/state-topic.ts';
import { valueIn } from '../../src/mirror/sync/configs.ts';
import { Stall } from '../../src/mirror/sync/stall.ts';
import { startMemoryRegistry } from '../support/memory-registry.ts';
import { runTool } from '../support/run-tool.ts';
import { eventually } from '../testing/support/shared-cluster.ts';
import { twoClusters } from './support/two-clusters.ts';

const { source, target, start } = await twoClusters({});
const verify = () => verifyMirror(source.connect(), target.connect(), 'default');
const problems = async () =>
  (await mirrorStatus(source.connect(), target.connect(), 'default')).problems.map(({ text }) => text).join('\n');
const denyFetch = (topic: string) =>
  source.cluster.addFault({ api: 'Fetch', topic, error: 'TOPIC_AUTHORIZATION_FAILED' });

const withoutIds = () => {
  const client = source.connect();
  const learn = client.metadata.learn.bind(client.metadata);
  vi.spyOn(client.metadata, 'learn').mockImplementation((response, isAll) =>
    learn({ ...response, topics: response.topics.map((topic) => ({ ...topic, topicId: ZERO_UUID })) }, isAll),
  );
  return client;
};

async function copyAndStop(count: number, topic = 'orders') {
  const mirror = start();
  await target.cluster.waitForRecords(topic, count);
  await mirror.stop();
}

/** A new group shows when the mirror has made a whole pass. */
async function afterPass() {
  for (const group of ['first', 'second']) {
    await source.commit(group, 0);
    await eventually(() => target.unread(group)).not.toBe('no commit');
  }
}

describe('group offsets', () => {
  it("wait for output that is after another producer's open transaction", async () => {
    await source.cluster.createTopics({ orders: { records: ['a', 'b'] }, invoices: {} });
    await source.commit('billing', 1);
    start();
    await eventually(() => target.unread('billing')).toEqual(['b']);
    await source.cluster.produce('invoices', ['x'], { transaction: 'open', transactionalId: 'other' });
    await source.cluster.produce('invoices', ['B']);
    await source.commit('billing', 2);
    await afterPass();
    expect(await target.unread('billing')).toEqual(['b']);
    await source.cluster.timeOutTransaction('other');
    await eventually(() => target.unread('billing')).toEqual([]);
    await eventually(() => target.values('invoices')).toEqual(['B']);
  });

  it('stay at the start while an output topic cannot be mirrored', async () => {
    await source.cluster.createTopics({ orders: { records: ['a'] }, invoices: { records: ['A'] } });
    await target.cluster.createTopics({ invoices: { records: ['foreign'] } });
    await source.commit('billing', 1);
    start();
    await target.cluster.waitForRecords('orders', 1);
    await afterPass();
    expect(await target.unread('billing')).toEqual(['a']);
  });

  it('are reported if the target has deleted their records', async () => {
    await source.cluster.createTopics({ orders: { records: ['a', 'b'] } });
    await source.commit('billing', 0);
    await copyAndStop(2);
    await deleteRecords(target.connect(), [{ topic: 'orders', partition: 0, beforeOffset: 1 }]);
    expect((await start().cutOver()).problems).toEqual([
      { kind: 'lost', text: expect.stringContaining('billing has not read') },
    ]);
  });
});

it('translates a stored offset when the output has arrived, and warns if the mirror cannot confirm that', async () => {
  await source.cluster.createTopics({ orders: { records: ['a'] }, invoices: {} });
  const mirror = start();
  await target.cluster.waitForRecords('orders', 1);
  const fault = await denyFetch('invoices');
  await eventually(mirror.output).toContain('cannot read invoices-0');
  await source.cluster.produce('invoices', ['A']);
  const onResult = vi.fn();
  void translateOffsets(target.connect(), 'default', [{ topic: 'orders', partition: 0, offset: 1 }]).then(onResult);
  await afterPass();
  expect(onResult).not.toHaveBeenCalled();
  await fault.remove();
  await eventually(() => onResult.mock.lastCall?.[0]).toMatchObject([{ targetOffset: 1, hasOutput: true }]);
  await mirror.stop();
  expect(
    await runTool(['mirror', 'offsets', 'orders:0:1', '--to-bootstrap-server', target.cluster.bootstrapServers]),
  ).toMatchObject({ exitCode: 6, stdout: 'orders:0:1\n', stderr: expect.stringMatching(/stored before \d{4}-/) });
});

it('names a transaction that is copied in part, until the rest has arrived', async () => {
  await source.cluster.createTopics(['orders', 'invoices']);
  await using producer = new Producer(source.connect(), { transactionalId: 'app' });
  await producer.transaction((open) =>
    Promise.all(['orders', 'invoices'].map((topic) => open.send({ topic, value: 'a' }))),
  );
  const fault = await denyFetch('invoices');
  await copyAndStop(1);
  await fault.remove();
  await eventually(problems).toContain('copied only in part: orders-0 from offset 0');
  await start().cutOver();
  await deleteTopics(source.connect(), ['invoices']);
  expect(await problems()).toBe('');
});

describe('the state of a transaction', () => {
  const topics = ['invoices', 'totals', 'seen-changelog', 'sums-changelog'];
  const counts = () => Promise.all(topics.map(async (topic) => (await target.values(topic)).length));
  async function transact() {
    const compacted = { configs: { 'cleanup.policy': 'compact' } };
    const orders = { ...compacted, records: [{ key: 'k', value: 'plain' }] };
    await source.cluster.createTopics({
      ...Object.fromEntries(topics.map((topic) => [topic, {}])),
      totals: compacted,
      orders,
    });
    await using producer = new Producer(source.connect(), { transactionalId: 'app' });
    await producer.transaction((open) =>
      Promise.all(topics.map((topic) => open.send({ topic, key: 'k', value: 'a' }))),
    );
  }

  it.each([
    ['invoices', [0, 0, 0, 0], false],
    ['totals', [1, 0, 0, 0], false],
    ['sums-changelog', [1, 1, 0, 0], false],
    ['totals', [1, 0, 0, 0], true],
  ])('waits for %s with the counts %j (full queue: %s)', async (topic, expected, isFull) => {
    const spy = vi.spyOn(StateQueue.prototype, 'isFull', 'get').mockReturnValue(isFull);
    onTestFinished(() => spy.mockRestore());
    await transact();
    const fault = await denyFetch(topic);
    const mirror = start();
    await target.cluster.waitForRecords('orders', 1);
    await afterPass();
    await eventually(counts).toEqual(expected);
    await fault.remove();
    expect((await mirror.cutOver()).problems).toEqual([]);
    await eventually(counts).toEqual([1, 1, 1, 1]);
  });

  it('waits in a topic that the user has named', async () => {
    await transact();
    const fault = await denyFetch('totals');
    start({ stateTopics: ['invoice*'] });
    await target.cluster.waitForRecords('orders', 1);
    await afterPass();
    await eventually(counts).toEqual([0, 0, 0, 0]);
    await fault.remove();
    await eventually(counts).toEqual([1, 1, 1, 1]);
  });
});

describe('a backlog of state that exceeds the queue', () => {
  const topics = ['large-changelog', 'small-changelog'] as const;
  const counts = () => Promise.all(topics.map(async (topic) => (await target.values(topic)).length));
  const SHORT = { producer: { transactionTimeoutMs: 9_000 } };

  /** Resolves when a part has been written to the target, and the rest of the large store cannot be fetched. */
  async function interrupt(options = {}) {
    await source.cluster.createTopics([...topics, 'invoices']);
    await using producer = new Producer(source.connect(), { transactionalId: 'app' });
    await producer.transaction(async (open) => {
      for (let at = 0; at < 40; at++) await open.send({ topic: topics[0], value: Buffer.alloc(1e6) });
      for (const topic of [topics[1], 'invoices']) await open.send({ topic, value: 'a' });
    });
    const add = vi.spyOn(StateQueue.prototype, 'add');
    onTestFinished(() => add.mockRestore());
    const output = await denyFetch('invoices');
    const mirror = start(options);
    await eventually(() => add.mock.results.some(({ value }) => value === false)).toBe(true);
    const fault = await source.cluster.addFault({ api: 'Fetch', topic: topics[0], error: 'NOT_LEADER_OR_FOLLOWER' });
    await output.remove();
    await fault.wait();
    const writes = () => Promise.all(topics.map((topic) => target.cluster.requests({ api: 'Produce', topic })));
    await eventually(writes).not.toEqual([[], []]);
    return { mirror, fault };
  }

  it('keeps its status current, is aborted by a stop, and is copied by the next run', async () => {
    const { mirror, fault } = await interrupt();
    const set = vi.spyOn(MirrorState.prototype, 'set');
    onTestFinished(() => set.mockRestore());
    await eventually(() => set.mock.calls.filter(([kind]) => kind === 'status').length).toBeGreaterThan(1);
    await mirror.stop();
    expect(await counts()).toEqual([0, 0]);
    await fault.remove();
    expect(await mirrorStatus(source.connect(), target.connect(), 'default')).toMatchObject({ phase: 'stopped' });
    expect((await start().cutOver()).problems).toEqual([]);
    await eventually(counts).toEqual([40, 1]);
  });

  it('is aborted if the source loses the rest', async () => {
    // On a slow machine, the hold would otherwise end before the source has lost anything.
    const { allowsCommit } = StateBacklog.prototype;
    using hold = vi.spyOn(StateBacklog.prototype, 'allowsCommit');
    hold.mockImplementation(async function (this: StateBacklog, isInSource) {
      return !this.isHolding && allowsCommit.call(this, isInSource);
    });
    const { mirror } = await interrupt(SHORT);
    await source.cluster.addFault({ api: 'ListOffsets', topic: topics[0], error: 'TOPIC_AUTHORIZATION_FAILED' });
    hold.mockRestore();
    await eventually(mirror.output).toContain('large-changelog-0 became unavailable');
    await mirror.stop();
    expect(await counts()).toEqual([0, 0]);
  });

  it('is committed in parts before the transaction times out, and the status says so', async () => {
    const { mirror, fault } = await interrupt(SHORT);
    await eventually(counts).not.toEqual([0, 0]);
    await mirror.stop();
    await fault.remove();
    await eventually(problems).toMatch(/copied only in part.*-changelog-0/);
  });
});

describe('tombstones that have expired before they were copied', () => {
  const REMOVED = '__kts-removed.orders';
  const keys = Array.from({ length: 20 }, (_, at) => `k${at}`);
  async function table({ cluster }: typeof source) {
    const latest = new Map((await cluster.read('orders')).map(({ key, value }) => [key, value]));
    return Object.fromEntries([...latest].filter(([, value]) => value !== null));
  }
  async function missTombstones(topics = ['orders']) {
    const configs = { 'cleanup.policy': 'compact', 'delete.retention.ms': 0 };
    const recordsOf = (value: string | null) => keys.map((key) => ({ key, value }));
    for (const topic of topics) {
      await source.cluster.createTopics({ [topic]: { configs, records: recordsOf('old') } });
      await copyAndStop(keys.length, topic);
    }
    for (const topic of topics) {
      await source.cluster.produce(topic, recordsOf(null).slice(2));
      await eventually(async () => {
        await source.cluster.produce(topic, [{ key: 'k1', value: 'new' }]);
        await source.cluster.runCompaction(topic);
        return source.values(topic);
      }).toEqual(['old', 'new']);
    }
  }

  it('are written to a changelog whose new records wait for the repair of another topic', async () => {
    const topics = ['app-changelog', 'orders'];
    await missTombstones(topics);
    const faults = await Promise.all(
      topics.map((topic) => target.cluster.addFault({ api: 'Fetch', topic, error: 'TOPIC_AUTHORIZATION_FAILED' })),
    );
    const mirror = start();
    for (const topic of topics) await eventually(mirror.output).toContain(`cannot check ${topic}-0`);
    await using producer = new Producer(source.connect(), { transactionalId: 'app' });
    await producer.transaction((open) => open.send({ topic: 'app-changelog', key: 'k0', value: 'late' }));
    for (const fault of faults) {
      await afterPass();
      await fault.remove();
    }
    for (const topic of topics) await eventually(mirror.output).toContain(`deleted 18 keys in ${topic}-0`);
    expect(await target.values('app-changelog')).toContain('late');
  });

  it('count as progress for the state that waits for their repair', async () => {
    await missTombstones();
    await source.cluster.createTopics(['app-changelog']);
    await source.cluster.produce('app-changelog', ['a'], { transaction: 'commit' });
    // The repair then reads both logs, but does not finish.
    const saving = await target.cluster.addFault({ api: 'Produce', topic: REMOVED, error: 'NOT_ENOUGH_REPLICAS' });
    const fault = await target.cluster.addFault({ api: 'Fetch', topic: 'orders', error: 'TOPIC_AUTHORIZATION_FAILED' });
    const update = vi.spyOn(Stall.prototype, 'update');
    onTestFinished(() => update.mockRestore());
    const progress = () => update.mock.calls.findLast(([place]) => place === 'orders-0')?.[1];
    await eventually(start().output).toContain('cannot check orders-0');
    update.mockClear();
    await eventually(progress).toBeDefined();
    const before = progress() as number;
    await fault.remove();
    await eventually(progress).toBeGreaterThan(before);
    await saving.wait();
  });

  it('are written to a topic with the longest possible name', async () => {
    await missTombstones(['t'.repeat(249)]);
    await eventually(start().output).toContain('deleted 18 keys');
  });

  it('are written again, and the mirror can resume and move back', async () => {
    await missTombstones();
    const mirror = start();
    await eventually(mirror.output).toContain('deleted 18 keys in orders-0');
    await mirror.stop();
    await source.cluster.produce('orders', [{ key: 'k2', value: 'again' }]);
    expect((await start().cutOver()).problems).toEqual([{ kind: 'note', text: expect.stringContaining(REMOVED) }]);
    expect(await target.cluster.read(REMOVED)).toMatchObject(keys.slice(2).map((key) => ({ key, value: 'old' })));
    expect(await table(target)).toEqual({ k0: 'old', k1: 'new', k2: 'again' });
    expect(await verify()).toMatchObject({ partitions: [{ different: 0 }], incomplete: [] });
    expect((await start({}, [target, source]).cutOver()).problems).toMatchObject([{ kind: 'note' }]);
    expect(await source.values()).toEqual(['old', 'new', 'again']);
    expect(await source.cluster.requests({ api: 'Produce', topic: REMOVED })).toEqual([]);
  });

  it('are not written until the values are saved, because the source may have lost them', async () => {
    await missTombstones();
    await target.cluster.addFault({ api: 'Produce', topic: REMOVED, error: 'TOPIC_AUTHORIZATION_FAILED' });
    await eventually(start().output).toContain(`the target denies Write on ${REMOVED}`);
    expect(Object.keys(await table(target))).toEqual(keys);
  });

  it('are saved only in a topic that an administrator has created, if the target has ACLs', async () => {
    await missTombstones();
    await target.cluster.addFault({ api: 'DescribeAcls', error: 'CLUSTER_AUTHORIZATION_FAILED' });
    const mirror = start();
    await eventually(mirror.output).toContain(`create the topic ${REMOVED} and restrict it like orders`);
    expect(Object.keys(await table(target))).toEqual(keys);
    await target.cluster.createTopics({ [REMOVED]: {} });
    await eventually(mirror.output).toContain('deleted 18 keys in orders-0');
  });

  it('are reported if the target may have other producers, and are found with little memory', async () => {
    await missTombstones();
    expect((await start({ appends: true }).cutOver()).problems).toEqual([
      { kind: 'lost', text: expect.stringContaining('orders-0 keeps 18 keys') },
    ]);
    expect((await verify()).partitions).toMatchObject([{ different: 18 }]);
    const clusters = { source: source.connect(), target: target.connect() };
    const stored = MirroredPartition.load(await new StateReader(clusters.target, 'default').readAll(), 'orders', 0);
    const parts = await Array.fromAsync(findStaleKeys(clusters, stored as MirroredPartition, { maxBytes: 600 }));
    expect(Math.max(...parts.map((part) => part.keys.size))).toBeLessThan(10);
    expect(parts.flatMap((part) => [...part.keys.keys()]).sort()).toEqual(keys.slice(2).sort());
  });

  it('do not delete a value that an application has since written in the target', async () => {
    await missTombstones();
    const fault = await target.cluster.addFault({ api: 'Fetch', topic: 'orders', error: 'TOPIC_AUTHORIZATION_FAILED' });
    const mirror = start();
    await eventually(mirror.output).toContain('cannot check orders-0 for deleted keys');
    await target.cluster.produce('orders', [{ key: 'k5', value: 'live' }]);
    await fault.remove();
    await eventually(() => table(target)).toEqual({ k0: 'old', k1: 'new', k5: 'live' });
  });

  it('are not searched for after a short delay of a running mirror', async () => {
    const records = [{ key: 'k', value: 'v' }];
    await source.cluster.createTopics({ orders: { configs: { 'cleanup.policy': 'compact' }, records } });
    await copyAndStop(1);
    const mirror = start();
    await source.commit('billing', 1);
    await eventually(() => target.unread('billing')).toEqual([]);
    const fault = await denyFetch('orders');
    await eventually(mirror.output).toContain('cannot read orders-0');
    await source.cluster.produce('orders', [...records, ...records]);
    await source.cluster.runCompaction('orders');
    await target.cluster.clearRequests();
    await fault.remove();
    await mirror.cutOver();
    expect(await target.cluster.requests({ api: 'Fetch', topic: 'orders' })).toEqual([]);
    expect(await target.values()).toEqual(['v', 'v']);
  });

  it('show in the status and hold back offsets until they are repaired', async () => {
    await missTombstones();
    await source.commit('billing', 20);
    const fault = await target.cluster.addFault({ api: 'Fetch', topic: 'orders', error: 'TOPIC_AUTHORIZATION_FAILED' });
    const mirror = start();
    await eventually(mirror.output).toContain('cannot check orders-0 for deleted keys');
    const client = target.connect();
    await eventually(async () => (await fetchOffsets(client, new Coordinators(client), 'billing')).size).toBe(1);
    await mirror.stop();
    await fault.remove();
    expect(await problems()).toContain('keys may be missing or outdated');
    expect(await target.unread('billing')).toContain('old');
    await start().cutOver();
    expect(await table(target)).toEqual(await table(source));
  });
});

it.each([
  [3, []],
  [2, [{ kind: 'lost' }]],
])('accepts the purging of a repartition topic only up to the commit of its application: %i', async (offset, found) => {
  const topic = 'totals-by-user-repartition';
  await source.cluster.createTopics({ [topic]: { records: ['a'] } });
  await copyAndStop(1, topic);
  await source.cluster.produce(topic, ['b', 'c', 'd']);
  await source.commit('totals', offset, topic);
  await deleteRecords(source.connect(), [{ topic, partition: 0, beforeOffset: 3 }]);
  expect((await start().cutOver()).problems).toMatchObject(found);
  expect(await target.unread('totals', topic)).toEqual(['d']);
});

it('copies a schema before its records, and other records while the registry is down', async () => {
  const [from, to] = [await startMemoryRegistry(), await startMemoryRegistry()];
  const send = async (id: number) => {
    const schema = JSON.stringify({ type: 'enum', name: 'E', symbols: ['A', 'B', 'C', 'D'].slice(0, id) });
    await from.call('POST', '/subjects/orders-value/versions', { schema });
    await source.cluster.produce('orders', [{ value: Buffer.of(0, 0, 0, 0, id, 0) }]);
  };
  await source.cluster.createTopics(['orders', 'plain']);
  const intervals = { commitMs: 10, syncMs: 50, refreshMs: 600_000 };
  const mirror = start({ registries: { source: from.client, target: to.client }, intervals });
  for (const id of [1, 2, 3]) {
    await send(id);
    await target.cluster.waitForRecords('orders', id);
    expect(await to.client.versions('orders-value')).toHaveLength(id);
  }
  vi.spyOn(from.client, 'subjects').mockRejectedValue(new Error('the registry is down'));
  await send(4);
  await eventually(mirror.output).toContain('orders-0 waits for the schemas');
  await source.cluster.produce('plain', ['text']);
  await target.cluster.waitForRecords('plain', 1);
  expect(await target.values()).toHaveLength(3);
});

it("copies a future timestamp, and applies the source's limit at the cutover", async () => {
  const key = 'message.timestamp.after.max.ms';
  const records = [{ value: 'a', timestamp: Date.now() + 86_400_000 }];
  await source.cluster.createTopics({ orders: { records, configs: { [key]: 90_000_000 } }, plain: {} });
  expect((await start().cutOver()).problems).toEqual([]);
  expect(await target.cluster.read('orders')).toMatchObject(records);
  const limitOf = async (topic: string) => valueIn(await describeTopicConfigs(target.connect(), topic), key);
  await eventually(() => Promise.all(['orders', 'plain'].map(limitOf))).toEqual(['90000000', '3600000']);
});

it('does not need AlterConfigs only to lift the limits on timestamps', async () => {
  await source.cluster.createTopics({ orders: { records: ['a'] }, created: {} });
  await target.cluster.createTopics(['orders']);
  await target.cluster.addFault({ api: 'IncrementalAlterConfigs', error: 'TOPIC_AUTHORIZATION_FAILED' });
  const mirror = start();
  expect((await mirror.cutOver()).problems).toMatchObject([{ kind: 'note' }]);
  expect(mirror.output()).toContain('orders keeps its limits in the target');
  expect(await target.values()).toEqual(['a']);
});

it('copies the groups of connectors, and names what is left out or has dropped out', async () => {
  await source.cluster.createTopics({ orders: { records: ['a', 'b'] }, 'db.replica': { records: ['r'] }, __own: {} });
  for (const group of ['connect-sink', 'console-consumer-1']) await source.commit(group, 1);
  const first = start();
  await eventually(() => target.unread('connect-sink')).toEqual(['b']);
  await first.stop();
  const selection = { ...EVERYTHING, excludedTopics: ['db.*'], excludedGroups: ['connect-sink'] };
  expect((await start({ selection }).cutOver()).problems.map(({ text }) => text)).toEqual(
    [/default: __own;/, /behind: db.replica$/, /default: console-consumer-1;/, /target: connect-sink$/].map((text) =>
      expect.stringMatching(text),
    ),
  );
});

it('recognizes a recreated topic without topic ids, and copies it again once its copy is deleted', async () => {
  await source.cluster.createTopics(['orders']);
  for (const count of [1, 2]) {
    await source.cluster.produce('orders', ['old']);
    const earlier = start({ source: withoutIds() });
    await target.cluster.waitForRecords('orders', count);
    await earlier.stop();
  }
  await deleteTopics(source.connect(), ['orders']);
  await source.cluster.createTopics({ orders: { records: ['x', 'y', 'z'] } });
  expect((await mirrorStatus(withoutIds(), target.connect(), 'default')).unknown).toEqual([
    expect.stringContaining('recreated'),
  ]);
  const mirror = start({ source: withoutIds() });
  await eventually(mirror.output).toContain('it was deleted and recreated in the source');
  expect(await target.values()).toEqual(['old', 'old']);
  await deleteTopics(target.connect(), ['orders']);
  expect((await mirror.cutOver()).problems).toEqual([]);
  expect(await target.values()).toEqual(['x', 'y', 'z']);
});

it('commits nothing from a topic without an id that is recreated between two passes', async () => {
  await source.cluster.createTopics({ orders: { partitions: 2 } });
  const mirror = start({ source: withoutIds(), intervals: { commitMs: 10, syncMs: 600_000, refreshMs: 600_000 } });
  for (const count of [1, 2, 3]) {
    await source.cluster.produce('orders', [{ partition: 0, value: 'old' }]);
    await target.cluster.waitForRecords('orders', count);
  }
  await deleteTopics(source.connect(), ['orders']);
  await source.cluster.createTopics({ orders: { partitions: 2, records: [{ partition: 1, value: 'new' }] } });
  await eventually(mirror.output).toContain('it was deleted and recreated in the source');
  expect(await target.values()).toEqual(['old', 'old', 'old']);
});

it('does not take a denied topic without an id for a recreated one', async () => {
  await source.cluster.createTopics({ orders: { records: ['a'] } });
  await copyAndStop(1);
  const clusters = { source: withoutIds(), target: target.connect() };
  const partitions = MirroredPartition.loadAll(await new StateReader(clusters.target, 'default').readAll(), 'orders');
  const fault = await source.cluster.addFault({
    api: 'Metadata',
    topic: 'orders',
    error: 'TOPIC_AUTHORIZATION_FAILED',
  });
  await clusters.source.refresh(['orders']);
  await fault.remove();
  expect(await isRecreated(clusters, partitions).catch(() => false)).toBe(false);
});
