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
const MOST_BYTES = 256 * 1024;

/** Record batches that are written with one call, and so succeed or fail together. */
export class HeldGroup {
  readonly parts: Buffer[] = [];
  /** The previous state of each producer in the write batch, by producer id, for rollback. */
  readonly before = new Map<number, ProducerEntry | undefined>();
  bytes = 0;
  nextOffset = -1;
  /** Set if the write failed, in which case none of the batches are in the log. */
  error: KafkaError | AssertionFailure | null = null;
}

interface HeldBatchesOptions {
  readonly local: LocalLog;
  readonly producers: ProducerState;
  readonly health: LogHealth;
}

export class HeldBatches {
  readonly #options: HeldBatchesOptions;
  #group: HeldGroup | null = null;

  constructor(options: HeldBatchesOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#group === null;
  }

  /** The offset after the last batch, whether pending or written. */
  get nextOffset(): number {
    return this.#group?.nextOffset ?? this.#options.local.logEndOffset;
  }

  /** Returns the pending write batch that contains the offset, or null if the offset is already in the file. */
  groupOf(offset: number): HeldGroup | null {
    return offset >= this.#options.local.logEndOffset ? this.#group : null;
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
      batches: (this.#group?.parts.length ?? 0) + 1,
      bytes: (this.#group?.bytes ?? 0) + bytes.length,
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
  add(bytes: Buffer, nextOffset: number): HeldGroup {
    this.#group ??= new HeldGroup();
    const group = this.#group;
    group.nextOffset = nextOffset;
    group.parts.push(bytes);
    group.bytes += bytes.length;
    const { producers } = this.#options;
    const producerId = producerIdAt(bytes, 0);
    if (!group.before.has(producerId)) group.before.set(producerId, producers.copyOf(producerId));
    producers.apply(bytes, 0);
    if (group.bytes >= MOST_BYTES) this.write();
    return group;
  }

  /**
   * Writes the pending write batch. On failure, rolls back the producer state and stores the error in the write batch.
   */
  write(): void {
    const group = this.#group;
    if (group === null) return;
    this.#group = null;
    const { local, health, producers } = this.#options;
    try {
      health.check();
      local.append(group.parts, group.nextOffset);
      health.lacksSpace = false;
    } catch (error) {
      group.error = health.appendError(error) as KafkaError | AssertionFailure;
      for (const [producerId, entry] of group.before) producers.putBack(producerId, entry);
    }
  }
}
