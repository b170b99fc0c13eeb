/**
 * Writes appends on the event loop, which on a fast disk takes half the time and CPU of a thread.
 *
 * If the caller allows it, record batches are held and then written with one system call. For small or unaligned
 * writes, the overhead of the call is as large as the cost of copying the data. Held bytes are borrowed, not copied.
 */
import { baseOffsetAt, isControlAt, isTransactionalAt, lastOffsetDeltaAt } from '../../protocol/batch/batch.ts';
import { MAX_RELATIVE_OFFSET } from '../segment/log-segment.ts';
import { latestTimestamp } from './append-checks.ts';
import type { Completion } from './completion.ts';
import { DEFAULT_LOG_CONFIG } from './log-config.ts';
import { applyWritten, type LogWriter, type WriteMode, type WriterParts, wouldExceed } from './log-writer.ts';
import { WriteBatch } from './write-batch.ts';

/** A write batch is written as soon as it reaches this size. */
const MAX_WRITE_BATCH_BYTES = 256 * 1024;

export class DirectWriter implements LogWriter {
  readonly #parts: WriterParts;
  #held: WriteBatch | null = null;

  constructor(parts: WriterParts) {
    this.#parts = parts;
  }

  get isEmpty(): boolean {
    return this.#held === null;
  }

  get nextOffset(): number {
    return this.#held?.nextOffset ?? this.#parts.local.logEndOffset;
  }

  /** The batch must be non-transactional, need no flush, and fit into the active segment with those that are held. */
  accepts(bytes: Buffer, mode: WriteMode): boolean {
    if (mode === 'immediate' || isTransactionalAt(bytes, 0) || isControlAt(bytes, 0)) return false;
    const { activeSegment, config } = this.#parts.local;
    const { nextOffset } = this;
    if (config.flushMessages !== DEFAULT_LOG_CONFIG.flushMessages || nextOffset < activeSegment.baseOffset)
      return false;
    const incoming = {
      batches: (this.#held?.parts.length ?? 0) + 1,
      bytes: (this.#held?.bytes ?? 0) + bytes.length,
      maxTimestamp: latestTimestamp(bytes),
      maxOffset: nextOffset + lastOffsetDeltaAt(bytes, 0),
    };
    return !wouldExceed(this.#parts, incoming, config);
  }

  add(bytes: Buffer, nextOffset: number): Completion {
    this.#held ??= new WriteBatch();
    const batch = this.#held;
    batch.completion.isHeld = true;
    batch.add(bytes, nextOffset);
    batch.applyTo(this.#parts.producers, bytes);
    if (batch.bytes >= MAX_WRITE_BATCH_BYTES) this.finish();
    return batch.completion;
  }

  completionOf(offset: number): Completion | null {
    return offset < this.#parts.local.logEndOffset ? null : (this.#held?.completion ?? null);
  }

  /** Writes the held batches. A failure is reported through their completion. */
  finish(): void {
    const batch = this.takeHeld();
    if (batch === null) return;
    const { local, health, producers } = this.#parts;
    try {
      health.check();
      local.append(batch.parts, batch.nextOffset);
      health.lacksSpace = false;
      batch.completion.written(null);
    } catch (cause) {
      const error = health.appendError(cause);
      batch.rollBack(producers);
      batch.completion.failed(error);
    }
  }

  /** Gives up the held batches without writing them. */
  takeHeld(): WriteBatch | null {
    const batch = this.#held;
    this.#held = null;
    if (batch !== null) batch.completion.isHeld = false;
    return batch;
  }

  /** Writes any batches at once, rolling first if necessary. Nothing may be pending in either writer. */
  write(bytes: Buffer, nextOffset: number): void {
    const { local, health } = this.#parts;
    try {
      this.#maybeRoll(bytes, nextOffset - 1);
      local.append([bytes], nextOffset);
      applyWritten(this.#parts, bytes);
      health.lacksSpace = false;
    } catch (error) {
      throw health.appendError(error);
    }
  }

  #maybeRoll(bytes: Buffer, lastOffset: number): void {
    const { local, rolls } = this.#parts;
    if (baseOffsetAt(bytes, 0) < local.activeSegment.baseOffset) this.#removeSegmentAfterGap();
    const maxTimestamp = latestTimestamp(bytes);
    if (!local.shouldRoll({ batches: 1, bytes: bytes.length, maxTimestamp, maxOffset: lastOffset })) return;
    // The leader's cleaner may have removed everything between the log end and this batch. After a crash, a segment
    // that started after such a gap would look like data loss. So skip the gap only if relative offsets would not fit
    // into four bytes.
    const isNear = lastOffset - local.logEndOffset <= MAX_RELATIVE_OFFSET;
    rolls.roll(isNear ? local.logEndOffset : Math.max(baseOffsetAt(bytes, 0), local.logEndOffset));
  }

  /** Removes an empty segment after a gap, left by an append to a full disk. The incoming records precede it. */
  #removeSegmentAfterGap(): void {
    const { local, rolls, rebuildProducers } = this.#parts;
    rolls.finish();
    local.truncateTo(local.logEndOffset);
    rebuildProducers();
  }
}
