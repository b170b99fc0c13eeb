/** Waits until a Produce request's appends may be acknowledged: complete on this broker (acks=1), or committed (acks=-1). */
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ProduceRequest } from '../../protocol/messages/produce.ts';
import type { Timers } from '../../runtime/runtime.ts';
import type { PendingAppend } from './produce-partition.ts';

/** Calls `settle` with an error code when the wait ends. Returns a function that cancels the wait. */
type Wait = (append: PendingAppend, settle: (errorCode: number) => void) => () => void;

/**
 * Calls `ended` when all appends are acknowledged or have failed, or when the request times out, after setting their
 * error codes. As in Kafka, the responses of failed ones keep their offsets, because the records may be in the log.
 */
export function awaitAcks(
  timers: Timers,
  { acks, timeoutMs }: ProduceRequest,
  appends: readonly PendingAppend[],
  ended: () => void,
): void {
  const wait = acks === -1 ? whenCommitted : whenComplete;
  const open = new Set(appends);
  const cancels: (() => void)[] = [];
  const timer = timers.after(timeoutMs, () => {
    for (const cancel of cancels) cancel();
    for (const { result } of open) result.errorCode = ErrorCode.REQUEST_TIMED_OUT;
    ended();
  });
  for (const append of appends) {
    const cancel = wait(append, (errorCode) => {
      append.result.errorCode = errorCode;
      open.delete(append);
      if (open.size > 0) return;
      timer.cancel();
      ended();
    });
    cancels.push(cancel);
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
