/** A consumer's fetches grow while a distant broker has a backlog. */
import { describe, expect, it } from 'vitest';
import { Consumer } from '../../../../src/client/consumer/consumer.ts';
import type { ConsumerSettings } from '../../../../src/client/consumer/settings.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const MIB = 1_048_576;
const RECORDS = 60;
const VALUE = 'x'.repeat(500_000);

/** Reads a backlog of 30 MB, and returns the largest limit that a Fetch request has had for a partition. */
async function largestLimit(
  settings: Partial<ConsumerSettings>,
  { distanceMs = 100, latencyMs = 100, partitions = 1 },
) {
  const cluster = new FakeCluster();
  cluster.latencyMs = latencyMs;
  const logs = cluster.topic('t', partitions).partitions.map(({ log }) => log);
  for (let record = 0; record < RECORDS; record++) logs[record % partitions]?.write([VALUE]);
  const view = cluster.view();
  Object.defineProperty(view, 'distanceMs', { value: distanceMs });
  const consumer = new Consumer(view, settings);
  consumer.assign(logs.map((_, partition) => ({ topic: 't', partition, offset: 0 })));
  for (let count = 0; count < RECORDS;) count += (await cluster.until(consumer.poll(10_000), 20_000, 100)).length;
  consumer.abort();
  const asked = cluster.requests
    .flatMap(({ name, body }) => (name === 'Fetch' ? body.topics : []))
    .flatMap((topic) => topic.partitions);
  return Math.max(...asked.map(({ partitionMaxBytes }) => partitionMaxBytes));
}

describe('the size of a fetch', () => {
  it('grows to 8 MB on a slow link', async () => {
    expect(await largestLimit({}, {})).toBe(8_000_000);
  });

  it('is shared among the partitions that are behind', async () => {
    expect(await largestLimit({}, { partitions: 4 })).toBe(4_000_000);
  });

  it('stays within the limits that are set', async () => {
    expect(await largestLimit({ partitionMaxBytes: MIB }, {})).toBe(MIB);
    expect(await largestLimit({ fetchMaxBytes: 2 * MIB }, {})).toBe(2 * MIB);
  });

  it('stays the same for a nearby cluster, even if that is busy', async () => {
    expect(await largestLimit({}, { distanceMs: 0 })).toBe(MIB);
  });

  it('stays the same on a link with little bandwidth, where a larger response could time out', async () => {
    expect(await largestLimit({}, { latencyMs: 5_000 })).toBe(MIB);
  });
});
