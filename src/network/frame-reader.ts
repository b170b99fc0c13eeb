/**
 * Splits a connection's bytes into frames, each prefixed with a four-byte size. Large frames are read directly into
 * their own buffer (see `target`). Small frames are copied once, out of a buffer that all connections share. A request
 * therefore retains no memory but its own.
 *
 * The size prefix is not trusted: beyond SMALL_FRAME_BYTES a frame gets memory only when its owner grants all of it.
 */
import { copyInto } from '../base/copy-bytes.ts';
import { ProtocolError } from '../protocol/kafka-error.ts';

export const SMALL_FRAME_BYTES: number = 16 * 1024;

/** A smaller remainder is not worth a read of its own, because the same read could also deliver the next frame. */
const DIRECT_BYTES = 16 * 1024;

export interface FrameReaderOptions {
  readonly maxBytes: number;
  /**
   * Asks for the memory of a frame that is not small. `begun` is null if only the size is known. If that is denied, the frame
   * starts with SMALL_FRAME_BYTES, and asks again with those bytes at each call of `next`.
   */
  readonly reserve: (frameBytes: number, begun: Buffer | null) => boolean;
  /** Returns uninitialised memory for a frame, or for the start of a large one. */
  readonly allocate: (size: number) => Buffer;
  /** Takes back a buffer from `allocate` that its frame has outgrown. */
  readonly release?: (buffer: Buffer) => void;
  /** The smallest remainder of a frame that is read directly into the frame's buffer. Defaults to DIRECT_BYTES. */
  readonly directBytes?: number;
}

/** The first bytes that a TLS client sends. Read as a frame size, they mean more than 369 MB. */
const TLS_HANDSHAKE = 0x1603;

/** The peer is not a Kafka client. It is usually a health check or a metrics scraper that tries every port. */
export class TextProtocolError extends ProtocolError {}

export class LargeFrameError extends ProtocolError {}

/** Whether the four bytes of a frame size are printable ASCII, as in `GET `. */
function isText(size: number): boolean {
  return /^[ -~]+$/.test(String.fromCharCode(...[24, 16, 8, 0].map((shift) => (size >>> shift) & 0xff)));
}

export class FrameReader {
  /** A change applies from the next frame on. */
  maxBytes: number;
  readonly #reserve: FrameReaderOptions['reserve'];
  readonly #allocate: (size: number) => Buffer;
  readonly #release: FrameReaderOptions['release'];
  readonly #directBytes: number;
  /** Received bytes that are not part of a frame yet. The last chunk may be borrowed until `keep`. */
  readonly #chunks: Uint8Array[] = [];
  #chunkAt = 0;
  #isBorrowed = false;
  #size = 0;
  #sizeBytes = 0;
  /** The frame that is being assembled, and how many of its bytes have arrived. */
  #frame: Buffer | null = null;
  #filled = 0;

  constructor(options: FrameReaderOptions) {
    this.maxBytes = options.maxBytes;
    this.#reserve = options.reserve;
    this.#allocate = options.allocate;
    this.#release = options.release;
    this.#directBytes = options.directBytes ?? DIRECT_BYTES;
  }

  /** True when a frame has begun and is not complete. */
  get isMidFrame(): boolean {
    return this.#frame !== null || this.#sizeBytes > 0;
  }

  /** Whether every received byte belongs to a frame that `next` has returned. */
  get isEmpty(): boolean {
    return this.#chunks.length === 0 && !this.isMidFrame;
  }

  /** The buffer for the next read: the incomplete frame if all the bytes must belong to it, otherwise `scratch`. */
  target(scratch: Uint8Array): Uint8Array {
    const frame = this.#frame;
    if (frame === null || this.#chunks.length > 0 || frame.length - this.#filled < this.#directBytes) return scratch;
    return frame.subarray(this.#filled);
  }

  /**
   * Accepts received bytes. They are borrowed until `keep`, unless they were read directly into the frame. Returns true
   * if the frame is still incomplete after a direct read, in which case `next` and `keep` need not be called.
   */
  push(bytes: Uint8Array): boolean {
    const frame = this.#frame;
    if (frame !== null && bytes.buffer === frame.buffer && bytes.byteOffset === frame.byteOffset + this.#filled) {
      this.#filled += bytes.length;
      return this.#filled < frame.length;
    }
    if (bytes.length > 0) {
      this.#chunks.push(bytes);
      this.#isBorrowed = true;
    }
    return false;
  }

  /** Copies borrowed bytes that are not part of a frame yet. */
  keep(): void {
    if (!this.#isBorrowed) return;
    this.#isBorrowed = false;
    const last = this.#chunks.length - 1;
    if (last < 0) return;
    const rest = (this.#chunks[last] as Uint8Array).subarray(last === 0 ? this.#chunkAt : 0);
    const kept = Buffer.allocUnsafeSlow(rest.length);
    copyInto(kept, 0, rest);
    this.#chunks[last] = kept;
    if (last === 0) this.#chunkAt = 0;
  }

  /**
   * Returns the next complete frame without its size prefix, or null if more bytes are needed. Throws a ProtocolError
   * for an invalid size.
   */
  next(): Buffer | null {
    if (this.#frame === null) {
      if (!this.#readSize()) return null;
      const isHere = this.#chunks.length > 0 && (this.#chunks[0] as Uint8Array).length - this.#chunkAt >= this.#size;
      const isWhole = isHere || this.#size <= SMALL_FRAME_BYTES || this.#reserve(this.#size, null);
      this.#frame = this.#allocate(isWhole ? this.#size : SMALL_FRAME_BYTES);
      this.#filled = 0;
    }
    return this.#fill(this.#frame);
  }

  #readSize(): boolean {
    while (this.#sizeBytes < 4) {
      const chunk = this.#chunks[0];
      if (chunk === undefined) return false;
      this.#size = (this.#size << 8) | (chunk[this.#chunkAt] as number);
      this.#sizeBytes++;
      this.#advance(chunk, 1);
    }
    if (this.#size < 0) throw new ProtocolError(`invalid frame size ${this.#size}`);
    if (this.#size > this.maxBytes) {
      const isTls = this.#size >>> 16 === TLS_HANDSHAKE;
      if (isTls) throw new ProtocolError('the client uses TLS, but this listener does not');
      const message = `frame size ${this.#size} is larger than the maximum of ${this.maxBytes} bytes`;
      throw isText(this.#size) ? new TextProtocolError(message) : new LargeFrameError(message);
    }
    return true;
  }

  #fill(begun: Buffer): Buffer | null {
    let frame = begun;
    while (this.#filled < this.#size) {
      if (this.#filled === frame.length) {
        if (!this.#reserve(this.#size, frame)) return null;
        frame = this.#grow(frame);
      }
      const chunk = this.#chunks[0];
      if (chunk === undefined) return null;
      const from = this.#chunkAt;
      const part = chunk.subarray(from, from + Math.min(chunk.length - from, frame.length - this.#filled));
      copyInto(frame, this.#filled, part);
      this.#filled += part.length;
      this.#advance(chunk, part.length);
    }
    this.#frame = null;
    this.#size = 0;
    this.#sizeBytes = 0;
    return frame;
  }

  #grow(begun: Buffer): Buffer {
    this.#frame = this.#allocate(this.#size);
    this.#frame.set(begun);
    this.#release?.(begun);
    return this.#frame;
  }

  #advance(chunk: Uint8Array, bytes: number): void {
    this.#chunkAt += bytes;
    if (this.#chunkAt < chunk.length) return;
    // There is usually only one chunk, and `pop` costs a tenth of `shift`.
    if (this.#chunks.length === 1) this.#chunks.pop();
    else this.#chunks.shift();
    this.#chunkAt = 0;
  }
}
