/** Waits until a Produce request's appends may be acknowledged: complete on this broker (acks=1), or committed (acks=-1). */
import { SmallSet } from '../../base/small-set.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ProduceRequest } from '../../protocol/messages/produce.ts';
import type { TimerHandle, Timers } from '../../runtime/runtime.ts';
import type { PendingAppend } from './produce-partition.ts';

/** Calls `settle` with an error code when the wait ends. Returns a function that cancels the wait. */
type Wait = (append: PendingAppend, settle: (errorCode: number) => void) => () => void;

export class AckWait {
  readonly #request: ProduceRequest;
  readonly #open = new SmallSet<PendingAppend>();
  readonly #cancels: (() => void)[] = [];
  #ended: (() => void) | null = null;
  #timer: TimerHandle | null = null;

  constructor(request: ProduceRequest) {
    this.#request = request;
  }

  /** Starts to wait for an append, and sets its error code when the wait ends. */
  add(append: PendingAppend): void {
    const wait = this.#request.acks === -1 ? whenCommitted : whenComplete;
    this.#open.add(append);
    const cancel = wait(append, (errorCode) => {
      append.result.errorCode = errorCode;
      this.#open.delete(append);
      if (this.#open.size > 0) return;
      this.#timer?.cancel();
      this.#ended?.();
    });
    this.#cancels.push(cancel);
  }

  /**
   * Calls `ended` when all added appends are acknowledged or have failed, or when the request times out. As in Kafka,
   * the responses of failed ones keep their offsets, because the records may be in the log.
   */
  whenSettled(timers: Timers, ended: () => void): void {
    if (this.#open.size === 0) {
      ended();
      return;
    }
    this.#ended = ended;
    this.#timer = timers.after(this.#request.timeoutMs, () => {
      for (const cancel of this.#cancels) cancel();
      for (const { result } of this.#open) result.errorCode = ErrorCode.REQUEST_TIMED_OUT;
      ended();
    });
  }
}

const whenCommitted: Wait = ({ partition, lastOffset }, settle) => partition.onCommitted(lastOffset, settle);

const whenComplete: Wait = ({ partition, completion, wasWritten }, settle) => {
  let isCancelled = false;
  const end = (errorCode: number) => (): void => {
    // Records that reach the log after the broker has lost its leadership are about to be truncated.
    if (!isCancelled) settle(wasWritten || partition.isLeader ? errorCode : partition.checkLeader(-1));
  };
  completion.done.then(end(ErrorCode.NONE), end(ErrorCode.KAFKA_STORAGE_ERROR));
  return () => {
    isCancelled = true;
  };
};
