/**
 * Delivers the bytes that a network thread has received to the owner of their connection. Bytes that arrive while the
 * owner is paused are kept; the thread stops reading once it is too far ahead.
 *
 * Invariant: the end of the input is reported only after all of its bytes, and not to a paused owner, which may still hold
 * requests that it has not started. So a client that closes its connection directly after a request loses nothing.
 */
import { nodeTimers } from '../node-timers.ts';
import { MIN_READ_AHEAD_BYTES } from './messages.ts';

/** Small reads share a block. A buffer for each would cost a hundred times the bytes that the thread counts. */
const BLOCK_BYTES = 16 * 1024;
/** The most that the owner gets at once, so that it can pause as often as on a socket. */
const READ_BYTES = 64 * 1024;

type Reader = (bytes: Buffer) => void;

export class ThreadInput {
  readonly #consumed: (bytes: number) => void;
  #reader: Reader | null = null;
  #backlog: Buffer[] = [];
  #whenEmpty: (() => void)[] = [];
  #unreportedBytes = 0;
  #isPaused = false;
  #isDiscarding = false;
  #isScheduled = false;

  /** `consumed` tells the thread how many more bytes the owner has taken. */
  constructor(consumed: (bytes: number) => void) {
    this.#consumed = consumed;
  }

  /** The reader borrows the bytes, which may be in shared memory, until it returns. */
  readWith(reader: Reader): void {
    this.#reader = reader;
    this.#continueLater();
  }

  /** The bytes are borrowed until this returns. */
  receive(bytes: Buffer): void {
    const delivered = this.#backlog.length === 0 ? this.#deliver(bytes) : 0;
    if (delivered < bytes.length) this.#keep(bytes.subarray(delivered));
  }

  /** Calls `run` in a later turn, once the owner has taken all bytes that have arrived and is not paused. */
  whenEmpty(run: () => void): void {
    this.#whenEmpty.push(run);
    this.#continueLater();
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#continueLater();
  }

  /** Drops all further input. The thread keeps reading, because the peer may read its responses only after it has written. */
  discard(): void {
    this.#isDiscarding = true;
    this.#count(this.#backlog.reduce((sum, { length }) => sum + length, 0));
    this.#backlog = [];
    this.#continueLater();
  }

  #keep(bytes: Buffer): void {
    const last = this.#backlog.at(-1);
    if (last !== undefined && last.byteOffset + last.length + bytes.length <= last.buffer.byteLength) {
      const longer = Buffer.from(last.buffer, last.byteOffset, last.length + bytes.length);
      bytes.copy(longer, last.length);
      this.#backlog[this.#backlog.length - 1] = longer;
      return;
    }
    const block = Buffer.allocUnsafeSlow(Math.max(bytes.length, BLOCK_BYTES));
    this.#backlog.push(block.subarray(0, bytes.copy(block)));
  }

  /** Returns the number of bytes that the owner has taken or discarded. */
  #deliver(bytes: Buffer): number {
    let at = 0;
    while (at < bytes.length && this.#reader !== null && !this.#isPaused && !this.#isDiscarding) {
      const read = bytes.subarray(at, at + READ_BYTES);
      at += read.length;
      this.#reader(read);
    }
    if (this.#isDiscarding) at = bytes.length;
    this.#count(at);
    return at;
  }

  #count(consumedBytes: number): void {
    this.#unreportedBytes += consumedBytes;
    if (this.#unreportedBytes < MIN_READ_AHEAD_BYTES / 2) return;
    this.#consumed(this.#unreportedBytes);
    this.#unreportedBytes = 0;
  }

  /** As with a socket, the owner is never called from within one of its own calls. */
  #continueLater(): void {
    if (this.#isScheduled || (this.#backlog.length === 0 && this.#whenEmpty.length === 0)) return;
    this.#isScheduled = true;
    nodeTimers.soon(() => {
      this.#isScheduled = false;
      this.#continue();
    });
  }

  #continue(): void {
    if (this.#isPaused && !this.#isDiscarding) return;
    // If the owner takes the last bytes now, it gets the rest of the turn to respond before the input ends.
    if (this.#backlog.length === 0) for (const run of this.#whenEmpty.splice(0)) run();
    // Taken out first, because the owner may call `discard`, which counts the backlog.
    const backlog = this.#backlog.splice(0);
    for (const [index, bytes] of backlog.entries()) {
      const delivered = this.#deliver(bytes);
      if (delivered === bytes.length) continue;
      this.#backlog = [bytes.subarray(delivered), ...backlog.slice(index + 1)];
      return;
    }
    this.#continueLater();
  }
}
