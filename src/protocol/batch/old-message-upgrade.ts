/**
 * Rewrites v0 and v1 messages as v2 batches with the same offsets, timestamps, keys and values. Any v2 batches among
 * them are left unchanged.
 *
 * Nothing is rejected here. A corrupt message becomes a corrupt batch at the same offset that contains the original
 * bytes, so readers handle both kinds of corruption the same way.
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

/** The producer's default batch size. */
const GROUP_BYTES = 16 * 1024;
const MAX_DELTA = 0x7fff_ffff;

export class OldMessageUpgrade {
  /** The number of records rewritten. */
  records = 0;
  /** The number of corrupt messages. */
  corruptMessages = 0;
  /**
   * The leader epoch of the output batches. Kafka followers reject batches without one, and epochs never decrease
   * within a log.
   */
  leaderEpoch: number;
  readonly #emit: (batch: Buffer) => void;
  readonly #builder = new BatchBuilder({ initialBytes: 2 * GROUP_BYTES });
  /** The first and last messages of the batch being built. */
  #first: OldMessage | undefined;
  #last: OldMessage | undefined;

  /** `emit` must consume the batch immediately and not retain it. */
  constructor(leaderEpoch: number, emit: (batch: Buffer) => void) {
    this.leaderEpoch = leaderEpoch;
    this.#emit = emit;
  }

  /** Adds the complete message or batch at `at`. */
  add(bytes: Buffer, at: number, size: number): void {
    if (magicAt(bytes, at) === MAGIC_V2) {
      this.end();
      this.leaderEpoch = Math.max(this.leaderEpoch, partitionLeaderEpochAt(bytes, at));
      this.#emit(bytes.subarray(at, at + size));
      return;
    }
    const records = isOldIntact(bytes, at, size) ? tryParseRecords(bytes, at, size) : null;
    if (records === null) {
      this.end();
      this.#emitCorrupt(bytes, at, size);
      return;
    }
    const { codec } = oldMessageAt(bytes, at, size);
    if (codec !== CODEC.none) this.end();
    for (const record of records) this.#append(record, codec);
    if (codec !== CODEC.none) this.end();
  }

  /** Emits the batch being built, if any. */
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

  /** A batch has one timestamp type, and a LogAppendTime batch has a single timestamp. */
  #fits(record: OldMessage, codec: number): boolean {
    const first = this.#first;
    const last = this.#last;
    if (first === undefined || last === undefined) return true;
    if (record.offset <= last.offset || record.offset - first.offset > MAX_DELTA) return false;
    // If producers mixed milliseconds and nanoseconds, the timestamp delta could not be written exactly.
    if (!Number.isSafeInteger(record.timestamp - first.timestamp)) return false;
    if (record.isLogAppendTime !== first.isLogAppendTime) return false;
    if (record.isLogAppendTime && record.timestamp !== first.timestamp) return false;
    return codec !== CODEC.none || (record.magic === first.magic && this.#builder.sizeInBytes < GROUP_BYTES);
  }

  #emitCorrupt(bytes: Buffer, at: number, size: number): void {
    this.corruptMessages++;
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

/** Returns null if the message cannot be parsed even though its checksum is correct. */
function tryParseRecords(bytes: Buffer, at: number, size: number): readonly OldMessage[] | null {
  try {
    return oldRecords(oldMessageAt(bytes, at, size));
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}

/**
 * Converts the complete messages and batches in `bytes` to v2 and returns them in a new buffer. A truncated or invalid
 * remainder is appended unchanged.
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
