/** A mirror must recognize a recreated topic, even if the source has no topic ids. */

import { expect, it, vi } from 'vitest';
import { mirrorStatus } from '../../../src/addons/mirror/inspect/status.ts';
import { isRecreated } from '../../../src/addons/mirror/recreated.ts';
import { MirroredPartition } from '../../../src/addons/mirror/state/mirrored-partition.ts';
import { StateReader } from '../../../src/addons/mirror/state/state-topic.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { deleteTopics } from '../../../src/client/admin/topics.ts';
import { eventually } from '../testing/support/shared-cluster.ts';
import { failoverClusters } from './support/failover-clusters.ts';

const { source, target, start, copyAndStop } = await failoverClusters();

const withoutIds = () => {
  const client = source.connect();
  const learn = client.metadata.learn.bind(client.metadata);
  vi.spyOn(client.metadata, 'learn').mockImplementation((response, isAll) =>
    learn({ ...response, topics: response.topics.map((topic) => ({ ...topic, topicId: ZERO_UUID })) }, isAll),
  );
  return client;
};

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
