/** Neither a cutover nor the verification before it takes a failed request for a complete copy. */
import { expect, it } from 'vitest';
import { verifyMirror } from '../../../src/addons/mirror/inspect/verify.ts';
import { eventually, TIMEOUT_MS } from '../testing/support/shared-cluster.ts';
import { twoClusters } from './support/two-clusters.ts';

const clusters = await twoClusters();
const { source, target, start } = clusters;

it.each([
  ['source', 'ListGroups'],
  ['source', 'OffsetFetch'],
  ['target', 'OffsetCommit'],
] as const)('waits while the %s fails %s, and then has the offsets', async (side, api) => {
  await source.cluster.createTopics({ orders: { records: ['a', 'b'] } });
  await source.commit('billing', 1);
  const fault = await clusters[side].cluster.addFault({ api, error: 'UNKNOWN_SERVER_ERROR' });
  let reason = '';
  const cutover = start().cutOver(TIMEOUT_MS, (text) => (reason = text));
  await eventually(() => reason).toMatch(/a problem to be resolved: .*group/);
  await fault.remove();
  await cutover;
  expect([await target.values(), await target.unread('billing')]).toEqual([['a', 'b'], ['b']]);
});

it('does not count a partition that it cannot read as verified', async () => {
  await source.cluster.createTopics({ orders: { records: ['a'] } });
  await start().cutOver();
  await target.cluster.addFault({ api: 'Fetch', topic: 'orders', error: 'TOPIC_AUTHORIZATION_FAILED' });
  expect(await verifyMirror(source.connect(), target.connect(), 'default')).toEqual({
    partitions: [],
    incomplete: [expect.stringContaining('cannot compare orders-0')],
  });
});

it.each([
  ['target', { api: 'CreateTopics', topic: 'orders' }, 'denies Create on orders'],
  ['source', { api: 'DescribeConfigs' }, 'denies DescribeConfigs on orders'],
] as const)(
  'waits while the %s denies a request for a topic, and then has the records',
  async (side, requests, problem) => {
    await source.cluster.createTopics({ orders: { records: ['a'] } });
    const fault = await clusters[side].cluster.addFault({ ...requests, error: 'TOPIC_AUTHORIZATION_FAILED' });
    let reason = '';
    const cutover = start().cutOver(TIMEOUT_MS, (text) => (reason = text));
    await eventually(() => reason).toContain(problem);
    await fault.remove();
    await cutover;
    expect(await target.values()).toEqual(['a']);
  },
);

it('waits while it cannot see where the source ends', async () => {
  await source.cluster.createTopics({ orders: { records: ['a'] } });
  const mirror = start();
  await target.cluster.waitForRecords('orders', 1);
  const fault = await source.cluster.addFault({ api: 'ListOffsets', error: 'TOPIC_AUTHORIZATION_FAILED' });
  let reason = '';
  const cutover = mirror.cutOver(TIMEOUT_MS, (text) => (reason = text));
  await eventually(() => reason).toMatch(/a problem to be resolved: .*orders/);
  await source.cluster.produce('orders', ['b']);
  await fault.remove();
  await cutover;
  expect(await target.values()).toEqual(['a', 'b']);
});

it('does not give up transactions after a failure that is no denial', async () => {
  await target.cluster.addFault({
    api: 'InitProducerId',
    transactionalId: '_kts-mirror.default',
    error: 'INVALID_TRANSACTION_TIMEOUT',
  });
  await expect(start().done).rejects.toMatchObject({ errorName: 'INVALID_TRANSACTION_TIMEOUT' });
});
