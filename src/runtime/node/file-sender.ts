/**
 * Sends buffers and file ranges to one socket, in order. For a plaintext socket, the kernel takes a range's pages from the
 * page cache, so a peer that reads slowly holds no record memory. Otherwise ranges are read one chunk at a time.
 *
 * Invariants: a descriptor cannot be reused under a send. A range retains its file, and the socket's descriptor is looked
 * up in the same synchronous step that uses it. The system calls are made only while Node's own queue is empty.
 */
import type { Socket } from 'node:net';
import { FramePool } from '../../base/frame-pool.ts';
import { microtask } from '../../base/microtask.ts';
import { releaseRanges } from '../file-ranges.ts';
import type { FileRange } from '../runtime.ts';
import { descriptorOf, isSendfileUsable, sendBeforeFile, sendfile } from './kernel/sendfile.ts';
import { nodeTimers } from './node-timers.ts';
import { chunkBytesOf, writeInChunks } from './write-chunks.ts';

/** The most that one call sends, and that is checked against the page cache for it. */
const CALL_BYTES = 1024 * 1024;
/** After this much, other connections are served first. */
const TURN_BYTES = 2 * 1024 * 1024;
/** Node has no event for a socket that has become writable, so an ordinary write of this size does the waiting. */
const WAITING_BYTES = 4096;
/** The largest chunk that is read if `sendfile` cannot be used. */
const COPY_BYTES = 256 * 1024;
/** A smaller chunk counts as this much towards `TURN_BYTES`, because its system calls take time too. */
const MIN_CHUNK_COST_BYTES = 64 * 1024;
const NOTHING = new Uint8Array(0);

const chunks = new FramePool();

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

  #usesSendfile(part: Uint8Array | FileRange): boolean {
    if (part instanceof Uint8Array || part.mustCopy || part.handle.descriptor === undefined) return false;
    return !('encrypted' in this.#socket) && isSendfileUsable();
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
    releaseRanges(parts);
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
    const precedesFile = written === undefined && next !== null && this.#usesSendfile(next.part);
    const isDirect = precedesFile && socket.writableLength === 0;
    const sent = isDirect ? sendBeforeFile(descriptorOf(socket), bytes) : 0;
    this.queuedBytes -= bytes.length;
    this.#shift();
    if (sent === bytes.length && written === undefined) return;
    writeInChunks(socket, bytes.subarray(sent), written && (() => written()));
  }

  /** Sends the next piece of the range, or starts to wait until that is possible. */
  #sendRange(range: FileRange): void {
    if (this.#socket.writableLength > 0) {
      this.#isWaiting = true;
      this.#socket.write(NOTHING, this.#resume);
      return;
    }
    if (this.#turnBytes >= TURN_BYTES) {
      this.#turnBytes = 0;
      this.#isWaiting = true;
      nodeTimers.soon(this.#resume);
      return;
    }
    const position = range.position + this.#sentBytes;
    const length = Math.min(range.size - this.#sentBytes, CALL_BYTES - (this.#sentBytes % CALL_BYTES));
    if (this.#waitsFor(range, position, length)) return;
    const { descriptor = -1 } = range.handle;
    const sent = this.#usesSendfile(range) ? sendfile(descriptorOf(this.#socket), descriptor, position, length) : 0;
    const copied = sent < length ? this.#copy(range, position + sent, length - sent) : 0;
    this.#advance(range, sent + copied);
  }

  /** Returns true if the bytes cannot be used yet. Throws if the file has been truncated. */
  #waitsFor(range: FileRange, position: number, length: number): boolean {
    range.check();
    const loading = range.load(position, length);
    if (loading === null) return false;
    this.#isWaiting = true;
    void loading.then(this.#resume);
    return true;
  }

  /** Also reports what `sendfile` did not: a file that is too short or unreadable, and a broken connection. */
  #copy(range: FileRange, position: number, maxBytes: number): number {
    const { handle } = range;
    const chunkBytes = this.#usesSendfile(range) ? WAITING_BYTES : Math.min(COPY_BYTES, chunkBytesOf(this.#socket));
    const length = Math.min(maxBytes, chunkBytes);
    const buffer = chunks.take(length);
    const got = handle.readSync(buffer, 0, length, position);
    // In a network thread, the event loop may have truncated the file during the read.
    if (this.#waitsFor(range, position, length)) {
      chunks.give(buffer);
      return 0;
    }
    if (got < length) throw new Error(`${handle.path} ended at ${position + got} while it was being sent`);
    this.#isWaiting = true;
    this.#turnBytes += Math.max(0, MIN_CHUNK_COST_BYTES - length);
    this.#socket.write(buffer, () => {
      chunks.give(buffer);
      this.#resume();
    });
    return length;
  }

  #advance(range: FileRange, bytes: number): void {
    this.#sentBytes += bytes;
    this.#turnBytes += bytes;
    this.queuedBytes -= bytes;
    if (this.#sentBytes < range.size) return;
    const { written } = this.#shift();
    range.release();
    if (written === undefined) return;
    // Node may still hold an earlier buffer of the same write.
    if (this.#socket.writableLength > 0) this.#socket.write(NOTHING, () => written());
    else microtask(() => written());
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
