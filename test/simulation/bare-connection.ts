/** A simulated client's connection without any of a library's limits, retries or timeouts. */
import type { Api } from '../../src/network/api.ts';
import { FrameReader } from '../../src/network/frame-reader.ts';
import { decodeResponseFrame, encodeRequestFrame } from '../../src/protocol/frames.ts';
import type { Connection, Runtime } from '../../src/runtime/runtime.ts';

export type VersionedApi<In, Out> = Pick<Api<In, Out>, 'request' | 'response'> & { readonly version: number };

export class BareConnection {
  readonly socket: Connection;
  readonly closed: Promise<void>;
  isClosed = false;
  readonly #clientId: string;
  readonly #waiting: PromiseWithResolvers<Buffer>[] = [];

  private constructor(socket: Connection, clientId: string) {
    const frames = new FrameReader({ maxBytes: 2 ** 30, reserve: () => true, allocate: Buffer.allocUnsafeSlow });
    this.socket = socket;
    this.#clientId = clientId;
    this.closed = new Promise((resolve) =>
      socket.onClose(() => {
        this.isClosed = true;
        for (const { reject } of this.#waiting.splice(0)) reject(this.#closedError());
        resolve();
      }),
    );
    socket.onData((bytes) => {
      frames.push(bytes);
      for (let frame = frames.next(); frame !== null; frame = frames.next()) this.#waiting.shift()?.resolve(frame);
      frames.keep();
    });
  }

  static async open(runtime: Runtime, host: string, clientId: string, timeoutMs = 10_000): Promise<BareConnection> {
    return new BareConnection(await runtime.sockets.connect({ host, port: 9092, timeoutMs }), clientId);
  }

  frame<In>({ request, version }: VersionedApi<In, unknown>, body: NoInfer<In>): Buffer {
    return encodeRequestFrame(request, version, { correlationId: 1, clientId: this.#clientId }, body);
  }

  /** Rejects if the connection closes first. */
  async call<In, Out>(api: VersionedApi<In, Out>, body: NoInfer<In>): Promise<Out> {
    if (this.isClosed) throw this.#closedError();
    const response = Promise.withResolvers<Buffer>();
    this.#waiting.push(response);
    this.socket.write(this.frame(api, body));
    return decodeResponseFrame(api.response, api.version, await response.promise).body;
  }

  /** Waits for the response to a request whose last bytes have just been written to the socket. */
  async responded(): Promise<void> {
    if (this.isClosed) throw this.#closedError();
    const response = Promise.withResolvers<Buffer>();
    this.#waiting.push(response);
    await response.promise;
  }

  #closedError(): Error {
    return new Error(`a connection of ${this.#clientId} was closed`);
  }
}
