/** After a failover at any moment, an application may repeat work on the target, but must not skip any. */

import { describe, expect, it, vi } from 'vitest';
import { translateOffsets } from '../../../src/addons/mirror/inspect/translate.ts';
import { EVERYTHING } from '../../../src/addons/mirror/settings.ts';
import { valueIn } from '../../../src/addons/mirror/sync/configs.ts';
import { describeTopicConfigs } from '../../../src/admin/records/topic-settings.ts';
import { deleteRecords } from '../../../src/client/admin/partitions.ts';
import { startMemoryRegistry } from '../../support/memory-registry.ts';
import { runTool } from '../../support/run-tool.ts';
import { eventually } from '../testing/support/shared-cluster.ts';
import { failoverClusters } from './support/failover-clusters.ts';

const { source, target, start, denyFetch, copyAndStop, afterPass } = await failoverClusters();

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
