/** Merging small batches preserves their records, whatever their timestamps and sizes. */
import { expect, it } from 'vitest';
import { isWorthJoining, MergedBatch, mergedSizeBound } from '../../../src/client/producer/merged-batch.ts';
import { BATCH_HEADER_BYTES, crcMatches } from '../../../src/protocol/batch/batch.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { stampProducer } from '../../../src/protocol/batch/batch-header.ts';
import { readRecords } from '../../../src/protocol/batch/record.ts';
import { CODEC } from '../../../src/protocol/compression/compression.ts';

const recordOf = (i: number) => ({
  key: i % 3 === 0 ? null : Buffer.from(`k${i}`),
  value: i % 5 === 0 ? null : Buffer.alloc((i * 37) % 300, i),
  headers: i % 4 === 0 ? [{ key: 'h', value: Buffer.from([i & 255]) }] : [],
  timestamp: 1_700_000_000_000 + ((i * 7919) % 100_000_000) - 50_000_000,
});
const plain = (batch: Buffer) => readRecords(batch).map(({ offset: _, ...record }) => record);

it('keeps every record, its timestamp and its order', () => {
  const buffer = Buffer.alloc(300_000, 0xff);
  for (let round = 0; round < 3; round++) {
    const merged = new MergedBatch(buffer, 100, 250_000);
    const batches: Buffer[] = [];
    for (let i = 0; ; i += 9) {
      const batch = buildBatch(Array.from({ length: 9 }, (_, j) => recordOf(round + i + j)));
      if (!merged.add(batch, 0)) break;
      batches.push(batch);
    }
    expect(batches.length).toBeGreaterThan(50);
    merged.seal();
    const whole = buffer.subarray(merged.start, merged.end);
    expect(merged.end).toBeLessThanOrEqual(250_000);
    stampProducer(whole, 0, 1, 0, 0);
    expect(crcMatches(whole, 0)).toBe(true);
    expect(plain(whole)).toEqual(batches.flatMap(plain));
    expect(readRecords(whole).map(({ offset }) => offset)).toEqual(
      Array.from({ length: batches.length * 9 }, (_, i) => i),
    );
    expect(merged.count).toBe(batches.length * 9);
  }
});

it('applies only to small uncompressed batches', () => {
  const small = [{ key: null, value: Buffer.alloc(100), timestamp: 1 }];
  expect(isWorthJoining(buildBatch(small), 0)).toBe(true);
  expect(isWorthJoining(buildBatch(small, { compression: CODEC.gzip }), 0)).toBe(false);
  expect(isWorthJoining(buildBatch([{ key: null, value: Buffer.alloc(100_000), timestamp: 1 }]), 0)).toBe(false);
});

it('fits a batch whenever its size bound says so', () => {
  const batch = buildBatch(Array.from({ length: 300 }, (_, i) => recordOf(i)));
  const limit = BATCH_HEADER_BYTES + mergedSizeBound(batch, 0);
  expect(new MergedBatch(Buffer.alloc(limit), 0, limit).add(batch, 0)).toBe(true);
  expect(new MergedBatch(Buffer.alloc(limit), 0, limit - 1).add(batch, 0)).toBe(false);
});
