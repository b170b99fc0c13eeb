/** The event loop's side of a connection whose socket belongs to a network thread. */
import { microtask } from '../../../base/microtask.ts';
import type { Connection, FileSending } from '../../runtime.ts';
import type { Ends } from '../node-connection.ts';
import { ownCopy } from './byte-ring.ts';
import type { Mailbox } from './mailbox.ts';
import { type Command, type ConnectionReport, errorOf, type Report } from './messages.ts';
import { PacedOutput } from './paced-output.ts';
import { ThreadInput } from './thread-input.ts';
import { ThreadOutput } from './thread-output.ts';

/** Lower than on the event loop's own sockets, because a range also saves the copies to and from the ring. */
const MIN_FILE_RANGE_BYTES = 32 * 1024;

export interface ConnectionThread {
  readonly mailbox: Mailbox<Command, Report>;
  readonly sendfileObstacle: string | null;
}

export class ThreadConnection implements Connection {
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localAddress: string;
  readonly localPort: number;
  readonly isEncrypted: boolean;
  readonly fileSending: FileSending;
  peerCertificate?: Uint8Array;
  /** Settles with the TLS handshake. Null for a plaintext connection. */
  readonly handshake: PromiseWithResolvers<Connection> | null;
  /** When `destroy` was called, by `performance.now`. */
  destroyedMs: number | null = null;
  readonly #id: number;
  readonly #mailbox: Mailbox<Command, Report>;
  readonly #input: ThreadInput;
  readonly #output: ThreadOutput;
  readonly #paced: PacedOutput;
  /** Null once they have been called. */
  #closeListeners: ((error?: Error) => void)[] | null = [];
  #drained: (() => void) | null = null;
  #failure: Error | undefined;
  #isEnded = false;

  constructor(id: number, thread: ConnectionThread, ends: Ends, isEncrypted: boolean) {
    const { mailbox } = thread;
    this.#id = id;
    this.#mailbox = mailbox;
    this.remoteAddress = ends.remoteAddress;
    this.remotePort = ends.remotePort;
    this.localAddress = ends.localAddress;
    this.localPort = ends.localPort;
    this.isEncrypted = isEncrypted;
    this.handshake = isEncrypted ? Promise.withResolvers() : null;
    this.#input = new ThreadInput((bytes) => mailbox.post(['consumed', id, bytes]));
    this.#output = new ThreadOutput({ id, mailbox, drained: () => this.#drained?.(), destroy: () => this.destroy() });
    this.#paced = new PacedOutput(this.#output);
    this.fileSending = {
      minBytes: MIN_FILE_RANGE_BYTES,
      isZeroCopy: !isEncrypted,
      isInThread: true,
      obstacle: () => (isEncrypted ? null : thread.sendfileObstacle),
      write: (parts, written) => this.#paced.writeParts(parts, written),
    };
  }

  get bufferedBytes(): number {
    return this.#paced.bufferedBytes;
  }

  /** The bytes are already in memory, so copying them to the target would only add a copy. */
  readonly onRead = (_target: () => Uint8Array, took: (bytes: Uint8Array) => void): void => {
    this.#input.readWith(took);
  };

  onData(receive: (bytes: Buffer) => void): void {
    this.#input.readWith((bytes) => receive(ownCopy(bytes)));
  }

  onClose(closed: (error?: Error) => void): void {
    if (this.#closeListeners === null) microtask(() => closed(this.#failure));
    else this.#closeListeners.push(closed);
  }

  onDrain(drained: () => void): void {
    this.#drained = drained;
  }

  write(bytes: Uint8Array, written?: () => void): void {
    this.#paced.write(bytes, written);
  }

  pause(): void {
    this.#input.pause();
  }

  resume(): void {
    this.#input.resume();
  }

  /** Does not wait for the thread, which may be reading from a disk that hangs. */
  destroy(): void {
    if (this.destroyedMs !== null) return;
    this.destroyedMs = performance.now();
    this.#stopInput();
    this.#output.stop();
    this.#mailbox.post(['destroy', this.#id]);
    this.#closeAfterInput();
  }

  end(): void {
    if (this.#isEnded) return;
    this.#stopInput();
    this.#paced.inTurn(() => {
      this.#output.stop();
      this.#mailbox.post(['end', this.#id]);
    });
  }

  /** Handles a report of the thread. */
  receive(report: ConnectionReport): void {
    switch (report[0]) {
      case 'data':
        this.#input.receive(this.#mailbox.incoming.view(report[2]));
        break;
      case 'written':
        this.#output.written(report[2], errorOf(report[3]));
        break;
      case 'clear':
        void this.#output.clear(report[2], report[3], report[4]);
        break;
      case 'secured':
        if (report[2] !== undefined) this.peerCertificate = Buffer.from(report[2]);
        if (!this.#isEnded) this.handshake?.resolve(this);
        break;
      case 'rejected':
        this.handshake?.reject(errorOf(report[2]));
        break;
      case 'peer-end':
        this.#input.whenEmpty(() => this.end());
        break;
      case 'closed':
        this.#failure = errorOf(report[2]);
        this.#paced.close();
        this.#closeAfterInput();
        break;
    }
  }

  /** Called when the thread has exited, which has closed its sockets. */
  abandon(error: Error): void {
    this.#failure = error;
    this.#stopInput();
    this.#paced.close();
    this.#closeAfterInput();
  }

  #stopInput(): void {
    this.#isEnded = true;
    this.#input.discard();
  }

  #closeAfterInput(): void {
    this.#input.whenEmpty(() => {
      this.handshake?.reject(this.#failure ?? closedInHandshake());
      const listeners = this.#closeListeners ?? [];
      this.#closeListeners = null;
      for (const closed of listeners) closed(this.#failure);
    });
  }
}

export function closedInHandshake(): Error {
  return Object.assign(new Error('the connection closed during the TLS handshake'), { code: 'ECONNRESET' });
}
