import { expect, it } from 'vitest';
import { PackedMap } from '../../../src/coordinator/packing/packed-map.ts';
import { fc } from '../../support/fast-check.ts';
import { seededRandom } from '../group/harness.ts';

const entriesOf = <Value>(pages: Iterable<(readonly [string, Value])[]>) => new Map([...pages].flat());

it('behaves like a map, and its snapshots do not change', async () => {
  const step = fc.record({
    isRemoval: fc.boolean(),
    first: fc.nat(1000),
    count: fc.nat(500),
    stride: fc.constantFrom(1, 1, 3),
    length: fc.constantFrom(0, 0, 300, 5000),
  });
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), fc.array(step, { maxLength: 8 }), (prefix, steps) => {
      const map = new PackedMap<string>(seededRandom(1));
      const model = new Map<string, string>();
      for (const { isRemoval, first, count, stride, length } of steps) {
        const before = { snapshot: map.snapshot(), entries: new Map(model) };
        for (let index = 0; index < (length > 1000 ? count / 20 : count); index++) {
          const key = `${prefix}\n${first + index * stride}`;
          if (map.take(key) !== model.get(key)) throw new Error(`wrong value for ${key}`);
          model.delete(key);
          if (isRemoval) continue;
          model.set(key, `${index}${'v'.repeat(length)}`);
          map.add(key, model.get(key) as string);
        }
        expect(entriesOf(before.snapshot)).toEqual(before.entries);
        expect(map.size).toBe(model.size);
      }
      expect(entriesOf(map.snapshot())).toEqual(model);
      expect([...model.keys()].map((key) => map.get(key))).toEqual([...model.values()]);
    }),
    { numRuns: 25 },
  );
});

it('takes a few bytes for each similar entry, and frees them with the entries', () => {
  const map = new PackedMap<number[]>(seededRandom(1));
  const keys = Array.from({ length: 20_000 }, (_, index) => `orders-sink-${index % 8}-${index >> 3}`);
  for (const [index, key] of keys.entries()) map.add(key, [index, 600_000, 1_800_000_000_000 + 7500 * index]);
  const fullBytes = map.allocatedBytes;
  expect(fullBytes / keys.length).toBeLessThan(32);
  for (const [index, key] of keys.entries()) if (index % 10 !== 0) map.take(key);
  expect(map.allocatedBytes).toBeLessThan(fullBytes / 3);
});
