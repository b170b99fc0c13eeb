/** A read with an end, when a partition goes offline after the range was planned. */
import { expect, it } from 'vitest';
import type { Gap } from '../../../src/admin/completeness/gap.ts';
import { scanRecords } from '../../../src/admin/records/scan.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { FakeCluster } from '../../client/support/fake-cluster.ts';

it.each([
  ['skips the partition after the API timeout', 60_000, 2, [{ what: 'records', reason: 'no-leader', partition: 1 }]],
  ['reads everything if the partition returns in time', 7_000, 4, []],
])('%s', async (_, outageMs, count, expectedGaps) => {
  const cluster = new FakeCluster({ brokers: 2 });
  for (const { log } of cluster.topic('t', 2).partitions) log.write(['a', 'b']);
  const consumer = new Consumer(cluster.view({ apiTimeoutMs: 10_000 }), { autoCommit: false });
  consumer.assign([0, 1].map((partition) => ({ topic: 't', partition, offset: 0 })));
  cluster.kill(2);
  cluster.time.after(outageMs, () => cluster.restart(2));
  const progress = { count: 0, stopped: false };
  const gaps: Gap[] = [];
  const ends = new Map(['t-0', 't-1'].map((key) => [key, 2]));
  const scan = scanRecords(consumer, { progress, ends, visit: () => {}, onUnavailable: (gap) => gaps.push(gap) });
  await cluster.until(scan, 20_000, 50);
  expect(progress.count).toBe(count);
  expect(gaps).toMatchObject(expectedGaps);
});
