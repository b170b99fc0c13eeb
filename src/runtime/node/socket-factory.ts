/** Opens connections with a program's own function, for proxies and for TLS options that the runtime does not know. */
import type { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { netModule } from '../modules/builtin-modules.ts';
import { KEEP_ALIVE_MS } from '../net/socket-options.ts';
import type { Connection, Sockets } from '../runtime.ts';
import { NodeConnection } from './node-connection.ts';
import { nodeSockets, withTimeout } from './node-sockets.ts';

/** Returns a socket, and calls `onConnect` once the socket is ready for requests. */
export type SocketFactory = (target: { host: string; port: number; onConnect: () => void }) => Socket;

export function socketsFrom(open: SocketFactory): Sockets {
  return {
    listen: nodeSockets.listen,
    async connect({ host, port, timeoutMs }): Promise<Connection> {
      const ready = Promise.withResolvers<void>();
      const socket = open({ host, port, onConnect: () => ready.resolve() });
      socket.on('error', ready.reject);
      const connected = ready.promise.then(() => {
        socket.setNoDelay?.(true);
        return new NodeConnection(socket);
      });
      return withTimeout(socket, connected, timeoutMs);
    },
  };
}

/** Passes all options to `tls.connect`. */
export function tlsSocketFactory(options: ConnectionOptions): SocketFactory {
  return ({ host, port, onConnect }) => {
    // Server name indication does not allow IP addresses.
    const name = netModule().isIP(host) === 0 ? { servername: host } : {};
    const socket = process.getBuiltinModule('node:tls').connect({ host, port, ...name, ...options }, onConnect);
    return socket.setKeepAlive(true, KEEP_ALIVE_MS);
  };
}
