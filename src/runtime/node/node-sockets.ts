/**
 * Real TCP. Every socket has TCP_NODELAY and SO_KEEPALIVE set, as Kafka's do: without the first a small answer waits
 * for the peer's delayed acknowledgement (6 times the latency measured).
 * Sockets read into memory of their owner (`onRead`); `onData` copies out of a shared buffer, so that what it hands over is
 * the receiver's own. The kernel's window is the only queue in front, which is what makes `pause` push back on the peer.
 */

import type { NetConnectOpts, Socket, SocketConstructorOpts } from 'node:net';
import { netModule } from '../builtin-modules.ts';
import type { Connection, ConnectOptions, ListenerHandle, ServerTls, Sockets } from '../runtime.ts';
import { startListening } from '../start-listening.ts';
import { endsOf, NodeConnection, ReadPath } from './node-connection.ts';
import { nodeTimers } from './node-timers.ts';

/**
 * Node lets a socket read into memory of its owner (`onread`), but only sockets that it makes itself: an accepted one has
 * to be made again over its handle. It saves a buffer per read and half of the garbage collections under load. Should a
 * later Node hide the handle, the plain way is still there.
 */
function withReadPath(accepted: Socket): NodeConnection {
  const inner = accepted as Socket & { _handle?: unknown };
  const handle = inner._handle;
  if (handle === null || handle === undefined) {
    accepted.resume();
    return new NodeConnection(accepted);
  }
  const ends = endsOf(accepted);
  inner._handle = null;
  const path = new ReadPath();
  const { Socket: OwnSocket } = netModule();
  const socket = new OwnSocket({ handle, onread: path.onread } as SocketConstructorOpts);
  return new NodeConnection(socket, path, undefined, ends);
}

/** A connection that can do nothing before the handshake. */
function beforeTls(accepted: Socket, startTls: typeof import('./node-tls.ts').startTls): Connection {
  const plain = new NodeConnection(accepted);
  return Object.assign(plain, { startTls: (tls: ServerTls) => startTls(accepted, plain, tls) });
}

async function listen(
  options: { readonly host: string; readonly port: number; readonly backlog?: number; readonly tls?: boolean },
  accept: (connection: Connection) => void,
): Promise<ListenerHandle> {
  const tls = options.tls ? await import('./node-tls.ts') : null;
  return new Promise((resolve, reject) => {
    const server = netModule().createServer({ noDelay: true, keepAlive: true, pauseOnConnect: true }, (socket) => {
      // The peer has already gone: its socket has no address any more.
      if (socket.remoteAddress === undefined) socket.destroy();
      else accept(tls === null ? withReadPath(socket) : beforeTls(socket, tls.startTls));
    });
    server.once('error', reject);
    startListening(server, options, () => {
      server.off('error', reject);
      // An error such as EMFILE while accepting refuses that connection; the listener stays open.
      server.on('error', () => {});
      const address = server.address();
      if (address === null || typeof address === 'string') throw new TypeError('a TCP listener has an address');
      resolve({
        host: address.address,
        port: address.port,
        close: async () => {
          // Stops accepting at once. Open connections are closed by their owner.
          server.close();
        },
      });
    });
  });
}

/** Node reports a host with several addresses as an AggregateError without a message; its first cause says it. */
function connectFailure(error: Error): Error {
  const causes = (error as { errors?: readonly unknown[] }).errors;
  const first = causes?.[0];
  return error.message === '' && first instanceof Error ? first : error;
}

async function connect(options: ConnectOptions): Promise<Connection> {
  const { host, port, timeoutMs, tls } = options;
  if (tls !== undefined) {
    const { connectTls } = await import('./node-tls.ts');
    const { socket, secured } = connectTls(options, tls);
    return withinTime(socket, secured, timeoutMs);
  }
  const path = new ReadPath();
  const socket = netModule().connect({
    host,
    port,
    noDelay: true,
    keepAlive: true,
    onread: path.onread,
  } as NetConnectOpts);
  const connected = new Promise<Connection>((resolve, reject) => {
    socket.once('error', reject);
    socket.once('connect', () => {
      // The connection registers its error listener first, so that no error is ever unhandled.
      const connection = new NodeConnection(socket, path);
      socket.off('error', reject);
      resolve(connection);
    });
  });
  return withinTime(socket, connected, timeoutMs);
}

/**
 * Rejects with a plain error of Node when the connection fails, or is not there in time. After the process has been busy
 * for longer than that, the event loop runs timers before it learns of connections that have long been made: those are
 * looked at first.
 */
function withinTime(socket: Socket, connected: Promise<Connection>, timeoutMs: number): Promise<Connection> {
  return new Promise((resolve, reject) => {
    let isOver = false;
    const giveUp = () => {
      if (isOver) return;
      const error: NodeJS.ErrnoException = new Error(`no connection within ${timeoutMs} ms`);
      error.code = 'ETIMEDOUT';
      socket.destroy();
      reject(error);
    };
    const timer = nodeTimers.after(timeoutMs, () => nodeTimers.soon(giveUp));
    const over = () => {
      isOver = true;
      timer.cancel();
    };
    connected.finally(over).then(resolve, (error: Error) => reject(connectFailure(error)));
  });
}

export const nodeSockets: Sockets = { listen, connect };
