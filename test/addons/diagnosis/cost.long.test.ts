/** The work of a diagnosis grows linearly. It is counted in reads of the snapshot, which a machine's load cannot change. */

import { expect, it } from 'vitest';
import { POLICY } from './cluster/healthy-lookups.ts';
import { always, HOUR_MS, reader, setUp, topicOf, up } from './support.ts';

const log = {
  ...{ deletes: true, compacts: true, retentionMs: HOUR_MS, retentionBytes: 1 },
  ...{ segmentMs: HOUR_MS, segmentBytes: 1, minLagMs: 0, maxLagMs: 1, dirtyRatio: 0.5 },
};

/** Every partition is under-replicated, has an uncompacted log, and has a stuck consumer. */
async function readsFor(topicCount: number, partitionCount: number): Promise<number> {
  let reads = 0;
  const counted = <Item extends object>(item: Item): Item =>
    new Proxy(item, {
      get(target, key) {
        reads++;
        return Reflect.get(target, key);
      },
    });
  const topics = Array.from({ length: topicCount }, (_, at) => {
    const topic = topicOf(`t${at}`, ...Array(partitionCount).fill({ isr: [1, 2] }));
    return counted({ ...topic, partitions: topic.partitions.map(counted) });
  });
  const groups = topics.map(({ name, partitions: logs }) => {
    const group = reader(`g-${name}`, 5, { name });
    const partitions = logs.flatMap(({ partition }) =>
      group.partitions.map((one) => counted({ ...one, partition, member: 0 })),
    );
    return counted({ ...group, partitions, members: { count: 1, idHashes: [0], assigned: partitions } });
  });
  const old = always({ offset: 0, timestamp: 0, ageMs: 9 * HOUR_MS });
  const { diagnoseAfter } = setUp(
    { topicLimits: always({ minIsr: 2, ...log, log, policy: POLICY }), records: old, duplicate: old },
    60_000,
  );
  expect((await diagnoseAfter(3, { brokers: up(3), topics, groups })).findings.length).toBeGreaterThan(2);
  return reads;
}

it('does ten times the work for ten times the topics and groups', async () => {
  expect((await readsFor(500, 2)) / (await readsFor(50, 2))).toBeLessThan(11);
});

it('does ten times the work for ten times the partitions of a topic', async () => {
  expect((await readsFor(2, 500)) / (await readsFor(2, 50))).toBeLessThan(11);
});
