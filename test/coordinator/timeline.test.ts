/** The uncommitted layer of a coordinator's state. */
import { describe, expect, it } from 'vitest';
import { PendingWrites } from '../../src/coordinator/timeline.ts';

describe('PendingWrites', () => {
  it('releases committed writes even under continuous appends', () => {
    const writes = new PendingWrites<number>();
    const applied: number[] = [];
    for (let offset = 0; offset < 10_000; offset++) {
      writes.put(`key ${offset % 7}`, offset, offset);
      writes.commit(offset - 3, (_, value) => applied.push(value));
      expect(writes.heldCount).toBeLessThan(200);
    }
    expect(applied).toEqual(Array.from({ length: 9_997 }, (_, offset) => offset));
    expect([...writes.latest()].map(({ value }) => value).sort()).toEqual([9_997, 9_998, 9_999]);
    writes.commit(9_999, (_, value) => applied.push(value));
    expect([applied.length, writes.isEmpty, writes.heldCount]).toEqual([10_000, true, 0]);
  });
});
