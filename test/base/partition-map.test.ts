import { expect, it } from 'vitest';
import { PartitionMap } from '../../src/base/partition-map.ts';
import { fc } from '../support/fast-check.ts';

const change = fc.tuple(fc.constantFrom('a', 'a:1', ''), fc.constantFrom(-1, 0, 1, 2 ** 31 - 1), fc.option(fc.nat()));

it('behaves like a Map with joined keys', async () => {
  await fc.assert(
    fc.property(fc.array(change, { size: 'medium' }), (changes) => {
      const map = new PartitionMap<number>();
      const model = new Map<string, number>();
      for (const [topic, partition, value] of changes) {
        const key = JSON.stringify([topic, partition]);
        expect(map.get(topic, partition)).toBe(model.get(key));
        if (value === null) {
          map.delete(topic, partition);
          model.delete(key);
        } else {
          map.set(topic, partition, value);
          model.set(key, value);
        }
        expect(map.size).toBe(model.size);
      }
      expect([...map.values()].sort()).toEqual([...model.values()].sort());
    }),
  );
});
