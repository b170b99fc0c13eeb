/**
 * Tracks whether a log is usable, and classifies its failures. A full disk and a lack of file descriptors are temporary, so only the current call
 * fails. Any other file system error takes the log and its directory offline. A failed assertion is not a disk failure:
 * the log rejects further calls, its files are left untouched, and the node stops.
 */
import { AssertionFailure } from '../../base/assert.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { RollbackError } from '../segment/log-segment.ts';
import { isDiskError, isOutOfSpace, isShortage, type LogContext } from './log-context.ts';

export class LogHealth {
  /** The reason why the log is offline, or null. */
  failure: string | null = null;
  closed = false;
  /** Whether an append was rejected because the disk is full, and none has succeeded since. */
  lacksSpace = false;
  readonly #context: LogContext;
  readonly #name: string;
  readonly #directory: () => string;
  /** A disk that has filled up during an outage of the remote store can be freed only by recording uploads. */
  readonly #mayUseReserve: boolean;

  constructor(context: LogContext, name: string, directory: () => string) {
    this.#context = context;
    this.#name = name;
    this.#directory = directory;
    this.#mayUseReserve = name.startsWith('__remote_log_metadata-');
  }

  check(): void {
    if (this.failure === null && !this.closed) return;
    const reason = this.failure ?? 'it is closed';
    throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, `The log for partition ${this.#name} is offline: ${reason}`);
  }

  fail(text: string, cause: unknown): void {
    if (this.failure !== null) return;
    this.failure = text;
    this.#context.onStorageFailure(text, cause);
  }

  /** Throws a retriable error if a crash would hide the records, or the remaining space is reserved for metadata. */
  admit(bytes: number): void {
    if (this.#context.hasStaleStart?.(this.#name)) {
      const text = `${this.#name} accepts records once the start offset of its deleted predecessor has been removed`;
      throw new KafkaError(ErrorCode.NOT_LEADER_OR_FOLLOWER, text);
    }
    if (this.#mayUseReserve) return;
    try {
      this.#context.space?.admit(bytes);
    } catch (error) {
      this.#markOutOfSpace();
      throw error;
    }
  }

  /** Asserts an invariant of the whole log. */
  assert(condition: boolean, message: string): void {
    if (!condition) throw this.reportIfBug(new AssertionFailure(`${this.#name}: ${message}`));
  }

  /** Returns the error. If it is a failed assertion, first takes the log offline so that no later call writes to it. */
  reportIfBug(error: unknown): unknown {
    if (error instanceof AssertionFailure && this.failure === null) {
      this.failure = error.message;
      this.#context.logger.error(`An invariant of ${this.#name} does not hold`, error);
      this.#context.onBug(error);
    }
    return error;
  }

  reading<T>(read: () => T): T {
    this.check();
    try {
      return read();
    } catch (error) {
      if (!isDiskError(error)) throw this.reportIfBug(error);
      const text = `Exception when reading from ${this.#name} in dir ${this.#directory()}`;
      throw isShortage(error) ? this.#retriable(text, error) : this.#failed(text, error);
    }
  }

  /** Runs a file change that must not be left half done. Any disk error takes the log offline. */
  changing<T>(what: string, change: () => T): T {
    this.check();
    try {
      return change();
    } catch (error) {
      if (error instanceof KafkaError || error instanceof AssertionFailure) throw this.reportIfBug(error);
      throw this.#failed(`Error while ${what} in dir ${this.#directory()}`, error);
    }
  }

  /** Runs work that can be postponed. Returns false if space or descriptors are lacking. */
  tryWithSpace(work: () => void): boolean {
    try {
      work();
      return true;
    } catch (error) {
      if (!isShortage(error)) throw error;
      return false;
    }
  }

  /**
   * Returns the error to throw for a failed write that the log does not depend on. It can be retried once there is
   * space.
   */
  changeError(what: string, error: unknown): unknown {
    if (error instanceof KafkaError || error instanceof AssertionFailure) return this.reportIfBug(error);
    const text = `Error while ${what} in dir ${this.#directory()}`;
    return isShortage(error) ? this.#retriable(text, error) : this.#failed(text, error);
  }

  /** Returns the error to throw for a failed append. The log end offset is unchanged. */
  appendError(error: unknown): unknown {
    const text = `Error while appending records to ${this.#name} in dir ${this.#directory()}`;
    const cause = error instanceof KafkaError || error instanceof RollbackError ? error.cause : error;
    if (error instanceof RollbackError) return this.#failed(text, cause);
    if (!isDiskError(cause)) return this.reportIfBug(error);
    if (!isShortage(cause)) return this.#failed(text, cause);
    if (isOutOfSpace(cause)) this.#markOutOfSpace();
    return this.#retriable(text, cause);
  }

  #retriable(text: string, cause: unknown): KafkaError {
    this.#context.logger.error(text, cause);
    return new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, text, { cause });
  }

  #markOutOfSpace(): void {
    this.lacksSpace = true;
    this.#context.onFullDisk?.();
  }

  #failed(text: string, cause: unknown): KafkaError {
    this.fail(text, cause);
    return new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, text, { cause });
  }
}
