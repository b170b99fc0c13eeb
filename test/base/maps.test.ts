import { expect, it } from 'vitest';
import { BoundedMap } from '../../src/base/maps.ts';

it('drops the least recently set entry of a full map', () => {
  const map = new BoundedMap(2);
  map.set('a', 1).set('b', 2).set('a', 3);
  expect(map.size).toBe(2);
  map.set('c', 4);
  expect([...map]).toEqual([
    ['a', 3],
    ['c', 4],
  ]);
});

it('keeps the newest entries of a large map, and never exceeds its size', () => {
  const map = new BoundedMap(3000);
  for (let key = 0; key < 7000; key++) {
    map.set(key, true);
    expect(map.size).toBeLessThanOrEqual(3000);
    expect(map.has(Math.max(0, key - 2997))).toBe(true);
  }
});
