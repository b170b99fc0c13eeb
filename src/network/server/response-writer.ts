/**
 * Writes a connection's responses. It joins the small responses of one event loop turn, returns their buffers to
 * the pool once the kernel has taken them, and detects a peer that does not read.
 */

import { copyAllInto } from '../../base/copy-bytes.ts';
import { type FramePool, MAX_UNPOOLED_BYTES } from '../../base/frame-pool.ts';
import { causeText, type Logger } from '../../base/logger.ts';
import type { FrameTarget, SplitFrame } from '../../protocol/frames.ts';
import { bytesOfRecords, type LentMemory, type RecordsSource } from '../../protocol/schema.ts';
import { releaseRanges } from '../../runtime/file-ranges.ts';
import type { Connection, FileRange, FileSending } from '../../runtime/runtime.ts';
import type { ListingMemory } from './listing-memory.ts';
import type { NetworkMetrics } from './network-metrics.ts';
import type { SharedFrame } from './shared-responses.ts';
import { RANGE_OVERHEAD_BYTES, type ZeroCopy } from './zero-copy.ts';

/** Above this, a peer counts as a slow reader until the kernel has taken everything. Not below 64 KiB: see onDrain. */
const MAX_UNREAD_BYTES = 512 * 1024;
/** Responses of one turn are joined up to this size. */
const JOIN_BYTES = 16 * 1024;

/** State shared by all connections of a server. */
export interface ResponseWriterShared {
  readonly pool: FramePool;
  readonly metrics: NetworkMetrics;
  readonly logger: Logger;
  readonly listings: Pick<ListingMemory, 'admit' | 'sent'>;
  /** Null if all records are copied. */
  readonly zeroCopy: ZeroCopy | null;
  /** The bytes that sockets have not taken yet, of responses above `MAX_UNPOOLED_BYTES`. */
  responseBytes: number;
  /** The number of unsent responses that send records from where they are. */
  splitResponses: number;
}

export class ResponseWriter {
  /** How this connection's responses are encoded. */
  readonly target: FrameTarget;
  /** Also counts the bytes that are sent, for the connection's application. */
  sentBytes: { total: number } | null = null;
  readonly #connection: Connection;
  readonly #shared: ResponseWriterShared;
  readonly #fileSending: FileSending | undefined;
  #ready: Buffer[] = [];
  #readyBytes = 0;
  #hasWritten = false;
  /** The record bytes that the response being encoded will copy. */
  #copiedBytes = 0;

  constructor(connection: Connection, shared: ResponseWriterShared) {
    this.#connection = connection;
    this.#shared = shared;
    this.#fileSending = connection.fileSending;
    this.target = {
      omits: (source) => {
        const unreadBytes = shared.responseBytes + this.#copiedBytes;
        const isOmitted =
          shared.zeroCopy?.applies(this.#fileSending, source, unreadBytes, shared.splitResponses) ?? false;
        if (!isOmitted) this.#copiedBytes += source.sizeInBytes;
        return isOmitted;
      },
      allocate: (size) => {
        this.#copiedBytes = 0;
        return shared.pool.take(size);
      },
    };
  }

  /** Returns true if enough is queued that it should be flushed now. */
  add(response: Buffer | SplitFrame | SharedFrame): boolean {
    this.#shared.metrics.responses++;
    if (!(response instanceof Uint8Array)) {
      this.#writeReady();
      if ('omissions' in response) this.#writeSplit(response);
      else this.#writeShared(response);
      this.#hasWritten = true;
      return true;
    }
    this.#ready.push(response);
    this.#readyBytes += response.length;
    return this.#readyBytes > MAX_UNREAD_BYTES / 4;
  }

  /** Writes all queued responses. Returns true if the peer reads too slowly. */
  flush(): boolean {
    if (this.#ready.length === 0 && !this.#hasWritten) return false;
    this.#hasWritten = false;
    this.#writeReady();
    return this.#connection.bufferedBytes > MAX_UNREAD_BYTES;
  }

  #writeReady(): void {
    const ready = this.#ready;
    this.#ready = [];
    this.#readyBytes = 0;
    for (let at = 0; at < ready.length;) {
      const first = ready[at] as Buffer;
      let bytes = first.length;
      let end = at + 1;
      while (end < ready.length && bytes + (ready[end] as Buffer).length <= JOIN_BYTES) {
        bytes += (ready[end] as Buffer).length;
        end++;
      }
      this.#write(end === at + 1 ? first : this.#join(ready.slice(at, end), bytes));
      at = end;
    }
  }

  #join(frames: readonly Buffer[], bytes: number): Buffer {
    const { pool } = this.#shared;
    const joined = pool.take(bytes);
    copyAllInto(joined, 0, frames);
    for (const frame of frames) pool.give(frame);
    return joined;
  }

  #count(bytes: number): void {
    this.#shared.metrics.bytesOut += bytes;
    if (this.sentBytes !== null) this.sentBytes.total += bytes;
  }

  #write(frame: Buffer): void {
    const shared = this.#shared;
    this.#count(frame.length);
    if (frame.length <= MAX_UNPOOLED_BYTES) {
      this.#connection.write(frame);
      return;
    }
    shared.responseBytes += frame.length;
    this.#connection.write(frame, () => {
      shared.responseBytes -= frame.length;
      shared.listings.sent(frame);
      shared.pool.give(frame);
    });
  }

  /** The body's memory is not charged, because it does not grow with the number of clients. */
  #writeShared([head, body]: SharedFrame): void {
    this.#count(head.length + body.length);
    this.#connection.write(head);
    this.#connection.write(body, () => this.#shared.listings.sent(head));
  }

  /** Borrows the records only now, so that a response that is dropped before its turn has nothing to release. */
  #writeSplit({ bytes, omissions }: SplitFrame): void {
    const shared = this.#shared;
    const parts: (Uint8Array | FileRange)[] = [];
    const lent: LentMemory[] = [];
    let from = 0;
    let fileBytes = 0;
    let retainedBytes = bytes.length;
    try {
      for (const { position, source } of omissions) {
        parts.push(bytes.subarray(from, position));
        from = position;
        const range = source.lend?.() ?? null;
        if (range === null) {
          const memory = memoryOf(source);
          lent.push(memory);
          parts.push(...memory.parts);
          retainedBytes += memory.retainedBytes;
        } else {
          parts.push(shared.zeroCopy?.isEnabled ? range : { ...range, mustCopy: true });
          fileBytes += range.size;
          retainedBytes += RANGE_OVERHEAD_BYTES;
        }
      }
    } catch (error) {
      releaseRanges(parts);
      for (const memory of lent) memory.release();
      this.#failed(error);
      return;
    }
    if (from < bytes.length) parts.push(bytes.subarray(from));
    this.#count(omissions.reduce((sum, { source }) => sum + source.sizeInBytes, bytes.length));
    if (shared.zeroCopy?.isActive && this.#fileSending?.isZeroCopy) shared.zeroCopy.bytes += fileBytes;
    shared.responseBytes += retainedBytes;
    shared.splitResponses++;
    this.#fileSending?.write(parts, (error) => {
      shared.responseBytes -= retainedBytes;
      shared.splitResponses--;
      for (const memory of lent) memory.release();
      shared.pool.give(bytes);
      if (error !== undefined) this.#failed(error);
    });
  }

  /** The response's size is already fixed, so an error response is not possible. The client fetches again. */
  #failed(error: unknown): void {
    const { remoteAddress, remotePort } = this.#connection;
    this.#shared.logger.warn(`Closing the connection from ${remoteAddress}:${remotePort}: ${causeText(error)}`);
    this.#connection.destroy();
  }
}

function memoryOf(source: RecordsSource): LentMemory {
  return source.lendMemory?.() ?? { parts: [bytesOfRecords(source)], retainedBytes: source.sizeInBytes, release() {} };
}
