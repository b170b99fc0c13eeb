/**
 * Scans the batches of a log file. Lookups read only headers, through one small buffer shared by all logs, which is
 * safe because scans are synchronous. Recovery and timestamp searches read complete batches into their own buffer.
 */
import {
  BATCH_CORRUPT,
  BATCH_HEADER_BYTES,
  BATCH_INCOMPLETE,
  baseOffsetAt,
  batchSizeAt,
  lastOffsetDeltaAt,
  MAGIC_AT,
  MAGIC_V2,
} from '../../protocol/batch/batch.ts';
import { isEndTxnAt } from '../../protocol/batch/control-batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { FileHandle } from '../../runtime/runtime.ts';

const WINDOW_BYTES = 8192;
const window = Buffer.allocUnsafeSlow(WINDOW_BYTES);

/**
 * Calls `visit(window, at, position, size)` for each batch in [from, end) of the file, with its 61-byte header at `at`,
 * until `visit` returns false. A batch that extends past `end` is not visited. Returns the position after the last
 * visited batch. Corruption throws a CORRUPT_MESSAGE error that names the file.
 */
export function walkHeaders(
  file: FileHandle,
  from: number,
  end: number,
  visit: (bytes: Buffer, at: number, position: number, size: number) => boolean | undefined,
): number {
  let windowFrom = 0;
  let windowEnd = 0;
  let position = from;
  while (end - position >= BATCH_HEADER_BYTES) {
    if (position + BATCH_HEADER_BYTES > windowEnd || position < windowFrom) {
      const got = file.readSync(window, 0, Math.min(WINDOW_BYTES, end - position), position);
      windowFrom = position;
      windowEnd = position + got;
      if (got < BATCH_HEADER_BYTES) return position;
    }
    const at = position - windowFrom;
    const size = batchSizeAt(window, at);
    if (size < BATCH_HEADER_BYTES || window[at + MAGIC_AT] !== MAGIC_V2) throw corruptBatchError(file.path, position);
    if (position + size > end) return position;
    const more = visit(window, at, position, size);
    if (more === false) return position + size;
    position += size;
  }
  return position;
}

/**
 * Like `walkHeaders`, but for rebuilding producer state: transaction markers are read completely, because their record
 * says whether the transaction was committed.
 */
export function walkProducers(
  file: FileHandle,
  from: number,
  end: number,
  visit: (bytes: Buffer, at: number) => boolean | undefined,
): number {
  return walkHeaders(file, from, end, (bytes, at, position, size) => {
    if (!isEndTxnAt(bytes, at)) return visit(bytes, at);
    const batch = Buffer.allocUnsafe(size);
    if (file.readSync(batch, 0, size, position) < size) throw corruptBatchError(file.path, position);
    return visit(batch, 0);
  });
}

export function corruptBatchError(path: string, position: number): KafkaError {
  return new KafkaError(
    ErrorCode.CORRUPT_MESSAGE,
    `Record batch at position ${position} of file ${path} is corrupt (invalid size, magic byte or offsets)`,
  );
}

/** The result of the most recent `findBatch`. */
export const found = { position: 0, size: 0, baseOffset: 0, lastOffset: 0 };

function matchTarget(bytes: Buffer, at: number, position: number, size: number): boolean {
  const base = baseOffsetAt(bytes, at);
  const last = base + lastOffsetDeltaAt(bytes, at);
  found.position = position;
  if (base < next || last < base) {
    outcome = 'misplaced';
    return false;
  }
  next = last + 1;
  if (last < target) return true;
  found.size = size;
  found.baseOffset = base;
  found.lastOffset = last;
  outcome = 'hit';
  return false;
}

interface ScannedSegment {
  readonly baseOffset: number;
  readonly log: { get(): FileHandle };
  readonly size: number;
}

let target = 0;
/** The offset after the previous batch. */
let next = 0;
let outcome: 'none' | 'hit' | 'misplaced' = 'none';

/**
 * Finds the first batch at or after position `from` whose last offset is at least `offset`. If it returns true, the
 * batch is in `found`. No checksum covers offsets, so an out-of-order batch counts as corruption. So does a batch that
 * extends past the segment, because a later offset would otherwise be mistaken for a gap.
 */
export function findBatch(segment: ScannedSegment, from: number, offset: number): boolean {
  target = offset;
  next = segment.baseOffset;
  outcome = 'none';
  const file = segment.log.get();
  const end = walkHeaders(file, from, segment.size, matchTarget);
  // The scan assigns `outcome`, which TypeScript's narrowing does not see.
  const reached = outcome as 'none' | 'hit' | 'misplaced';
  if (reached === 'misplaced') throw corruptBatchError(file.path, found.position);
  if (reached === 'none' && end < segment.size) throw corruptBatchError(file.path, end);
  return reached === 'hit';
}

const FIRST_CHUNK_BYTES = 256 * 1024;

/** The reason why `walkBatches` stopped. */
export type WalkEnd = 'end' | 'stopped' | 'incomplete' | 'corrupt';

export interface WalkResult {
  /** The position after the last accepted batch. */
  readonly position: number;
  readonly why: WalkEnd;
}

/**
 * Calls `visit(buffer, at, position, size)` for each complete batch in [from, end); the buffer is reused. `visit`
 * returns true to continue, false to stop after this batch, or null to reject it as corrupt. The scan also stops at
 * anything that is not a batch.
 */
export function walkBatches(
  file: FileHandle,
  from: number,
  end: number,
  visit: (bytes: Buffer, at: number, position: number, size: number) => boolean | null,
): WalkResult {
  let buffer = Buffer.allocUnsafeSlow(Math.max(BATCH_HEADER_BYTES, Math.min(FIRST_CHUNK_BYTES, end - from)));
  let bufferFrom = from;
  let filled = 0;
  let position = from;
  while (position < end) {
    const at = position - bufferFrom;
    const size = sizeWithin(buffer, at, filled, end - position);
    if (size === BATCH_CORRUPT) return { position, why: 'corrupt' };
    if (size === BATCH_INCOMPLETE && end - position < BATCH_HEADER_BYTES) return { position, why: 'incomplete' };
    if (size > end - position) return { position, why: 'incomplete' };
    if (size === BATCH_INCOMPLETE || at + size > filled) {
      const need = Math.max(size, BATCH_HEADER_BYTES);
      if (need > buffer.length) buffer = Buffer.allocUnsafeSlow(need);
      filled = file.readSync(buffer, 0, Math.min(buffer.length, end - position), position);
      bufferFrom = position;
      if (filled < need) return { position, why: 'incomplete' };
      continue;
    }
    const more = visit(buffer, at, position, size);
    if (more === null) return { position, why: 'corrupt' };
    position += size;
    if (more === false) return { position, why: 'stopped' };
  }
  return { position, why: 'end' };
}

/**
 * Returns the size in the header at `at`, BATCH_INCOMPLETE if the header has not been read yet, or BATCH_CORRUPT if it
 * is invalid.
 */
function sizeWithin(buffer: Buffer, at: number, filled: number, left: number): number {
  if (at + BATCH_HEADER_BYTES > filled) return BATCH_INCOMPLETE;
  const size = batchSizeAt(buffer, at);
  if (size < BATCH_HEADER_BYTES || buffer[at + MAGIC_AT] !== MAGIC_V2) return BATCH_CORRUPT;
  return left < BATCH_HEADER_BYTES ? BATCH_INCOMPLETE : size;
}
