import { expect, it } from 'vitest';
import type { ProducerEntry } from '../../../src/storage/producers/producer-state.ts';
import { ProducerTable } from '../../../src/storage/producers/producer-table.ts';
import { RecentBatches } from '../../../src/storage/producers/recent-batches.ts';
import { fc } from '../../support/fast-check.ts';

function entryOf(producerId: number, batchCount: number, stamp = 0): ProducerEntry {
  const batches = new RecentBatches();
  for (let index = 0; index < batchCount; index++) {
    batches.add({ lastSequence: index, lastOffset: 2 ** 40 + index, offsetDelta: stamp % 3, timestamp: stamp + index });
  }
  // Every seventh entry has had a marker after its last batch, and every eleventh has an open transaction.
  const lastTimestamp = (batches.last?.timestamp ?? 5) + (stamp % 7 === 6 ? 1 : 0);
  const currentTxnFirstOffset = stamp % 11 === 10 ? stamp : -1;
  return { producerId, epoch: stamp % 5, batches, lastTimestamp, coordinatorEpoch: -1, currentTxnFirstOffset };
}

it('behaves like a map of entries', async () => {
  const step = fc.record({
    kind: fc.constantFrom('set', 'set', 'set', 'delete', 'delete some'),
    first: fc.nat(600),
    count: fc.nat(200),
    stride: fc.constantFrom(1, -1, 7),
    batches: fc.nat(5),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 12 }), (steps) => {
      const table = new ProducerTable();
      const model = new Map<number, ProducerEntry>();
      for (const { kind, first, count, stride, batches } of steps) {
        const ids = Array.from({ length: count }, (_, index) => Math.abs(first + index * stride));
        for (const id of kind === 'set' ? ids : []) {
          table.set(entryOf(id, batches, id + first));
          model.set(id, entryOf(id, batches, id + first));
        }
        for (const id of kind === 'delete' ? ids : []) table.delete(id);
        if (kind === 'delete some') table.deleteIf(({ producerId }) => ids.includes(producerId));
        for (const id of kind === 'set' ? [] : ids) model.delete(id);
        expect([table.size, table.get(first)]).toEqual([model.size, model.get(first)]);
        expect(table.highestIdBelow(first)).toBe(Math.max(-1, ...model.keys().filter((id) => id < first)));
      }
      const byId = (a: ProducerEntry, b: ProducerEntry) => a.producerId - b.producerId;
      const expected = JSON.stringify([...model.values()].sort(byId));
      expect(JSON.stringify([...table.entries()].sort(byId))).toBe(expected);
      expect(JSON.stringify([...model.keys()].sort((a, b) => a - b).map((id) => table.get(id)))).toBe(expected);
    }),
  );
});

it('packs a producer after its transaction, although many newer ones began meanwhile', () => {
  const table = new ProducerTable();
  for (let producerId = 0; producerId < 1000; producerId++) {
    table.set({ ...entryOf(producerId, 0), coordinatorEpoch: 0, currentTxnFirstOffset: 1 });
    const ended = table.get(producerId - 20);
    if (ended === undefined) continue;
    ended.currentTxnFirstOffset = -1;
    table.packLater(ended.producerId);
  }
  expect(table.estimatedBytes / table.size).toBeLessThan(64);
});

it('takes under 64 bytes for each short-lived producer, although three brokers hand out the ids', () => {
  const table = new ProducerTable();
  for (let index = 0; index < 30_000; index++) {
    const position = Math.floor(index / 3);
    table.set(entryOf(3000 * Math.floor(position / 1000) + 1000 * (index % 3) + (position % 1000), 1));
  }
  expect(table.size).toBe(30_000);
  expect(table.estimatedBytes / table.size).toBeLessThan(64);
});
