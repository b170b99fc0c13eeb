/**
 * The handle through which the caller of an append learns how it ends. An append is complete when its records are in
 * the file and, if `flush.messages` requires it, on disk.
 */
import type { AssertionFailure } from '../../base/assert.ts';
import type { KafkaError } from '../../protocol/kafka-error.ts';

export interface Completion {
  /** Whether the records are in the log. Until they are, the log end offset does not include them. */
  readonly isWritten: boolean;
  /** Whether the log is holding the caller's bytes until `writePending`. See `WriteMode`. */
  readonly isHeld: boolean;
  /** True if the records are written and needed no flush, so that there is no reason to wait for `done`. */
  readonly isComplete: boolean;
  /** Set if the write has failed. The records are not in the log, and later appends reuse their offsets. */
  readonly error: KafkaError | AssertionFailure | null;
  /** Resolves when the append is complete. Rejects if the write or the flush fails. */
  readonly done: Promise<void>;
}

/** Shared by all appends that are complete when they return, so that they allocate nothing. */
export const COMPLETE: Completion = {
  isWritten: true,
  isHeld: false,
  isComplete: true,
  error: null,
  done: Promise.resolve(),
};

/** The completion of records that are already written. `flush` is the flush that they need, if any. */
export function afterFlush(flush: Promise<void> | null): Completion {
  return flush === null ? COMPLETE : { ...COMPLETE, isComplete: false, done: flush };
}

/** The completion of a write that has not ended yet. It creates a promise only if somebody waits. */
export class PendingCompletion implements Completion {
  isWritten = false;
  isHeld = false;
  isComplete = false;
  error: Completion['error'] = null;
  #done: Promise<void> | null = null;
  #waiting: PromiseWithResolvers<void> | null = null;

  get done(): Promise<void> {
    if (this.#done !== null) return this.#done;
    this.#waiting = Promise.withResolvers();
    if (this.error !== null) this.#waiting.reject(this.error);
    this.#done = this.#waiting.promise;
    // A caller may ask for the promise and then have no need to wait for it.
    this.#done.catch(() => {});
    return this.#done;
  }

  /** `flush` is the flush that the records still need, if any. */
  written(flush: Promise<void> | null): void {
    this.isWritten = true;
    this.isComplete = flush === null;
    this.#waiting?.resolve(flush ?? undefined);
    this.#done ??= flush ?? COMPLETE.done;
  }

  failed(error: unknown): void {
    this.error = error as Completion['error'];
    this.#waiting?.reject(error);
  }
}
