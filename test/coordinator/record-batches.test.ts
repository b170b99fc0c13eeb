import { expect, it } from 'vitest';
import { buildRecordBatch, planBatches } from '../../src/coordinator/record-batches.ts';

it('an atomic operation fits as long as its batch does', () => {
  const lengths = [0, 1, 63, 64, 8_191, 8_192];
  const records = Array.from({ length: 10_000 }, (_, i) => ({
    key: Buffer.alloc(2 + (i % 70)),
    value: i % 7 === 0 ? null : Buffer.alloc(i < lengths.length ? (lengths[i] as number) : i % 130),
  }));
  const { length } = buildRecordBatch(records, 1_700_000_000_000, { baseSequence: 0 });
  expect(planBatches(records, length, true)).toEqual([records.length]);
  expect(() => planBatches(records, length - 1, true)).toThrow(`a batch of ${length} bytes`);
  const counts = planBatches(records, 5_000 + 8_192, false);
  let from = 0;
  for (const count of counts) {
    const batch = buildRecordBatch(records.slice(from, from + count), 1, { baseSequence: 0 });
    expect(batch.length).toBeLessThanOrEqual(5_000 + 8_192);
    from += count;
  }
  expect(from).toBe(records.length);
});
