/**
 * Decides, for all listeners of a node, whether the records of a response are sent from where they are or copied. Records
 * that the kernel cannot send stay in their files too, unless they are few, and are read as the socket drains. The class
 * logs one line when the first response could use zero-copy, and another if that ever changes.
 */
import type { Logger } from '../../base/logger.ts';
import { ZERO_COPY } from '../../config/keys/kts-keys.ts';
import type { RecordsSource } from '../../protocol/schema.ts';
import type { FileSending } from '../../runtime/runtime.ts';

/** While more than this is unread, cached records are copied, because borrowed ones retain more than their size. */
export const MAX_LENDING_BYTES = 16 * 1024 * 1024;

/** Up to this much in all responses, copying records at once is faster than reading them as the socket drains. */
export const MAX_EAGER_COPY_BYTES: number = 3 * 1024 * 1024;
/** With this many responses waiting for their sockets, copies would wait too, and their buffers would become garbage. */
const CROWD_RESPONSES = 16;
/** A smaller range needs so many system calls for its bytes that it is copied as long as there is memory. */
const MIN_EFFICIENT_RANGE_BYTES = 32 * 1024;
/** The approximate memory that keeps track of a range until it is sent. */
export const RANGE_OVERHEAD_BYTES: number = 1024;

export class ZeroCopy {
  /** Null until a response has needed the decision. */
  isActive: boolean | null = null;
  /** The record bytes that plaintext connections were given as file ranges. */
  bytes = 0;
  readonly isEnabled: boolean;
  readonly #responseBytes: number;
  readonly #logger: Logger;

  /** `responseBytes` is the memory for responses. Once it is used up, small ranges are not copied either. */
  constructor(isEnabled: boolean, logger: Logger, responseBytes: number = Number.POSITIVE_INFINITY) {
    this.isEnabled = isEnabled;
    this.#responseBytes = responseBytes;
    this.#logger = logger;
  }

  /** Returns false if the records are copied into the frame. `unreadBytes` counts the copies of all connections. */
  applies(
    sending: FileSending | undefined,
    source: RecordsSource,
    unreadBytes: number,
    splitResponses: number,
  ): boolean {
    if (sending === undefined) return false;
    if (source.lendMemory !== undefined) {
      const isLarge = source.sizeInBytes >= (sending.minLentBytes ?? Number.POSITIVE_INFINITY);
      return this.isEnabled && isLarge && unreadBytes <= MAX_LENDING_BYTES;
    }
    if (source.lend === undefined) return false;
    const { sizeInBytes } = source;
    if (sizeInBytes >= sending.minBytes && (sending.isZeroCopy ? this.#kernelSends(sending) : sending.isInThread)) {
      return true;
    }
    if (unreadBytes + sizeInBytes > this.#responseBytes) return sizeInBytes >= RANGE_OVERHEAD_BYTES;
    const eagerBytes = splitResponses >= CROWD_RESPONSES ? 0 : Math.min(MAX_EAGER_COPY_BYTES, this.#responseBytes / 6);
    return unreadBytes + sizeInBytes > eagerBytes && sizeInBytes >= MIN_EFFICIENT_RANGE_BYTES;
  }

  #kernelSends(sending: FileSending): boolean {
    const obstacle = this.isEnabled ? sending.obstacle() : `${ZERO_COPY} is false`;
    const isActive = obstacle === null;
    if (isActive !== this.isActive) {
      this.#logger.info(`Zero-copy fetch is ${isActive ? 'active on plaintext listeners' : `not active: ${obstacle}`}`);
      this.isActive = isActive;
    }
    return isActive;
  }
}
