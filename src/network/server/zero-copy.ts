/**
 * Decides, for all listeners of a node, whether the records of a response are sent from where they are or copied. It
 * logs one line when the first response could use zero-copy, and another if that ever changes.
 */
import type { Logger } from '../../base/logger.ts';
import { ZERO_COPY } from '../../config/keys/kts-keys.ts';
import type { RecordsSource } from '../../protocol/schema.ts';
import type { FileSending } from '../../runtime/runtime.ts';

/** While more than this is unread, cached records are copied, because borrowed ones retain more than their size. */
export const MAX_LENDING_BYTES = 16 * 1024 * 1024;

export class ZeroCopy {
  /** Null until a response has needed the decision. */
  isActive: boolean | null = null;
  /** The record bytes that plaintext connections were given as file ranges. */
  bytes = 0;
  readonly #isEnabled: boolean;
  readonly #logger: Logger;

  constructor(isEnabled: boolean, logger: Logger) {
    this.#isEnabled = isEnabled;
    this.#logger = logger;
  }

  /** `sending` is undefined if the event loop encrypts the connection. `unreadBytes` counts all connections. */
  applies(sending: FileSending | undefined, source: RecordsSource, unreadBytes: number): boolean {
    if (sending === undefined) return false;
    if (source.lendMemory !== undefined) {
      const isLarge = source.sizeInBytes >= (sending.minLentBytes ?? Number.POSITIVE_INFINITY);
      return this.#isEnabled && isLarge && unreadBytes <= MAX_LENDING_BYTES;
    }
    if (source.lend === undefined || source.sizeInBytes < sending.minBytes) return false;
    if (!sending.isZeroCopy) return true;
    const obstacle = this.#isEnabled ? sending.obstacle() : `${ZERO_COPY} is false`;
    const isActive = obstacle === null;
    if (isActive !== this.isActive) {
      this.#logger.info(`Zero-copy fetch is ${isActive ? 'active on plaintext listeners' : `not active: ${obstacle}`}`);
      this.isActive = isActive;
    }
    return isActive;
  }
}
