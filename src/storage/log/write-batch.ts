/**
 * Write batching: the record batches that a log appends in one event-loop turn get their offsets immediately and are
 * written with one system call. For small or unaligned writes, the overhead of the call is as large as the cost of
 * copying the data. Until the write, the batches exist only in memory: the log end offset does not advance, readers do
 * not see them, and their producers get no response.
 */
import type { AssertionFailure } from '../../base/assert.ts';
import {
  batchSizeAt,
  isControlAt,
  isTransactionalAt,
  lastOffsetDeltaAt,
  maxTimestampAt,
  producerIdAt,
} from '../../protocol/batch/batch.ts';
import type { KafkaError } from '../../protocol/kafka-error.ts';
import type { ProducerEntry, ProducerState } from '../producers/producer-state.ts';
import type { LocalLog } from './local-log.ts';
import { DEFAULT_LOG_CONFIG } from './log-config.ts';
import type { LogHealth } from './log-health.ts';

/** A write batch is written as soon as it reaches this size. */
const MAX_WRITE_BATCH_BYTES = 256 * 1024;

/** Record batches that are written with one call, and so succeed or fail together. */
export class WriteBatch {
  readonly parts: Buffer[] = [];
  /** The previous state of each producer in the write batch, by producer id, for rollback. */
  readonly before = new Map<number, ProducerEntry | undefined>();
  bytes = 0;
  nextOffset = -1;
  /** Set if the write failed, in which case none of the batches are in the log. */
  error: KafkaError | AssertionFailure | null = null;
}

interface PendingWritesOptions {
  readonly local: LocalLog;
  readonly producers: ProducerState;
  readonly health: LogHealth;
}

export class PendingWrites {
  readonly #options: PendingWritesOptions;
  #writeBatch: WriteBatch | null = null;

  constructor(options: PendingWritesOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#writeBatch === null;
  }

  /** The offset after the last batch, whether pending or written. */
  get nextOffset(): number {
    return this.#writeBatch?.nextOffset ?? this.#options.local.logEndOffset;
  }

  /** Returns the pending write batch that contains the offset, or null if the offset is already in the file. */
  writeBatchOf(offset: number): WriteBatch | null {
    return offset >= this.#options.local.logEndOffset ? this.#writeBatch : null;
  }

  /**
   * Reports whether `bytes` is a single non-transactional batch that fits into the active segment together with the
   * pending ones.
   */
  accepts(bytes: Buffer): boolean {
    const { local, health } = this.#options;
    if (batchSizeAt(bytes, 0) !== bytes.length || isTransactionalAt(bytes, 0) || isControlAt(bytes, 0)) return false;
    // A full disk left an empty segment after an offset gap. An ordinary write must remove it first.
    if (this.nextOffset < local.activeSegment.baseOffset) return false;
    if (local.config.flushMessages !== DEFAULT_LOG_CONFIG.flushMessages) return false;
    const incoming = {
      batches: (this.#writeBatch?.parts.length ?? 0) + 1,
      bytes: (this.#writeBatch?.bytes ?? 0) + bytes.length,
      maxTimestamp: maxTimestampAt(bytes, 0),
      maxOffset: this.nextOffset + lastOffsetDeltaAt(bytes, 0),
    };
    try {
      return !local.shouldRoll(incoming);
    } catch (error) {
      throw health.appendError(error);
    }
  }

  /** Adds a batch whose offsets are assigned. Its bytes are borrowed until they are written. */
  add(bytes: Buffer, nextOffset: number): WriteBatch {
    this.#writeBatch ??= new WriteBatch();
    const writeBatch = this.#writeBatch;
    writeBatch.nextOffset = nextOffset;
    writeBatch.parts.push(bytes);
    writeBatch.bytes += bytes.length;
    const { producers } = this.#options;
    const producerId = producerIdAt(bytes, 0);
    if (!writeBatch.before.has(producerId)) writeBatch.before.set(producerId, producers.copyOf(producerId));
    producers.apply(bytes, 0);
    if (writeBatch.bytes >= MAX_WRITE_BATCH_BYTES) this.write();
    return writeBatch;
  }

  /**
   * Writes the pending write batch. On failure, rolls back the producer state and stores the error in the write batch.
   */
  write(): void {
    const writeBatch = this.#writeBatch;
    if (writeBatch === null) return;
    this.#writeBatch = null;
    const { local, health, producers } = this.#options;
    try {
      health.check();
      local.append(writeBatch.parts, writeBatch.nextOffset);
      health.lacksSpace = false;
    } catch (error) {
      writeBatch.error = health.appendError(error) as KafkaError | AssertionFailure;
      for (const [producerId, entry] of writeBatch.before) producers.putBack(producerId, entry);
    }
  }
}
