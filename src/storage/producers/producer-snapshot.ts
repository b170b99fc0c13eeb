/**
 * `NNN.snapshot` holds the producer state before offset NNN, in Kafka's format: int16 version 1, a CRC-32C of
 * everything after it, then 46 bytes per producer with its last batch. It is encoded by hand for speed, because a node
 * writes one per partition at shutdown.
 */
import { int16At, int32At, int64At, setInt16At, setInt32At, setInt64At } from '../../protocol/batch/batch.ts';
import { crc32c } from '../../protocol/batch/crc32c.ts';
import type { ProducerEntry } from './producer-state.ts';
import { type ProducerBatch, RecentBatches } from './recent-batches.ts';

const VERSION = 1;
const CRC_AT = 2;
const ENTRIES_AT = 6;
const HEADER_BYTES = 10;
export const ENTRY_BYTES = 46;

export class CorruptSnapshotError extends Error {
  override readonly name = 'CorruptSnapshotError';
}

export function encodeProducerSnapshot(entries: Iterable<ProducerEntry>, count: number): Buffer {
  const bytes = Buffer.alloc(HEADER_BYTES + count * ENTRY_BYTES);
  setInt16At(bytes, 0, VERSION);
  setInt32At(bytes, ENTRIES_AT, count);
  let at = HEADER_BYTES;
  for (const entry of entries) {
    writeEntry(bytes, at, entry, entry.batches.last, entry.lastTimestamp);
    at += ENTRY_BYTES;
  }
  setInt32At(bytes, CRC_AT, crc32c(bytes, ENTRIES_AT));
  return bytes;
}

export function writeEntry(
  bytes: Buffer,
  at: number,
  entry: ProducerEntry,
  batch: ProducerBatch | undefined,
  timestamp: number,
): void {
  setInt64At(bytes, at, entry.producerId);
  setInt16At(bytes, at + 8, entry.epoch);
  setInt32At(bytes, at + 10, batch?.lastSequence ?? -1);
  setInt64At(bytes, at + 14, batch?.lastOffset ?? -1);
  setInt32At(bytes, at + 22, batch?.offsetDelta ?? 0);
  setInt64At(bytes, at + 26, timestamp);
  setInt32At(bytes, at + 34, entry.coordinatorEpoch);
  setInt64At(bytes, at + 38, entry.currentTxnFirstOffset);
}

/** Checks the snapshot at once, but decodes an entry only when it is reached, because there may be millions. */
export function decodeProducerSnapshot(bytes: Buffer, path: string): Generator<ProducerEntry> {
  const broken = (why: string) => new CorruptSnapshotError(`Producer snapshot ${path} is corrupt: ${why}`);
  if (bytes.length < HEADER_BYTES) throw broken(`it has only ${bytes.length} bytes`);
  const version = int16At(bytes, 0);
  if (version !== VERSION) throw broken(`its version is ${version}, not ${VERSION}`);
  if (crc32c(bytes, ENTRIES_AT) !== int32At(bytes, CRC_AT) >>> 0) throw broken('its checksum is wrong');
  const count = int32At(bytes, ENTRIES_AT);
  if (bytes.length !== HEADER_BYTES + count * ENTRY_BYTES) throw broken(`its size does not match ${count} producers`);
  return entriesIn(bytes);
}

function* entriesIn(bytes: Buffer): Generator<ProducerEntry> {
  for (let at = HEADER_BYTES; at < bytes.length; at += ENTRY_BYTES) yield entryAt(bytes, at);
}

/** The last offset is -1 if the entry has no batch. */
export function batchAt(bytes: Buffer, at: number): ProducerBatch {
  return {
    lastSequence: int32At(bytes, at + 10),
    lastOffset: int64At(bytes, at + 14),
    offsetDelta: int32At(bytes, at + 22),
    timestamp: int64At(bytes, at + 26),
  };
}

export function entryAt(bytes: Buffer, at: number): ProducerEntry {
  const batch = batchAt(bytes, at);
  const batches = new RecentBatches();
  if (batch.lastOffset >= 0) batches.add(batch);
  return {
    producerId: int64At(bytes, at),
    epoch: int16At(bytes, at + 8),
    batches,
    lastTimestamp: batch.timestamp,
    coordinatorEpoch: int32At(bytes, at + 34),
    currentTxnFirstOffset: int64At(bytes, at + 38),
  };
}
