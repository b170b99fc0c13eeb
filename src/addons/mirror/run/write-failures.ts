/**
 * The partitions that the target has not accepted. A failed write aborts the transaction of all partitions, so such a
 * partition stays out of the next sessions: for a while if the failure may pass, and otherwise until a restart.
 */
import { isRetriable } from '../../../client/unreachable-error.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import { Deadline } from '../../../runtime/scheduling/deadline.ts';
import { blocked, type Problem, reasonOf } from '../problems.ts';
import type { MirroredPartition } from '../state/mirrored-partition.ts';

/** The target would reject the same records again. */
const REJECTIONS: ReadonlySet<number> = new Set([
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.POLICY_VIOLATION,
  ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
]);

export class WriteFailures {
  readonly #runtime: Runtime;
  readonly #waitMs: number;
  readonly #texts = new Map<string, string>();
  readonly #waiting = new Map<string, Deadline>();

  constructor(runtime: Runtime, waitMs: number) {
    this.#runtime = runtime;
    this.#waitMs = waitMs;
  }

  /** A failure of a topic that is no longer copied is no problem. */
  problemsOf(key: string): Problem[] {
    const text = this.#texts.get(key);
    return text === undefined ? [] : [blocked(text)];
  }

  /** The first failure also fails all other undelivered batches of the transaction, with the same error. */
  add({ key, next }: MirroredPartition, error: Error, isFirst: boolean): void {
    const isRejected = isFirst && error instanceof KafkaError && REJECTIONS.has(error.code);
    if (!isRejected && !isRetriable(error)) return;
    const text = isRejected
      ? `the target rejects a record of ${key} at or after offset ${next}: ${reasonOf(error)}; fix the cause, and restart the mirror`
      : `cannot write ${key} in the target, and tries again later: ${reasonOf(error)}`;
    this.#texts.set(key, text);
    this.#waiting.set(key, new Deadline(this.#runtime, isRejected ? Number.POSITIVE_INFINITY : this.#waitMs));
  }

  isWaiting(key: string): boolean {
    return this.#waiting.has(key);
  }

  /** Ends the waits that have passed, and returns whether there were any. */
  release(): boolean {
    const before = this.#waiting.size;
    for (const [key, deadline] of this.#waiting) if (deadline.passed) this.#waiting.delete(key);
    return this.#waiting.size < before;
  }

  /** Call it when the partition has been committed again. */
  resolve(key: string): void {
    this.#texts.delete(key);
  }
}
