/**
 * Writes a connection's responses. It joins the small responses of one event loop turn, returns the buffers of large
 * ones to the pool once the kernel has taken them, and detects a peer that does not read.
 */
import type { Connection } from '../../runtime/runtime.ts';
import type { FramePool } from './frame-pool.ts';
import type { NetworkMetrics } from './network-metrics.ts';

/** Above this, a peer counts as a slow reader until the kernel has taken everything. Not below 64 KiB: see onDrain. */
const MAX_UNREAD_BYTES = 512 * 1024;
/** Responses of one turn are joined up to this size. */
const JOIN_BYTES = 16 * 1024;

/** State shared by all connections of a server. */
export interface ResponseWriterShared {
  readonly pool: FramePool;
  readonly metrics: NetworkMetrics;
  /** Bytes of large responses that sockets have not taken yet. */
  responseBytes: number;
}

export class ResponseWriter {
  readonly #connection: Connection;
  readonly #shared: ResponseWriterShared;
  #ready: Buffer[] = [];
  #readyBytes = 0;

  constructor(connection: Connection, shared: ResponseWriterShared) {
    this.#connection = connection;
    this.#shared = shared;
  }

  /** Returns true if enough is queued that it should be flushed now. */
  add(response: Buffer): boolean {
    this.#shared.metrics.responses++;
    this.#ready.push(response);
    this.#readyBytes += response.length;
    return this.#readyBytes > MAX_UNREAD_BYTES / 4;
  }

  /** Writes all queued responses. Returns true if the peer reads too slowly. */
  flush(): boolean {
    const ready = this.#ready;
    if (ready.length === 0) return false;
    this.#ready = [];
    this.#readyBytes = 0;
    for (let at = 0; at < ready.length; ) {
      const first = ready[at] as Buffer;
      let bytes = first.length;
      let end = at + 1;
      while (end < ready.length && bytes + (ready[end] as Buffer).length <= JOIN_BYTES) {
        bytes += (ready[end] as Buffer).length;
        end++;
      }
      this.#write(end === at + 1 ? first : Buffer.concat(ready.slice(at, end), bytes));
      at = end;
    }
    return this.#connection.bufferedBytes > MAX_UNREAD_BYTES;
  }

  #write(frame: Buffer): void {
    const shared = this.#shared;
    shared.metrics.bytesOut += frame.length;
    if (frame.length <= JOIN_BYTES) {
      this.#connection.write(frame);
      return;
    }
    shared.responseBytes += frame.length;
    this.#connection.write(frame, () => {
      shared.responseBytes -= frame.length;
      shared.pool.give(frame);
    });
  }
}
