/** An HTTP or HTTPS server for applications that handle requests themselves, such as the dashboard. */
import { createServer, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import type { TlsOptions } from 'node:tls';
import type { ListenerHandle } from '../runtime.ts';

export type HttpIncoming = IncomingMessage;
export type HttpOutgoing = ServerResponse;

const MAX_CONNECTIONS = 512;
/** The time that a client has to send a whole request. Responses may stream for longer. */
const REQUEST_TIMEOUT_MS = 30_000;

/** Rejects with the socket's error, such as EADDRINUSE. */
export async function serveHttp(
  address: {
    readonly host: string;
    readonly port: number;
    readonly tls?: TlsOptions | undefined;
    readonly maxConnections?: number;
  },
  listener: RequestListener,
): Promise<ListenerHandle> {
  const options = { requestTimeout: REQUEST_TIMEOUT_MS };
  const server = address.tls
    ? (await import('node:https')).createServer(
        { ...options, ...address.tls, handshakeTimeout: REQUEST_TIMEOUT_MS },
        listener,
      )
    : createServer(options, listener);
  // `closeAllConnections` would miss the sockets that have not finished the TLS handshake.
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => sockets.add(socket.on('close', () => sockets.delete(socket))));
  server.maxConnections = address.maxConnections ?? MAX_CONNECTIONS;
  await new Promise<void>((resolve, reject) => {
    // The handler stays registered, so that a later failure to accept a connection does not end the process.
    server.on('error', reject);
    server.listen({ host: address.host, port: address.port }, resolve);
  });
  const bound = server.address() as AddressInfo;
  return {
    host: bound.address,
    port: bound.port,
    close: () => {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      for (const socket of sockets) socket.destroy();
      return closed;
    },
  };
}
