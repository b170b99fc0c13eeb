/** Neither a cutover nor the verification before it takes a failed request for a complete copy. */
import { expect, it } from 'vitest';
import { verifyMirror } from '../../src/mirror/inspect/verify.ts';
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
