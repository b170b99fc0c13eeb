/**
 * Appends to a log: checks the batches against the log's state, assigns their offsets and gives them to a writer. This
 * is the only place that chooses between the direct and the threaded writer. Callers get the same result from both.
 *
 * Invariants: at most one of the writers has pending appends. Until they are written, the log end offset does not
 * advance and readers do not see them. A log returns to the direct writer only when the threaded one is empty.
 */
import type { AppendOrigin } from '../../protocol/batch/append-origin.ts';
import { baseOffsetAt, batchSizeAt, maxTimestampAt, NO_TIMESTAMP } from '../../protocol/batch/batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { ProducerBatch } from '../producers/recent-batches.ts';
import { assignOffsets, checkAssignedOffsets, checkBatchSizes } from './append-checks.ts';
import type { AppendResult } from './append-result.ts';
import { afterFlush, type Completion } from './completion.ts';
import { DirectWriter } from './direct-writer.ts';
import type { LogWriter, WriteMode, WriterParts } from './log-writer.ts';
import { RetryCheck } from './retry-check.ts';
import { ThreadedWriter } from './threaded-writer.ts';

/**
 * Called when a change that the log continued in the background has been written or has failed. The call is
 * synchronous, so that no other append can reuse the offsets of a failed one first.
 */
export type WriteListener = (completion: Completion) => void;

export class LogAppender {
  listener: WriteListener | null = null;
  readonly #parts: WriterParts;
  readonly #direct: DirectWriter;
  /** Created when the disk is first slow. */
  #threaded: ThreadedWriter | null = null;
  #retries: RetryCheck | null = null;

  constructor(parts: WriterParts) {
    this.#parts = parts;
    this.#direct = new DirectWriter(parts);
  }

  get isEmpty(): boolean {
    return this.#direct.isEmpty && this.#threaded?.isEmpty !== false;
  }

  /** Settles when everything that continues in the background has ended. Null if nothing does. */
  get unfinished(): Promise<void> | null {
    return this.#threaded?.last?.done ?? null;
  }

  /** Like `unfinished`, but set only while so much is waiting that producers should pause. */
  get backlog(): Promise<void> | null {
    return this.#threaded?.isBacklogged ? this.unfinished : null;
  }

  /** Whether the next write is left to a thread. After an append to a full disk, writes are direct until one fits. */
  get usesThread(): boolean {
    const { context, health } = this.#parts;
    return this.#threaded?.isEmpty === false || (context.disk?.isSlow === true && !health.lacksSpace);
  }

  /** Returns the threaded writer if the next write must use it, after giving it the batches that are held. */
  switchToThread(): ThreadedWriter | null {
    const { context } = this.#parts;
    if (!this.usesThread || context.disk === undefined) return null;
    this.#threaded ??= new ThreadedWriter(this.#parts, context.disk, (completion) => this.listener?.(completion));
    const held = this.#direct.takeHeld();
    if (held === null) return this.#threaded;
    this.#threaded.adopt(held);
    // The write may have failed at once on a full disk.
    return this.switchToThread();
  }

  /** See `UnifiedLog.appendAsLeader`. */
  appendAsLeader(bytes: Buffer, leaderEpoch: number, origin: AppendOrigin, mode: WriteMode): AppendResult {
    const { log, local, health, epochs } = this.#parts;
    health.check();
    checkBatchSizes(bytes, local.config, log.name);
    const threaded = this.switchToThread();
    const writer: LogWriter = threaded ?? this.#direct;
    const isSingle = batchSizeAt(bytes, 0) === bytes.length;
    const isAccepted = leaderEpoch === epochs.latestEpoch && isSingle && writer.accepts(bytes, mode);
    // Write pending batches before validating the producer: a failed write rolls back producer state and may take the
    // log offline.
    if (!isAccepted) this.#finishBeforeAppend();
    const baseOffset = isAccepted ? writer.nextOffset : local.logEndOffset;
    const duplicate = this.#checkProducer(bytes, baseOffset, origin);
    if (duplicate !== null) {
      this.#retryCheck().check(bytes, duplicate);
      const { lastOffset, offsetDelta, timestamp } = duplicate;
      return this.#result(lastOffset - offsetDelta, lastOffset, timestamp, writer.completionOf(lastOffset), true);
    }
    threaded?.admit(bytes.length);
    health.admit(bytes.length);
    const next = assignOffsets(bytes, baseOffset, leaderEpoch);
    const completion = isAccepted ? writer.add(bytes, next) : null;
    if (completion === null) this.#direct.write(bytes, next);
    // A caller that went on to wait for the offsets would never learn of a write that has already failed.
    else if (completion.error !== null) throw completion.error;
    return this.#result(baseOffset, next - 1, maxTimestampAt(bytes, 0), completion);
  }

  /** See `UnifiedLog.appendAsFollower`. */
  appendAsFollower(bytes: Buffer, mayFinishLater: boolean): AppendResult | null {
    const { log, local, health } = this.#parts;
    this.finish();
    health.check();
    const { next, end } = checkAssignedOffsets(bytes, local.logEndOffset, log.name);
    if (end === 0) return null;
    const threaded = mayFinishLater ? this.switchToThread() : null;
    threaded?.admit(end);
    health.admit(end);
    const whole = end === bytes.length ? bytes : bytes.subarray(0, end);
    const completion = threaded?.addReplicated(whole, next) ?? null;
    if (completion === null) this.#direct.write(whole, next);
    return this.#result(baseOffsetAt(bytes, 0), next - 1, maxTimestampAt(bytes, 0), completion);
  }

  /** Writes the held batches, or starts to. Their bytes are no longer borrowed afterwards. */
  writePending(): void {
    if (!this.#direct.isEmpty && this.switchToThread() === null) this.#direct.finish();
  }

  /** Blocks until nothing is pending. */
  finish(): void {
    this.writePending();
    this.#threaded?.finish();
  }

  /** See `ThreadedWriter.abandon`. */
  abandon(waits: boolean): void {
    this.#threaded?.abandon(waits);
  }

  /**
   * Throws if a thread's write has failed: a coordinator has already applied those records, and its next batch must not
   * be written without them.
   */
  #finishBeforeAppend(): void {
    const last = this.#threaded?.last;
    this.finish();
    if (last?.error) throw last.error;
    this.#parts.health.check();
  }

  #checkProducer(bytes: Buffer, nextOffset: number, origin: AppendOrigin): ProducerBatch | null {
    for (let at = 0; at < bytes.length; at += batchSizeAt(bytes, at)) {
      try {
        const duplicate = this.#parts.producers.check(bytes, at, nextOffset, origin);
        if (duplicate !== null) return duplicate;
      } catch (error) {
        if (error instanceof KafkaError && error.code === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
          this.#retryCheck().checkRejected(bytes, at);
        throw error;
      }
    }
    return null;
  }

  #retryCheck(): RetryCheck {
    this.#retries ??= new RetryCheck(this.#parts);
    return this.#retries;
  }

  /** `completion` is null if the records were written without one. */
  #result(
    baseOffset: number,
    lastOffset: number,
    timestamp: number,
    completion: Completion | null,
    duplicate = false,
  ): AppendResult {
    const { log, local } = this.#parts;
    return {
      baseOffset,
      lastOffset,
      logAppendTimeMs: local.config.messageTimestampType === 'LogAppendTime' ? timestamp : NO_TIMESTAMP,
      logStartOffset: log.logStartOffset,
      duplicate,
      completion: completion ?? afterFlush(log.flushIfDue()),
    };
  }
}
