/**
 * A minimal client without retries or cluster metadata, so that only the broker is measured. A request frame is encoded
 * once and sent many times, because the broker echoes any correlation id.
 */
import net from 'node:net';
import tls from 'node:tls';
import { decodeResponseFrame, encodeRequestFrame } from '../../src/protocol/frames.ts';
import type { Message } from '../../src/protocol/schema.ts';

const HEADER = { correlationId: 1, clientId: 'bench' };

/**
 * Skips certificate verification and offers the key exchange that Java clients use. OpenSSL's default costs several
 * times as much.
 */
const LIGHT = tls.createSecureContext({ ca: [], ecdhCurve: 'X25519' });

export interface Api<In, Out> {
  readonly request: Message<unknown, In>;
  readonly response: Message<Out, unknown>;
  readonly version: number;
}

/**
 * All connections read into this buffer. Otherwise the chunks of a long response would cost the client more than the
 * broker.
 */
const SCRATCH = Buffer.allocUnsafe(64 * 1024);

/** Hundreds of connections may each receive 50 MB, and a process that has reserved more than the memory cannot spawn another. */
const MAX_SPARE_BYTES = 1 << 20;

class Reads {
  took: (bytes: Buffer) => void = () => {};
  readonly onread = {
    buffer: SCRATCH,
    callback: (size: number): boolean => {
      this.took(SCRATCH.subarray(0, size));
      return true;
    },
  };
}

export class WireConnection {
  readonly #socket: net.Socket;
  readonly #waiting: ((frame: Buffer) => void)[] = [];
  #waitingAt = 0;
  /** The received part of an incomplete response. The buffer is reused. */
  #begun = Buffer.allocUnsafe(64);
  #size = 0;
  #fail: (error: Error) => void = () => {};
  /** The rejection callbacks of pending calls. Racing each call against `closed` would double its cost. */
  readonly #calls = new Set<(error: Error) => void>();
  readonly closed: Promise<never>;

  private constructor(socket: net.Socket, reads: Reads) {
    this.#socket = socket;
    reads.took = (bytes) => this.#take(bytes);
    this.closed = new Promise((_, reject) => {
      this.#fail = (error) => {
        reject(error);
        for (const fail of this.#calls) fail(error);
        this.#calls.clear();
      };
    });
    this.closed.catch(() => {});
    socket.on('error', (error) => this.#fail(error));
    socket.on('close', () => this.#fail(new Error('the broker closed the connection')));
  }

  static connect(port: number): Promise<WireConnection> {
    return new Promise((resolve, reject) => {
      const reads = new Reads();
      const socket = net.connect({ port, host: '127.0.0.1', noDelay: true, onread: reads.onread });
      socket.once('error', reject);
      socket.once('connect', () => {
        socket.off('error', reject);
        resolve(new WireConnection(socket, reads));
      });
    });
  }

  /** Connects with a full handshake, without session resumption. */
  static connectTls(port: number): Promise<WireConnection> {
    return new Promise((resolve, reject) => {
      const reads = new Reads();
      const options = { port, host: '127.0.0.1', secureContext: LIGHT, rejectUnauthorized: false };
      const socket = tls.connect({ ...options, onread: reads.onread } as tls.ConnectionOptions);
      socket.setNoDelay(true);
      socket.once('error', reject);
      socket.once('secureConnect', () => {
        socket.off('error', reject);
        resolve(new WireConnection(socket, reads));
      });
    });
  }

  /** Sends a frame. The callback gets the response without its size prefix, valid only until it returns. */
  send(frame: Buffer, onResponse: (response: Buffer) => void): void {
    this.#waiting.push(onResponse);
    this.#socket.write(frame);
  }

  call<In, Out>({ request, response, version }: Api<In, Out>, value: NoInfer<In>): Promise<Out> {
    const frame = encodeRequestFrame(request, version, HEADER, value);
    return this.exchange(frame, (bytes) => decodeResponseFrame(response, version, bytes).body);
  }

  /** Sends a frame and returns the result of `read` for its response, which is valid only until `read` returns. */
  exchange<Out>(frame: Buffer, read: (response: Buffer) => Out): Promise<Out> {
    if (this.#socket.destroyed) return this.closed;
    return new Promise<Out>((resolve, reject) => {
      this.#calls.add(reject);
      this.send(frame, (bytes) => {
        this.#calls.delete(reject);
        try {
          resolve(read(bytes));
        } catch (error) {
          reject(error);
        }
      });
    });
  }

  close(): void {
    this.#socket.destroy();
  }

  #take(bytes: Buffer): void {
    let at = 0;
    while (at < bytes.length) {
      if (this.#size === 0) {
        const end = bytes.length - at < 4 ? Infinity : at + 4 + bytes.readInt32BE(at);
        if (end <= bytes.length) {
          this.#onResponse(bytes.subarray(at + 4, end));
          at = end;
          continue;
        }
      }
      at += this.#keep(bytes.subarray(at));
    }
  }

  /**
   * Appends bytes to the incomplete response and delivers it once it is complete. Returns the number of bytes consumed.
   */
  #keep(bytes: Buffer): number {
    const needed = this.#size < 4 ? 4 : 4 + this.#begun.readInt32BE(0);
    if (needed > this.#begun.length) {
      const larger = Buffer.allocUnsafe(needed + Math.min(needed, MAX_SPARE_BYTES));
      this.#begun.copy(larger, 0, 0, this.#size);
      this.#begun = larger;
    }
    const taken = bytes.copy(this.#begun, this.#size, 0, needed - this.#size);
    this.#size += taken;
    if (this.#size < 4 || this.#size < 4 + this.#begun.readInt32BE(0)) return taken;
    const size = this.#size;
    this.#size = 0;
    this.#onResponse(this.#begun.subarray(4, size));
    return taken;
  }

  #onResponse(frame: Buffer): void {
    const onResponse = this.#waiting[this.#waitingAt++];
    if (onResponse === undefined) {
      this.#fail(new Error('a response without a request'));
      return;
    }
    // Compact the queue occasionally instead of shifting it for every response.
    if (this.#waitingAt === 4096) {
      this.#waiting.splice(0, 4096);
      this.#waitingAt = 0;
    }
    onResponse(frame);
  }
}
