import { describe, expect, it } from 'vitest';
import { isTransactionalAt, NO_SEQUENCE, RecordBatch } from '../../../src/protocol/batch/batch.ts';
import { buildControlBatch } from '../../../src/protocol/batch/batch-builder.ts';
import {
  encodeEndTxnMarker,
  readEndTxnMarker,
  type TransactionMarker,
} from '../../../src/protocol/batch/control-batch.ts';

const marker: TransactionMarker = {
  producerId: 4000,
  producerEpoch: 3,
  coordinatorEpoch: 0x7fff_ffff,
  isCommit: true,
  timestampMs: 1_700_000_000_000,
};

describe('a transaction marker', () => {
  it.each([true, false])('round-trips (commit: %s)', (isCommit) => {
    const bytes = encodeEndTxnMarker({ ...marker, isCommit });
    expect(readEndTxnMarker(bytes, 0)).toEqual({ ...marker, isCommit });
    const [batch] = RecordBatch.all(bytes);
    expect(batch).toMatchObject({ isControl: true, baseSequence: NO_SEQUENCE, recordCount: 1 });
    expect(isTransactionalAt(bytes, 0)).toBe(true);
  });

  it('is not found in other batches', () => {
    const key = Buffer.from([0, 0, 0, 2]);
    expect(readEndTxnMarker(buildControlBatch([{ key, value: Buffer.alloc(10) }], 1), 0)).toBeNull();
    expect(readEndTxnMarker(buildControlBatch([], 1, { producerId: 1, isTransactional: true }), 0)).toBeNull();
  });
});
