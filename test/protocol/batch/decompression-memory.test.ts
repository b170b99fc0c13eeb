/** This test needs its own file, because the scratch buffer grows with the first batches that a process validates. */
import { describe, expect, it } from 'vitest';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import {
  ProducedBatch,
  type ProducedBatchRules,
  validateProducedBatch,
} from '../../../src/protocol/batch/batch-validation.ts';
import { CODEC } from '../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';

const NOW = 1_795_276_977_342;
const RULES: ProducedBatchRules = {
  partition: 'checks-0',
  maxMessageBytes: 1_048_588,
  logAppendTime: false,
  timestampBeforeMaxMs: 2 ** 63,
  timestampAfterMaxMs: 3_600_000,
  nowMs: NOW,
  compacted: false,
};

const batch = (value: Buffer, compression: number) =>
  buildBatch([{ key: null, value, timestamp: NOW }], { compression });

describe('the decompression scratch buffer', () => {
  it('is never the shared pool of small buffers, whichever codec ran before', () => {
    const text = (i: number) => `mine ${i} ${'m'.repeat(20)}`;
    const mine: Buffer[] = [];
    const keepSome = () => {
      for (let i = 0; i < 1_000; i++) mine.push(Buffer.from(text(mine.length)));
    };
    const large = batch(Buffer.alloc(60_000, 'x'), CODEC.lz4);
    for (const compression of [CODEC.gzip, CODEC.zstd, CODEC.snappy, CODEC.lz4]) {
      keepSome();
      for (const bytes of [batch(Buffer.from('small'), compression), large]) {
        expect(validateProducedBatch(bytes, 0, bytes.length, RULES, new ProducedBatch())).toBe(ErrorCode.NONE);
        if (bytes !== large) keepSome();
      }
    }
    expect(mine.filter((one, i) => one.toString() !== text(i))).toHaveLength(0);
  });
});
