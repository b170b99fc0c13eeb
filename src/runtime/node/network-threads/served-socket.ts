/**
 * One connection in its network thread. It passes received bytes to the event loop, and writes what the event loop sends.
 *
 * Invariants: the socket is read only a bounded amount ahead of its owner. A range of a file is used only with a current
 * clearance, and never after its write or the connection's end has been reported.
 */
import { readSync } from 'node:fs';
import type { FramePool } from '../../../base/frame-pool.ts';
import type { FileRange } from '../../runtime.ts';
import type { NodeConnection } from '../node-connection.ts';
import { ownCopy, type Payload } from './byte-ring.ts';
import { FrameEnds } from './frame-ends.ts';
import type { InputSender } from './input-sender.ts';
import type { Mailbox } from './mailbox.ts';
import {
  type Clearance,
  type Command,
  failureOf,
  MIN_READ_AHEAD_BYTES,
  type Report,
  type SharedRange,
} from './messages.ts';

/** A busy connection may read this far ahead, with bytes that it borrows from its thread's allowance. */
export const MAX_READ_AHEAD_BYTES = 1024 * 1024;
export const THREAD_ALLOWANCE_BYTES = 8 * 1024 * 1024;
/** The pages of a range may be evicted while its peer reads slowly, so a clearance expires. */
const CLEARANCE_MS = 1000;

const SCRATCH = new Uint8Array(64 * 1024);

/** What the sockets of a thread share. */
export interface SocketHost {
  readonly mailbox: Mailbox<Report, Command>;
  readonly input: InputSender;
  /** The buffers for responses, which must leave the ring at once. */
  readonly pool: FramePool;
  readonly truncations: Int32Array;
  /** How much of the allowance is in use. */
  borrowedBytes: number;
  /** As last reported to the event loop. */
  sendfileObstacle: string | null | undefined;
  closed(id: number): void;
}

export class ServedSocket {
  readonly #id: number;
  readonly #connection: NodeConnection;
  readonly #host: SocketHost;
  readonly #frameEnds = new FrameEnds();
  /** The bytes that the owner has not reported as consumed. */
  #aheadBytes = 0;
  #isPaused = false;
  /** Ranges are sent one after another, so at most one is waiting for a clearance. */
  #cleared: ((clearance: Clearance) => void) | null = null;

  constructor(id: number, connection: NodeConnection, host: SocketHost) {
    this.#id = id;
    this.#connection = connection;
    this.#host = host;
    this.#reportSendfile();
    const take = (bytes: Uint8Array): void => this.#take(bytes);
    if (connection.onRead === undefined) connection.onData(take);
    else connection.onRead(() => SCRATCH, take);
    connection.onPeerEnd(() => host.mailbox.post(['peer-end', id]));
    connection.onClose((error) => {
      this.#addAhead(-this.#aheadBytes);
      host.closed(id);
      host.mailbox.post(['closed', id, failureOf(error)]);
    });
  }

  obey(command: Command): void {
    const connection = this.#connection;
    switch (command[0]) {
      case 'write':
        this.#write(command[2], command[3]);
        break;
      case 'send':
        this.#send(command[2], command[3]);
        break;
      case 'cleared':
        this.#cleared?.(command[2]);
        break;
      case 'consumed':
        this.#addAhead(-command[2]);
        this.#regulate();
        break;
      case 'end':
        connection.end();
        break;
      case 'destroy':
        connection.destroy();
        break;
    }
  }

  #take(bytes: Uint8Array): void {
    const endsFrame = this.#frameEnds.advance(bytes);
    this.#addAhead(bytes.length);
    this.#regulate();
    // A paused socket is read again only after the event loop has consumed its bytes.
    this.#host.input.send(this.#id, bytes, endsFrame || this.#isPaused);
  }

  #addAhead(bytes: number): void {
    const borrowed = (): number => Math.max(0, this.#aheadBytes - MIN_READ_AHEAD_BYTES);
    this.#host.borrowedBytes -= borrowed();
    this.#aheadBytes += bytes;
    this.#host.borrowedBytes += borrowed();
  }

  #regulate(): void {
    const limit = this.#host.borrowedBytes < THREAD_ALLOWANCE_BYTES ? MAX_READ_AHEAD_BYTES : MIN_READ_AHEAD_BYTES;
    const mustPause = this.#aheadBytes >= limit;
    if (mustPause === this.#isPaused) return;
    this.#isPaused = mustPause;
    if (mustPause) this.#connection.pause();
    else this.#connection.resume();
  }

  #bytesOf(payload: Payload): Buffer {
    const view = this.#host.mailbox.incoming.view(payload);
    if (typeof payload !== 'number') return view;
    const copy = this.#host.pool.take(view.length);
    view.copy(copy);
    return copy;
  }

  /** An error of the socket is reported when it closes. */
  #write(write: number | null, payload: Payload): void {
    const { mailbox, pool } = this.#host;
    if (write === null) {
      this.#connection.write(ownCopy(mailbox.incoming.view(payload)));
      return;
    }
    const bytes = this.#bytesOf(payload);
    this.#connection.write(bytes, () => {
      pool.give(bytes);
      mailbox.post(['written', this.#id, write, null]);
    });
  }

  #send(write: number, parts: readonly (Payload | SharedRange)[]): void {
    const own = parts.map((part, index) =>
      typeof part === 'number' || part instanceof Uint8Array ? this.#bytesOf(part) : this.#rangeOf(part, write, index),
    );
    this.#connection.writeParts(own, (error) => {
      for (const part of own) if (part instanceof Buffer) this.#host.pool.give(part);
      this.#reportSendfile();
      this.#host.mailbox.post(['written', this.#id, write, failureOf(error)]);
    });
  }

  /** The event loop checks the range and loads its pages when it is asked for a clearance, and releases it. */
  #rangeOf(range: SharedRange, write: number, part: number): FileRange {
    const { path, descriptor, position, size, mustCopy } = range;
    let [clearedTo, truncations] = range.clearance;
    let clearedMs = performance.now();
    const load = (from: number, length: number): Promise<void> | null => {
      const isCurrent = Atomics.load(this.#host.truncations, 0) === truncations;
      if (isCurrent && from + length <= clearedTo && performance.now() - clearedMs < CLEARANCE_MS) return null;
      this.#host.mailbox.post(['clear', this.#id, write, part, from]);
      return new Promise((resolve) => {
        this.#cleared = (clearance) => {
          [clearedTo, truncations] = clearance;
          clearedMs = performance.now();
          resolve();
        };
      });
    };
    const handle: FileRange['handle'] = { path, descriptor, readSync: (...rest) => readSync(descriptor, ...rest) };
    return { handle, position, size, mustCopy, load, check: () => {}, release: () => {} };
  }

  /** Each thread has its own self-test, and its own experience with the file systems. */
  #reportSendfile(): void {
    if (this.#connection.isEncrypted) return;
    const obstacle = this.#connection.fileSending.obstacle();
    if (obstacle === this.#host.sendfileObstacle) return;
    this.#host.sendfileObstacle = obstacle;
    this.#host.mailbox.post(['sendfile', obstacle]);
  }
}
