/** The control batch that ends a transaction in one partition: a single commit or abort record. */
import {
  int16At,
  int32At,
  isControlAt,
  isTransactionalAt,
  producerEpochAt,
  producerIdAt,
  setInt16At,
  setInt32At,
} from './batch.ts';
import { buildControlBatch } from './batch-builder.ts';
import { RecordCursor } from './record.ts';

const ABORT = 0;
const COMMIT = 1;
/** Version and type, two bytes each. */
const KEY_BYTES = 4;
/** Version and coordinator epoch. */
const VALUE_BYTES = 6;

export interface TransactionMarker {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  readonly isCommit: boolean;
  readonly timestampMs: number;
}

export function encodeEndTxnMarker(marker: TransactionMarker): Buffer {
  const key = Buffer.alloc(KEY_BYTES);
  setInt16At(key, 2, marker.isCommit ? COMMIT : ABORT);
  const value = Buffer.alloc(VALUE_BYTES);
  setInt32At(value, 2, marker.coordinatorEpoch);
  const { producerId, producerEpoch } = marker;
  const options = { producerId, producerEpoch, isTransactional: true, initialBytes: 128 };
  return buildControlBatch([{ key, value }], marker.timestampMs, options);
}

/** Reports whether the header belongs to a batch that ends a transaction. */
export function isEndTxnAt(bytes: Uint8Array, at: number): boolean {
  return isControlAt(bytes, at) && isTransactionalAt(bytes, at);
}

/**
 * Reads the marker from the complete batch at `at`. Returns null for other control batches, and for markers that the
 * log cleaner has emptied because none of the transaction's records remain.
 */
export function readEndTxnMarker(bytes: Uint8Array, at: number): TransactionMarker | null {
  if (!isEndTxnAt(bytes, at)) return null;
  const record = RecordCursor.open(bytes, at);
  if (!record.next() || record.keyLength < KEY_BYTES || record.valueLength < VALUE_BYTES) return null;
  const type = int16At(record.bytes, record.keyStart + 2);
  if (type !== ABORT && type !== COMMIT) return null;
  return {
    producerId: producerIdAt(bytes, at),
    producerEpoch: producerEpochAt(bytes, at),
    coordinatorEpoch: int32At(record.bytes, record.valueStart + 2),
    isCommit: type === COMMIT,
    timestampMs: record.timestamp,
  };
}
