/** Node's HTTP and HTTPS servers. Servers are started through src/http, which sets their limits. */
import { createServer, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { TlsOptions } from 'node:tls';
import { createGzip } from 'node:zlib';
import type { ListenerHandle } from '../runtime.ts';
import { KEEP_ALIVE, listenOn } from './socket-options.ts';

export type HttpIncoming = IncomingMessage;
export type HttpOutgoing = ServerResponse;

export interface HttpServerOptions {
  /** An empty host binds all addresses. */
  readonly host: string;
  readonly port: number;
  readonly tls?: TlsOptions | undefined;
  readonly maxConnections: number;
  /** The time that a client has for the TLS handshake, and to send a whole request. Responses may stream for longer. */
  readonly requestTimeoutMs: number;
  /** Closes a silent connection, also during a response. Without it, Node closes one a few seconds after a response. */
  readonly idleTimeoutMs?: number;
}

/** Even the fastest level compresses repetitive text, such as metrics, to a twentieth. */
const GZIP_LEVEL = 1;

/** Rejects with the socket's error, such as EADDRINUSE. */
export async function openHttpServer(options: HttpServerOptions, listener: RequestListener): Promise<ListenerHandle> {
  const { host, port, tls, maxConnections, requestTimeoutMs: requestTimeout, idleTimeoutMs } = options;
  const server = tls
    ? (await import('node:https')).createServer(
        { ...tls, ...KEEP_ALIVE, requestTimeout, handshakeTimeout: requestTimeout },
        listener,
      )
    : createServer({ ...KEEP_ALIVE, requestTimeout }, listener);
  if (idleTimeoutMs !== undefined) {
    server.keepAliveTimeout = idleTimeoutMs;
    server.setTimeout(idleTimeoutMs);
  }
  // `closeAllConnections` would miss the sockets that have not finished the TLS handshake.
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => sockets.add(socket.on('close', () => sockets.delete(socket))));
  server.maxConnections = maxConnections;
  return {
    ...(await listenOn(server, host, port)),
    close: () => {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      for (const socket of sockets) socket.destroy();
      return closed;
    },
  };
}

/** Writes the chunks as fast as the client reads them. A failure closes the connection, so no partial body looks complete. */
export function streamBody(response: HttpOutgoing, chunks: AsyncIterable<string>, isGzipped: boolean): Promise<void> {
  const source = Readable.from(chunks);
  return isGzipped ? pipeline(source, createGzip({ level: GZIP_LEVEL }), response) : pipeline(source, response);
}
