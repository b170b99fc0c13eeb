/**
 * Flushes a log with group commit: one flush runs at a time, shared by all waiters. A failed fsync is never retried,
 * and the log then rejects further appends.
 */
import { dirname } from 'node:path';
import { AssertionFailure } from '../../base/assert.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { GroupCommit } from '../log/group-commit.ts';
import type { LocalLog } from '../log/local-log.ts';
import type { LogContext } from '../log/log-context.ts';
import type { LogHealth } from '../log/log-health.ts';

interface LogFlushesOptions {
  /** The log's name, for error messages. */
  readonly name: string;
  readonly health: LogHealth;
  /** The offset up to which no records are missing. */
  readonly contiguousEnd: () => number;
  readonly writeEpochs: () => Promise<void>;
}

const ALREADY_DURABLE = Promise.resolve();

export class LogFlushes {
  /** The time of the last flush. It is monotonic, so that setting the wall clock back cannot delay a flush. */
  lastMs: number;
  readonly #context: LogContext;
  readonly #local: LocalLog;
  readonly #options: LogFlushesOptions;
  readonly #runs = new GroupCommit(() => this.#context.pool.runFlush(() => this.#flushNow()));

  constructor(context: LogContext, local: LocalLog, options: LogFlushesOptions) {
    this.#context = context;
    this.#local = local;
    this.#options = options;
    this.lastMs = context.clock.monotonicMs();
  }

  flush(): Promise<void> {
    return this.#local.isDurable ? ALREADY_DURABLE : this.#runs.run();
  }

  async #flushNow(): Promise<void> {
    const { name, health, contiguousEnd, writeEpochs } = this.#options;
    const local = this.#local;
    if (health.failure !== null) throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, health.failure);
    const mark = local.flushMark(contiguousEnd());
    const { clock, flushTimes } = this.#context;
    const startMs = clock.monotonicMs();
    try {
      // These writes fail on a full disk, and the log can continue without them. It cannot continue after a failed
      // fsync.
      await writeEpochs();
      // The log may have been closed meanwhile, and its files may be gone.
      health.check();
      local.sealUnflushed();
    } catch (error) {
      throw health.changeError(`flushing log for ${name}`, error);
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
    const { name, health } = this.#options;
    if (error instanceof AssertionFailure) throw error;
    const text = `Error while flushing log for ${name} in dir ${dirname(this.#local.path)}`;
    // If the log was deleted during the flush, its files may be gone, which does not mean that the disk failed.
    if (!health.closed) health.fail(text, error);
    throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, text, { cause: error });
  }
}
