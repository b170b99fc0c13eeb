/** A connection over a socket of Node, which is plain TCP or TLS. See node-sockets.ts. */

import type { Socket } from 'node:net';
import { microtask } from '../../base/microtask.ts';
import type { Connection } from '../runtime.ts';
import { nodeTimers } from './node-timers.ts';

const LINGER_MS = 250;
/** Of a longer answer over TLS the peer gets the first part while the next one is encrypted. Smaller parts cost more CPU. */
const TLS_PART_BYTES = 512 * 1024;
/** The last part may be longer: what stands before the records of a Fetch must not leave a write to their last bytes. */
const LAST_TLS_PART_BYTES = TLS_PART_BYTES + 64 * 1024;

/** Determines where the received bytes of one socket go, and which callback gets them. */
export class ReadPath {
  /** What has arrived before the socket had an owner. */
  readonly #early: Buffer[] = [];
  target: () => Uint8Array = () => SCRATCH;
  took: (bytes: Uint8Array) => void = (bytes) => this.keep(bytes);

  /** The options for Node, which calls `buffer` before a read and `callback` after it. */
  readonly onread = {
    buffer: (): Uint8Array => this.target(),
    callback: (size: number, buffer: Uint8Array): boolean => {
      this.took(buffer.subarray(0, size));
      return true;
    },
  };

  keep(bytes: Uint8Array): void {
    this.#early.push(Buffer.from(bytes));
  }

  /**
   * From now on bytes go to the owner, and first those that came before it, though not at once: a server's connection asks for bytes
   * before it knows whether its client has to log in.
   */
  give(target: () => Uint8Array, took: (bytes: Uint8Array) => void): void {
    this.target = target;
    this.took = took;
    if (this.#early.length > 0) microtask(() => this.#giveEarly(target, took));
  }

  #giveEarly(target: () => Uint8Array, took: (bytes: Uint8Array) => void): void {
    for (const piece of this.#early.splice(0)) {
      for (let at = 0; at < piece.length; ) {
        const into = target();
        const size = Math.min(into.length, piece.length - at);
        into.set(piece.subarray(at, at + size));
        took(into.subarray(0, size));
        at += size;
      }
    }
  }
}

/** Small reads of all sockets share this buffer. It is used up before the next read. */
const SCRATCH = new Uint8Array(64 * 1024);

type Ends = Pick<Connection, 'remoteAddress' | 'remotePort' | 'localAddress' | 'localPort'>;

export function endsOf(socket: Socket): Ends {
  return {
    remoteAddress: plainAddress(socket.remoteAddress),
    remotePort: socket.remotePort ?? 0,
    localAddress: plainAddress(socket.localAddress),
    localPort: socket.localPort ?? 0,
  };
}

export class NodeConnection implements Connection {
  readonly #socket: Socket;
  readonly onRead?: Connection['onRead'];
  readonly peerCertificate?: Uint8Array;
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localAddress: string;
  readonly localPort: number;
  #failure: Error | undefined;
  #ended = false;

  /**
   * An accepted connection keeps the `ends` that it had when it came: after a reset the system tells no address any more,
   * while requests that came before the reset are still read.
   */
  constructor(socket: Socket, readPath?: ReadPath, peerCertificate?: Uint8Array, ends: Ends = endsOf(socket)) {
    this.#socket = socket;
    if (peerCertificate !== undefined) this.peerCertificate = peerCertificate;
    if (readPath !== undefined) {
      this.onRead = (target, took) => {
        readPath.give(target, (bytes) => {
          if (!this.#ended) took(bytes);
        });
      };
    }
    this.remoteAddress = ends.remoteAddress;
    this.remotePort = ends.remotePort;
    this.localAddress = ends.localAddress;
    this.localPort = ends.localPort;
    socket.on('error', (error) => {
      this.#failure = error;
    });
  }

  get isEncrypted(): boolean {
    return 'encrypted' in this.#socket;
  }

  get bufferedBytes(): number {
    return this.#socket.writableLength;
  }

  onData(receive: (bytes: Buffer) => void): void {
    if (this.onRead !== undefined) {
      this.onRead(
        () => SCRATCH,
        (bytes) => receive(Buffer.from(bytes)),
      );
      return;
    }
    this.#socket.on('data', (bytes: Buffer) => {
      if (!this.#ended) receive(bytes);
    });
  }

  onClose(closed: (error?: Error) => void): void {
    if (this.#socket.closed) microtask(() => closed(this.#failure));
    else this.#socket.on('close', () => closed(this.#failure));
  }

  onDrain(drained: () => void): void {
    this.#socket.on('drain', drained);
  }

  write(bytes: Uint8Array, written?: () => void): void {
    if (this.#ended || this.#socket.destroyed) {
      if (written !== undefined) microtask(written);
      return;
    }
    if (bytes.length > LAST_TLS_PART_BYTES && this.isEncrypted) this.#writeInParts(bytes, written);
    else this.#socket.write(bytes, written);
  }

  #writeInParts(bytes: Uint8Array, written?: () => void): void {
    // Node would join all parts that wait, and encrypt them at once.
    Object.assign(this.#socket, { _writev: null });
    let at = 0;
    for (; at + LAST_TLS_PART_BYTES < bytes.length; at += TLS_PART_BYTES) {
      this.#socket.write(bytes.subarray(at, at + TLS_PART_BYTES));
    }
    this.#socket.write(bytes.subarray(at), written);
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  destroy(): void {
    this.#ended = true;
    this.#socket.destroy();
  }

  end(): void {
    if (this.#ended) return;
    this.#ended = true;
    // Closing over unread input resets the connection, and a reset may cost the peer answers that it has not read yet:
    // its input is dropped until it closes its side too, though not for long.
    this.#socket.resume();
    this.#socket.end(() => {
      nodeTimers.after(LINGER_MS, () => this.#socket.destroy(), { unref: true });
    });
  }
}

/** An IPv4 address as a dual-stack socket reports it, without the `::ffff:` in front. */
function plainAddress(address: string | undefined): string {
  if (address === undefined) return '';
  return address.startsWith('::ffff:') && address.includes('.') ? address.slice(7) : address;
}
