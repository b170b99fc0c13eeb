/**
 * Writes messages of the formats 0 and 1 anew as batches of format 2, with the offsets, times, keys and values that they had.
 * Batches of format 2 that lie between them stay as they are.
 *
 * Nothing is judged here: a damaged message becomes a damaged batch of the same offset, which holds its bytes, so that whoever reads
 * the batches treats both alike.
 */

import { CODEC } from '../compression/compression.ts';
import { ProtocolError } from '../kafka-error.ts';
import {
  BATCH_HEADER_BYTES,
  baseOffsetAt,
  CRC_AT,
  crcAt,
  isOldIntact,
  MAGIC_V2,
  magicAt,
  partitionLeaderEpochAt,
  setInt32At,
  wholeBatchSize,
} from './batch.ts';
import { BatchBuilder } from './batch-builder.ts';
import { type OldMessage, oldMessageAt, oldRecords } from './old-messages.ts';

/** What a producer puts into a batch by default. */
const GROUP_BYTES = 16 * 1024;
const MAX_DELTA = 0x7fff_ffff;

export class OldMessageUpgrade {
  /** How many records were written anew. */
  records = 0;
  /** How many messages were damaged. */
  damaged = 0;
  /** The epoch of the batches: Kafka's followers take none without one, and epochs never go back within a log. */
  leaderEpoch: number;
  readonly #emit: (batch: Buffer) => void;
  readonly #builder = new BatchBuilder({ initialBytes: 2 * GROUP_BYTES });
  /** The first and the last message of the batch that is being filled. */
  #first: OldMessage | undefined;
  #last: OldMessage | undefined;

  /** `emit` uses the batch at once and does not keep it. */
  constructor(leaderEpoch: number, emit: (batch: Buffer) => void) {
    this.leaderEpoch = leaderEpoch;
    this.#emit = emit;
  }

  /** Takes the whole message or batch at `at`. */
  add(bytes: Buffer, at: number, size: number): void {
    if (magicAt(bytes, at) === MAGIC_V2) {
      this.end();
      this.leaderEpoch = Math.max(this.leaderEpoch, partitionLeaderEpochAt(bytes, at));
      this.#emit(bytes.subarray(at, at + size));
      return;
    }
    const records = isOldIntact(bytes, at, size) ? readable(bytes, at, size) : null;
    if (records === null) {
      this.end();
      this.#emitDamaged(bytes, at, size);
      return;
    }
    const { codec } = oldMessageAt(bytes, at, size);
    if (codec !== CODEC.none) this.end();
    for (const record of records) this.#append(record, codec);
    if (codec !== CODEC.none) this.end();
  }

  /** Hands out what was collected. */
  end(): void {
    if (this.#first === undefined) return;
    this.#first = undefined;
    this.#emit(this.#builder.seal());
  }

  #append(record: OldMessage, codec: number): void {
    if (!this.#fits(record, codec)) this.end();
    if (this.#first === undefined) {
      this.#first = record;
      this.#builder.reset({
        compression: codec,
        baseOffset: record.offset,
        partitionLeaderEpoch: this.leaderEpoch,
        ...(record.isLogAppendTime ? { logAppendTimeMs: record.timestamp } : {}),
      });
    }
    const { key, value, timestamp } = record;
    this.#builder.append({ key, value, timestamp, offsetDelta: record.offset - this.#first.offset });
    this.#last = record;
    this.records++;
  }

  /** A batch has one kind of timestamps, and only one where the broker has set it. */
  #fits(record: OldMessage, codec: number): boolean {
    const first = this.#first;
    const last = this.#last;
    if (first === undefined || last === undefined) return true;
    if (record.offset <= last.offset || record.offset - first.offset > MAX_DELTA) return false;
    // Where producers did not agree whether to count milliseconds or nanoseconds, the difference would not be written exactly.
    if (!Number.isSafeInteger(record.timestamp - first.timestamp)) return false;
    if (record.isLogAppendTime !== first.isLogAppendTime) return false;
    if (record.isLogAppendTime && record.timestamp !== first.timestamp) return false;
    return codec !== CODEC.none || (record.magic === first.magic && this.#builder.sizeInBytes < GROUP_BYTES);
  }

  #emitDamaged(bytes: Buffer, at: number, size: number): void {
    this.damaged++;
    const builder = new BatchBuilder({
      baseOffset: baseOffsetAt(bytes, at),
      partitionLeaderEpoch: this.leaderEpoch,
      initialBytes: BATCH_HEADER_BYTES + size + 64,
    });
    builder.append({ value: bytes.subarray(at, at + size) });
    const batch = builder.seal();
    setInt32At(batch, CRC_AT, ~crcAt(batch, 0));
    this.#emit(batch);
  }
}

/** Null where the checksum is right and what it covers cannot be read all the same. */
function readable(bytes: Buffer, at: number, size: number): readonly OldMessage[] | null {
  try {
    return oldRecords(oldMessageAt(bytes, at, size));
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}

/**
 * The whole messages and batches of `bytes`, all in format 2, in memory of their own. What is cut off at the end, or cannot be a
 * message, follows as it is.
 */
export function upgradeOldMessages(bytes: Buffer, leaderEpoch: number): Buffer {
  const batches: Buffer[] = [];
  const upgrade = new OldMessageUpgrade(leaderEpoch, (batch) => batches.push(Buffer.from(batch)));
  let at = 0;
  for (let size = 0; ; at += size) {
    size = wholeBatchSize(bytes, at, bytes.length);
    if (size <= 0) break;
    upgrade.add(bytes, at, size);
  }
  upgrade.end();
  batches.push(bytes.subarray(at));
  return Buffer.concat(batches);
}
