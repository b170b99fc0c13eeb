/** A worker either reads an existing record, or reports that it has skipped it. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { expect, it, onTestFinished, vi } from 'vitest';
import { type ClientEvents, connect } from '../../../src/entry/client.ts';
import { startCluster } from '../../../src/entry/testing.ts';
import { eventually, keyed, useTopics } from '../support/topics.ts';

const filled = useTopics();
const latest = { offsetReset: 'latest', allowAutoCreate: false } as const;

const aged = (minutes: number, partition: number) =>
  keyed('ab', partition).map((record) => ({ ...record, timestamp: Date.now() - minutes * 60_000 }));

/** Collects the reported ranges as `[partition, offset, end]`. */
function skips(wanted = 'offsetReset'): number[][] {
  const all: number[][] = [];
  const listener = (event: unknown) => {
    const { reason, ranges } = event as ClientEvents['kts:worker:skipped'];
    if (reason === wanted) for (const { partition, offset, end } of ranges) all.push([partition, offset, end]);
  };
  subscribe('kts:worker:skipped', listener);
  onTestFinished(() => void unsubscribe('kts:worker:skipped', listener));
  return all;
}

it("reads the partitions that are later than another client's commits, and reports the others", async () => {
  const { start, client, topic, committed } = await filled([...aged(5, 0), ...aged(9, 1), ...aged(1, 2)], 4);
  const skipped = skips();
  await client.admin.alterGroupOffsets(topic, [{ topic, partition: 0, offset: 2 }]);
  const worker = start(latest);
  await eventually(() => committed(topic, 2)).toBe(2);
  expect([worker.health().processed, skipped]).toEqual([2, [[1, 0, 2]]]);
});

it('reads a new topic although more are missing than a note can name', async () => {
  const { start, client, topic, committed } = await filled(keyed('old'));
  const topics = [topic, ...Array.from({ length: 201 }, (_, index) => `${topic}-late${index}`)];
  const first = start({ ...latest, topics });
  await first.ready();
  await first.close();
  await client.producer().sendAll(`${topic}-late200`, keyed('ab'));
  const second = start({ ...latest, topics });
  await eventually(() => committed(`${topic}-late200`)).toBe(2);
  expect(second.health().processed).toBe(2);
});

it.each([1, 99])('reports the remaining records if offset %i is out of range', async (offset) => {
  const { start, client, topic, committed } = await filled(keyed('abcde'));
  const skipped = skips();
  await client.admin.alterGroupOffsets(topic, [{ topic, partition: 0, offset }]);
  await client.admin.deleteRecords([{ topic, partition: 0, beforeOffset: 2 }]);
  start(latest);
  await eventually(committed).toBe(5);
  expect(skipped).toEqual([[0, 2, 5]]);
});

it.each(['earliest', 'latest', { durationMs: 3_600_000 }] as const)(
  'reports records that were deleted before the group read them, with offsetReset %j',
  async (offsetReset) => {
    const partitions = [0, 1, 2, 3, 4];
    const { start, client, topic, committed, log } = await filled(
      partitions.flatMap((one) => keyed('abcde', one)),
      5,
    );
    const deleted = skips('deleted');
    await client.admin.alterGroupOffsets(
      topic,
      [1, 1, 3, 99].map((offset, partition) => ({ topic, partition, offset })),
    );
    await client.admin.deleteRecords(
      partitions.map((partition) => ({ topic, partition, beforeOffset: partition === 0 ? 5 : 3 })),
    );
    start({ offsetReset });
    for (const partition of partitions) await eventually(() => committed(topic, partition)).toBe(5);
    expect(deleted.toSorted().join(' ')).toBe('0,1,5 1,1,3');
    expect(log.join()).toMatch(/-0 \(offsets 1 to 4\).* were deleted before group/);
  },
);

it('handles or reports each record that is deleted while the worker is behind', async () => {
  const { start, client, topic, committed } = await filled([]);
  const producer = client.producer({ lingerMs: 0 });
  for (let left = 40; left > 0; left--) await producer.sendAll(topic, [{ value: Buffer.alloc(1_000) }]);
  const deleted = skips('deleted');
  const { promise, resolve } = Promise.withResolvers<void>();
  const worker = start({ partitionMaxBytes: 1_000, maxBufferedRecords: 2, handler: () => promise });
  await eventually(() => worker.health().running).toBe(1);
  await client.admin.deleteRecords([{ topic, partition: 0, beforeOffset: 39 }]);
  resolve();
  await eventually(committed).toBe(40);
  expect(deleted).toEqual([[0, worker.health().processed - 1, 39]]);
});

it('reports the records before a duration, and nothing for an empty partition or a restart', async () => {
  const { start, committed } = await filled([...aged(90, 0), ...aged(1, 0)], 2);
  const skipped = skips();
  const first = start({ offsetReset: { durationMs: 3_600_000 } });
  await eventually(committed).toBe(4);
  await first.close();
  await start(latest).ready();
  expect(skipped).toEqual([[0, 0, 2]]);
});

it('warns once by default about a topic that appeared before the group could commit', async () => {
  await using cluster = await startCluster();
  await using client = connect(cluster.clientSettings().kts);
  using warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const run = async () => {
    await using worker = client.worker({ ...latest, groupId: 'my group', topics: ['in'], handler: () => {} });
    await worker.ready();
  };
  await run();
  await client.createTopics([{ name: 'in', partitions: 12 }]);
  await client.producer().sendAll('in', Array.from({ length: 11 }, (_, index) => keyed('ab', index)).flat());
  await run();
  expect(warn).toHaveBeenCalledOnce();
  expect(warn.mock.calls[0]?.[0]).toContain(
    'in-9 (offsets 0 to 1), and 1 more partition; to read them, stop the group and run: kts consumer-groups ' +
      "--reset-offsets --group 'my group' --topic in:0,1,2,3,4,5,6,7,8,9,10 --to-earliest --execute",
  );
});
