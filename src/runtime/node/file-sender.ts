/**
 * Sends buffers and file ranges to one plaintext socket, in order. The kernel takes a range's pages from the page cache,
 * so a peer that reads slowly holds no record memory.
 *
 * Invariants: a descriptor cannot be reused under a send. A range retains its file, and the socket's descriptor is looked
 * up in the same synchronous step that uses it. The system calls are made only while Node's own queue is empty.
 */
import type { Socket } from 'node:net';
import { microtask } from '../../base/microtask.ts';
import type { FileRange } from '../runtime.ts';
import { descriptorOf, isSendfileUsable, sendBeforeFile, sendfile } from './kernel/sendfile.ts';
import { nodeTimers } from './node-timers.ts';

/** The most that one call sends, and that is checked against the page cache for it. */
const CALL_BYTES = 1024 * 1024;
/** After this much, other connections are served first. */
const TURN_BYTES = 2 * 1024 * 1024;
/** Node has no event for a socket that has become writable, so an ordinary write of this size does the waiting. */
const WAITING_BYTES = 4096;
/** The size of the writes that complete a range if `sendfile` has become unusable. */
const COPY_BYTES = 128 * 1024;
const NOTHING = new Uint8Array(0);

interface Entry {
  readonly part: Uint8Array | FileRange;
  /** Set on the last part of a write. */
  readonly written: ((error?: unknown) => void) | undefined;
  next: Entry | null;
}

export class FileSender {
  /** The bytes that have been given to neither the kernel nor Node. */
  queuedBytes = 0;
  readonly #socket: Socket;
  readonly #onEmpty: () => void;
  #head: Entry | null = null;
  #tail: Entry | null = null;
  /** How much of the first range has been sent. */
  #sentBytes = 0;
  #turnBytes = 0;
  #isWaiting = false;

  /** `onEmpty` is called when the last part has been sent after a wait. */
  constructor(socket: Socket, onEmpty: () => void) {
    this.#socket = socket;
    this.#onEmpty = onEmpty;
    socket.on('close', () => this.#abort());
  }

  get isEmpty(): boolean {
    return this.#head === null;
  }

  write(parts: readonly (Uint8Array | FileRange)[], written: Entry['written']): void {
    for (const [index, part] of parts.entries()) {
      const entry = { part, written: index === parts.length - 1 ? written : undefined, next: null };
      if (this.#tail === null) this.#head = entry;
      else this.#tail.next = entry;
      this.#tail = entry;
      this.queuedBytes += part instanceof Uint8Array ? part.length : part.size;
    }
    if (!this.#socket.writable) this.#abort();
    else if (!this.#isWaiting) this.#send();
  }

  /** Ends a write that is not sent, because the connection is closing. */
  discard(parts: readonly (Uint8Array | FileRange)[], written: () => void): void {
    for (const part of parts) if (!(part instanceof Uint8Array)) part.release();
    microtask(written);
  }

  readonly #resume = (): void => {
    this.#isWaiting = false;
    this.#send();
    if (this.isEmpty && this.#socket.writable) this.#onEmpty();
  };

  #send(): void {
    try {
      while (this.#head !== null && !this.#isWaiting) {
        const { part } = this.#head;
        if (!this.#socket.writable) this.#abort();
        else if (part instanceof Uint8Array) this.#sendBytes(part, this.#head);
        else this.#sendRange(part);
      }
    } catch (error) {
      this.#abort(error);
    }
    if (this.isEmpty) this.#turnBytes = 0;
  }

  #sendBytes(bytes: Uint8Array, { written, next }: Entry): void {
    const socket = this.#socket;
    const precedesFile = written === undefined && next !== null && !(next.part instanceof Uint8Array);
    const isDirect = precedesFile && socket.writableLength === 0 && isSendfileUsable();
    const sent = isDirect ? sendBeforeFile(descriptorOf(socket), bytes) : 0;
    this.queuedBytes -= bytes.length;
    this.#shift();
    if (sent < bytes.length || written !== undefined) socket.write(bytes.subarray(sent), written && (() => written()));
  }

  /** Sends the next piece of the range, or starts to wait until that is possible. */
  #sendRange(range: FileRange): void {
    if (this.#socket.writableLength > 0) {
      this.#writeAndWait(NOTHING);
      return;
    }
    if (this.#turnBytes >= TURN_BYTES) {
      this.#turnBytes = 0;
      this.#isWaiting = true;
      nodeTimers.soon(this.#resume);
      return;
    }
    range.check();
    const position = range.position + this.#sentBytes;
    const length = Math.min(range.size - this.#sentBytes, CALL_BYTES - (this.#sentBytes % CALL_BYTES));
    const loading = range.load(position, length);
    if (loading !== null) {
      this.#isWaiting = true;
      void loading.then(this.#resume);
      return;
    }
    const { descriptor = -1 } = range.handle;
    const sent = isSendfileUsable() ? sendfile(descriptorOf(this.#socket), descriptor, position, length) : 0;
    const copied = sent < length ? this.#copy(range, position + sent, length - sent) : 0;
    this.#advance(range, sent + copied);
  }

  /** Also reports what `sendfile` did not: a file that is too short or unreadable, and a broken connection. */
  #copy({ handle }: FileRange, position: number, maxBytes: number): number {
    const bytes = Buffer.allocUnsafe(Math.min(maxBytes, isSendfileUsable() ? WAITING_BYTES : COPY_BYTES));
    const got = handle.readSync(bytes, 0, bytes.length, position);
    if (got < bytes.length) throw new Error(`${handle.path} ended at ${position + got} while it was being sent`);
    this.#writeAndWait(bytes);
    return got;
  }

  #writeAndWait(bytes: Uint8Array): void {
    this.#isWaiting = true;
    this.#socket.write(bytes, this.#resume);
  }

  #advance(range: FileRange, bytes: number): void {
    this.#sentBytes += bytes;
    this.#turnBytes += bytes;
    this.queuedBytes -= bytes;
    if (this.#sentBytes < range.size) return;
    const { written } = this.#shift();
    range.release();
    // Node may still hold an earlier buffer of the same write.
    if (written !== undefined) this.#socket.write(NOTHING, () => written());
  }

  #shift(): Entry {
    const entry = this.#head as Entry;
    this.#head = entry.next;
    if (this.#head === null) this.#tail = null;
    this.#sentBytes = 0;
    return entry;
  }

  /** The peer may have received a part of a response, so nothing else can be sent. */
  #abort(error?: unknown): void {
    if (this.isEmpty) return;
    this.#socket.destroy();
    this.queuedBytes = 0;
    while (this.#head !== null) {
      const { part, written } = this.#shift();
      if (!(part instanceof Uint8Array)) part.release();
      if (written !== undefined) microtask(() => written(error));
    }
  }
}
