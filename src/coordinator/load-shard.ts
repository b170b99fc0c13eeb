/**
 * Loads a new shard by replaying a partition's committed batches, oldest first.
 *
 * Loading fails on incomplete batches, checksum errors, decreasing offsets and values of an unknown version. The
 * partition then has no coordinator until another leader or a newer release can read it. Only records of unknown types
 * are skipped, as in Kafka.
 */
import {
  baseOffsetAt,
  crcMatches,
  forEachBatch,
  int16At,
  isControlAt,
  isTransactionalAt,
  NO_PRODUCER_ID,
  nextOffsetAt,
  producerEpochAt,
  producerIdAt,
  recordCountAt,
} from '../protocol/batch/batch.ts';
import { forEachRecord, type RecordCursor } from '../protocol/batch/record.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { KafkaError, ProtocolError } from '../protocol/kafka-error.ts';
import type { CoordinatorShard, RecordSerde } from './coordinator-shard.ts';
import type { PartitionLoader } from './partition-writer.ts';
import type { Timeline } from './timeline.ts';

/** A control record's key is a two-byte version followed by a two-byte type. */
const CONTROL_KEY_BYTES = 4;
const CONTROL_COMMIT = 1;

export interface Loaded {
  readonly recordCount: number;
  readonly bytes: number;
  readonly unknownRecords: number;
}

export class ShardLoad<Record> {
  readonly #shard: CoordinatorShard<Record>;
  readonly #serde: RecordSerde<Record>;
  readonly #timeline: Timeline;
  /** The epoch of each open transaction, by producer id. */
  readonly #openEpochs = new Map<number, number>();
  #nextOffset = 0;
  #recordCount = 0;
  #bytes = 0;
  #unknownRecords = 0;

  constructor(shard: CoordinatorShard<Record>, serde: RecordSerde<Record>, timeline: Timeline) {
    this.#shard = shard;
    this.#serde = serde;
    this.#timeline = timeline;
  }

  /** Stops early once `isWanted` returns false. */
  async run(loader: PartitionLoader, isWanted: () => boolean): Promise<Loaded> {
    for await (const chunk of loader()) {
      if (!isWanted()) break;
      const end = forEachBatch(chunk, (bytes, at) => this.#replayBatch(bytes, at));
      if (end !== chunk.length) throw corrupt(`no complete batch after offset ${this.#nextOffset - 1}`);
      this.#bytes += chunk.length;
    }
    return { recordCount: this.#recordCount, bytes: this.#bytes, unknownRecords: this.#unknownRecords };
  }

  #replayBatch(bytes: Uint8Array, at: number): void {
    const baseOffset = baseOffsetAt(bytes, at);
    if (!crcMatches(bytes, at)) throw corrupt(`the batch at offset ${baseOffset} has an invalid checksum`);
    if (baseOffset < this.#nextOffset) throw corrupt(`offset ${baseOffset} follows offset ${this.#nextOffset - 1}`);
    this.#nextOffset = nextOffsetAt(bytes, at);
    // Everything loaded is already committed. Committing the offset first makes the replay write directly to the
    // committed layer.
    this.#timeline.commit(this.#nextOffset - 1);
    const producerId = isTransactionalAt(bytes, at) ? producerIdAt(bytes, at) : NO_PRODUCER_ID;
    const isControl = isControlAt(bytes, at);
    if (producerId !== NO_PRODUCER_ID) this.#checkPreviousMarker(bytes, at, producerId);
    forEachRecord(bytes, at, (record) => {
      this.#recordCount++;
      if (isControl) this.#replayMarker(record, producerId);
      else this.#replayRecord(record, producerId);
    });
  }

  /** Notifies the shard if a transactional batch proves that the producer's open transaction has lost its marker. */
  #checkPreviousMarker(bytes: Uint8Array, at: number, producerId: number): void {
    const epoch = producerEpochAt(bytes, at);
    const openEpoch = this.#openEpochs.get(producerId);
    const isMarker = isControlAt(bytes, at);
    if (isMarker) this.#openEpochs.delete(producerId);
    else this.#openEpochs.set(producerId, epoch);
    if (openEpoch === undefined) return;
    // Compaction keeps the empty batch of a producer's last marker. A marker may bump its transaction's epoch once.
    const isMissing = isMarker ? recordCountAt(bytes, at) === 0 || epoch > openEpoch + 1 : epoch > openEpoch;
    if (isMissing) this.#shard.onMissingMarker?.(producerId);
  }

  #replayMarker(record: RecordCursor, producerId: number): void {
    if (producerId === NO_PRODUCER_ID || record.keyLength < CONTROL_KEY_BYTES) return;
    const isCommit = int16At(record.bytes, record.keyStart + 2) === CONTROL_COMMIT;
    this.#shard.replayEndTransactionMarker?.(record.offset, producerId, isCommit);
  }

  #replayRecord(record: RecordCursor, producerId: number): void {
    const { keyStart, keyLength, valueStart, valueLength, offset } = record;
    // A coordinator's key starts with a two-byte type, so a shorter key is not one of its records.
    if (keyLength < 2) return;
    const key = record.bytes.subarray(keyStart, keyStart + keyLength);
    const value = valueLength < 0 ? null : record.bytes.subarray(valueStart, valueStart + valueLength);
    const decoded = this.#decode(key, value, offset);
    if (decoded === null) this.#unknownRecords++;
    else this.#shard.replay(offset, producerId, decoded, record.timestamp);
  }

  #decode(key: Uint8Array, value: Uint8Array | null, offset: number): Record | null {
    try {
      return this.#serde.decode(key, value);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      throw corrupt(`the record at offset ${offset} cannot be read: ${error.message}`, error);
    }
  }
}

function corrupt(message: string, cause?: Error): KafkaError {
  return new KafkaError(ErrorCode.CORRUPT_MESSAGE, message, cause && { cause });
}
