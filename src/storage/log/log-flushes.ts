/**
 * Flushes a log with group commit: one flush runs at a time, shared by all waiters. A failed fsync is never retried,
 * and the log then rejects further appends.
 */
import { dirname } from 'node:path';
import { AssertionFailure } from '../../base/assert.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { EpochFile } from './epoch-file.ts';
import { GroupCommit } from './group-commit.ts';
import type { LocalLog } from './local-log.ts';
import { isOutOfDescriptors, type LogContext, watchSync } from './log-context.ts';
import type { LogHealth } from './log-health.ts';

interface FlushParts {
  readonly log: { readonly name: string; readonly gapAt: number | null };
  readonly context: LogContext;
  readonly local: LocalLog;
  readonly health: LogHealth;
}

const ALREADY_DURABLE = Promise.resolve();

export class LogFlushes {
  /** The time of the last flush. It is monotonic, so that setting the wall clock back cannot delay a flush. */
  lastMs: number;
  readonly #parts: FlushParts;
  readonly #epochFile: EpochFile;
  /** The flushes of the log that has replaced this one. They complete the flushes that closing this log has cut short. */
  #successor: LogFlushes | null = null;
  /** Resolves when no crash can bring back the log that this one has replaced. */
  #whenPredecessorGone: Promise<unknown> | null = null;
  /** Created on first use. */
  #runs: GroupCommit | null = null;

  constructor(parts: FlushParts, epochFile: EpochFile) {
    this.#parts = parts;
    this.#epochFile = epochFile;
    this.lastMs = parts.context.clock.monotonicMs();
  }

  get isRunning(): boolean {
    return this.#runs?.isRunning === true;
  }

  flush(): Promise<void> {
    if (this.#parts.local.isDurable) return ALREADY_DURABLE;
    this.#runs ??= new GroupCommit(() => this.#run());
    return this.#runs.run();
  }

  /** `whenGone` must not reject. */
  handOver(successor: LogFlushes, whenGone: Promise<unknown>): void {
    this.#successor = successor;
    successor.#whenPredecessorGone = whenGone;
  }

  async #run(): Promise<void> {
    const { context } = this.#parts;
    // This waits for another disk, so it must not count as a sync of this one.
    if (this.#whenPredecessorGone !== null) await this.#whenPredecessorGone;
    try {
      await context.pool.runFlush(context, () => watchSync(context, this.#flushNow()));
    } catch (error) {
      if (this.#successor === null) throw error;
    }
    if (this.#successor !== null) await this.#successor.flush();
  }

  async #flushNow(): Promise<void> {
    const { log, context, local, health } = this.#parts;
    if (health.failure !== null) throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, health.failure);
    const mark = local.flushMark(log.gapAt ?? local.logEndOffset);
    const { clock, flushTimes } = context;
    const startMs = clock.monotonicMs();
    try {
      // These writes fail on a full disk, and the log can continue without them. It cannot continue after a failed
      // fsync.
      await this.#epochFile.write();
      // The log may have been closed meanwhile, and its files may be gone.
      health.check();
      local.sealUnflushed();
    } catch (error) {
      throw health.changeError(`flushing log for ${log.name}`, error);
    }
    try {
      await local.sync(mark);
    } catch (error) {
      this.#failed(error);
    }
    flushTimes?.record(Math.round((clock.monotonicMs() - startMs) * 1000));
    if (!health.closed) this.lastMs = clock.monotonicMs();
  }

  #failed(error: unknown): never {
    const { log, local, health } = this.#parts;
    if (error instanceof AssertionFailure) throw error;
    const text = `Error while flushing log for ${log.name} in dir ${dirname(local.path)}`;
    // If the log was deleted during the flush, its files may be gone, which does not mean that the disk failed.
    // A file that could not be opened has had no failed fsync.
    if (!health.closed && !isOutOfDescriptors(error)) health.fail(text, error);
    throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, text, { cause: error });
  }
}
