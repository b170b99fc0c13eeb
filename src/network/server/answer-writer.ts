/**
 * The way out of a connection: answers of one turn are joined while they are small, the buffers of large ones go back to the
 * pool once the system has taken them, and a peer that does not read is noticed.
 */
import type { Connection } from '../../runtime/runtime.ts';
import type { FramePool } from './frame-pool.ts';
import type { NetworkMetrics } from './network-metrics.ts';

/** Above this, a peer counts as a slow reader until the kernel has taken everything. Not below 64 KiB: see onDrain. */
const MAX_UNREAD_BYTES = 512 * 1024;
/** Answers of one turn are joined up to this size. */
const JOIN_BYTES = 16 * 1024;

/** Of all connections of a server together. */
export interface AnswersShared {
  readonly pool: FramePool;
  readonly metrics: NetworkMetrics;
  /** Bytes of large answers that sockets have not taken yet. */
  answerBytes: number;
}

export class AnswerWriter {
  readonly #connection: Connection;
  readonly #shared: AnswersShared;
  #ready: Buffer[] = [];
  #readyBytes = 0;

  constructor(connection: Connection, shared: AnswersShared) {
    this.#connection = connection;
    this.#shared = shared;
  }

  /** True when so much is ready that it should leave now. */
  add(answer: Buffer): boolean {
    this.#shared.metrics.responses++;
    this.#ready.push(answer);
    this.#readyBytes += answer.length;
    return this.#readyBytes > MAX_UNREAD_BYTES / 4;
  }

  /** Writes all that is ready. True when the peer reads too slowly. */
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
    shared.answerBytes += frame.length;
    this.#connection.write(frame, () => {
      shared.answerBytes -= frame.length;
      shared.pool.give(frame);
    });
  }
}
