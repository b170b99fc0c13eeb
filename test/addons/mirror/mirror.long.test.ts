/** The main job of a mirror: records, exact group offsets, a cutover, and the way back. */
import { expect, it } from 'vitest';
import { mirrorStatus } from '../../../src/addons/mirror/inspect/status.ts';
import { verifyMirror } from '../../../src/addons/mirror/inspect/verify.ts';
import { eventually } from '../testing/support/shared-cluster.ts';
import { twoClusters } from './support/two-clusters.ts';

const { source, target, start } = await twoClusters({});

it('moves a compacted, transactional topic and its groups to the target, and back', async () => {
  const { cluster } = source;
  await cluster.createTopics({ orders: { configs: { 'cleanup.policy': 'compact' } } });
  const keyed = (...values: string[]) => values.map((value) => ({ key: value[0], value, headers: { h: value } }));
  await cluster.produce('orders', keyed('a1', 'b1', 'c1', 'b2'));
  await cluster.produce('orders', keyed('x'), { transaction: 'abort' });
  await cluster.produce('orders', keyed('d1', 'e1'), { transaction: 'commit' });
  await cluster.runCompaction('orders');
  await Promise.all([source.commit('removed', 1), source.commit('aborted', 4), source.commit('end', 9)]);
  const mirror = start();
  expect(await mirror.cutOver()).toMatchObject({ phase: 'cut-over', groups: 3, problems: [] });
  expect(await mirror.done).toBe('cut-over');
  const content = async ({ cluster: side }: typeof source) =>
    (await side.read('orders')).map((record) => ({ ...record, offset: 0 }));
  expect(await content(target)).toEqual(await content(source));
  const unread = (side: typeof source) => Promise.all(['removed', 'aborted', 'end'].map((group) => side.unread(group)));
  expect(await unread(target)).toEqual([['c1', 'b2', 'd1', 'e1'], ['d1', 'e1'], []]);
  expect(await verifyMirror(source.connect(), target.connect(), 'default')).toMatchObject({
    partitions: [{ equal: 5, different: 0, oneSided: 0, pending: 0 }],
    incomplete: [],
  });
  expect(await mirrorStatus(source.connect(), target.connect(), 'default')).toMatchObject({
    phase: 'cut-over',
    partitions: [{ position: 9, lag: 0, lagMs: 0 }],
  });
  await expect(start().done).rejects.toThrow("the mirror 'default' was cut over");

  const [written] = await target.cluster.produce('orders', keyed('f1', 'g1'));
  await Promise.all([target.commit('removed', 2), target.commit('aborted', (written?.offset as number) + 1)]);
  expect(await start({}, [target, source]).cutOver()).toMatchObject({ groups: 3, problems: [] });
  expect(await unread(source)).toEqual([['b2', 'd1', 'e1', 'f1', 'g1'], ['g1'], ['f1', 'g1']]);

  await cluster.produce('orders', keyed('h1'));
  await start({ resumes: true }).stop();
  start();
  await eventually(target.values).toEqual(['a1', 'c1', 'b2', 'd1', 'e1', 'f1', 'g1', 'h1']);
});

it('warns that the records of an aborted transaction are copied again, but not after a clean stop', async () => {
  await source.cluster.createTopics({ orders: { records: ['a'] } });
  const copy = async (...values: string[]) => {
    const mirror = start();
    await eventually(target.values).toEqual(values);
    await mirror.stop();
    return mirror.output();
  };
  await copy('a');
  await source.cluster.produce('orders', ['b']);
  expect(await copy('a', 'b')).not.toContain('aborted');
  await source.cluster.produce('orders', ['c']);
  await target.cluster.produce('orders', ['c'], { transaction: 'open', transactionalId: '_kts-mirror.default' });
  expect(await copy('a', 'b', 'c')).toMatch(/^warning: .* aborted transaction in orders-0 .*read_committed$/m);
});

it('copies a backlog to a distant target without the commits that would leave the link idle', async () => {
  await source.cluster.createTopics({ orders: {} });
  const values = Array.from({ length: 40 }, (_, index) => String(index).padEnd(200_000, '.'));
  await source.cluster.produce(
    'orders',
    values.map((value) => ({ value })),
  );
  const distant = target.connect();
  Object.defineProperty(distant, 'distanceMs', { value: 1_000 });
  start({ target: distant, intervals: { commitMs: 0, catchUpMs: 50_000, syncMs: 50, refreshMs: 100 } });
  await target.cluster.waitForRecords('orders', values.length);
  // Each commit's marker would take an offset.
  expect((await target.cluster.read('orders')).map(({ offset }) => offset)).toEqual([...values.keys()]);
  expect(await target.values()).toEqual(values);
});
