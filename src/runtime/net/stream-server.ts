/**
 * TCP and UDP servers for simple protocols. Unlike a `Connection` of the runtime, a stream can still be written to after
 * the peer has closed its side, as `nc` does at the end of its input.
 */
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer, isIPv6, type Socket } from 'node:net';
import { nodeTimers } from '../node/node-timers.ts';
import type { ListenerHandle } from '../runtime.ts';
import { bindHost, KEEP_ALIVE, listenOn, plainAddress } from './socket-options.ts';

/** How long the peer has to read the last response and close its side. */
const LINGER_MS = 2_000;

export interface ByteStream {
  readonly remoteAddress: string;
  /** The peer is not read from while the consumer is busy. Throws if the connection is reset. */
  readonly chunks: AsyncIterable<Buffer>;
  /** Resolves when the kernel has accepted the data, or the connection has closed. */
  write(data: Uint8Array | string): Promise<void>;
}

/** The connection is closed when `serve` resolves; it must not reject. Rejects with the socket's error. */
export async function serveStreams(
  { host, port, maxConnections }: { readonly host: string; readonly port: number; readonly maxConnections: number },
  serve: (stream: ByteStream) => Promise<void>,
): Promise<ListenerHandle> {
  const sockets = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true, noDelay: true, ...KEEP_ALIVE }, async (socket) => {
    sockets.add(socket);
    // Errors reach `serve` through `chunks`.
    socket.on('error', () => undefined).on('close', () => sockets.delete(socket));
    const chunks = socket.iterator({ destroyOnReturn: false });
    await serve({
      remoteAddress: plainAddress(socket.remoteAddress),
      chunks,
      write: (data) => new Promise((resolve) => socket.write(data, () => resolve())),
    });
    await chunks.return?.();
    // Closing with unread input would reset the connection, and the peer could lose the last response.
    socket.resume().end();
    nodeTimers.after(LINGER_MS, () => socket.destroy(), { unref: true });
  });
  server.maxConnections = maxConnections;
  // Like Java, prefer the IPv4 address of a name such as localhost.
  const { address } = await lookup(host, { order: 'ipv4first' });
  return {
    ...(await listenOn(server, address, port)),
    close: () => {
      for (const socket of sockets) socket.destroy();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}

/** Rejects with the socket's error, such as EADDRINUSE. */
export async function serveDatagrams(
  { host, port }: { readonly host: string; readonly port: number },
  receive: (datagram: Buffer, remoteAddress: string) => void,
): Promise<ListenerHandle> {
  const { address } = await lookup(host, { order: 'ipv4first' });
  const socket = await bindHost(address, async (local) => {
    const opened = createSocket(isIPv6(local) ? 'udp6' : 'udp4');
    opened.on('message', (datagram, peer) => receive(datagram, plainAddress(peer.address)));
    await once(opened.bind({ address: local, port }), 'listening').catch((error) => {
      opened.close();
      throw error;
    });
    return opened;
  });
  socket.on('error', () => undefined);
  return { host: address, port: socket.address().port, close: () => new Promise((resolve) => socket.close(resolve)) };
}
