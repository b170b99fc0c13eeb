/** Binds a server to an address. */
import type * as NodeNet from 'node:net';
import { netModule } from './builtin-modules.ts';

export interface ListenAddress {
  /** An empty host means all interfaces. */
  readonly host: string;
  readonly port: number;
  readonly backlog?: number;
}

/** Node's default accept backlog. */
const DEFAULT_BACKLOG = 511;

/** Throws or emits `error` if the address cannot be bound. */
export function startListening(server: NodeNet.Server, address: ListenAddress, listening: () => void): void {
  const { host, port, backlog = DEFAULT_BACKLOG } = address;
  const { isIPv4 } = netModule();
  // BoundSocket exists in Node 26.4 and later.
  const { BoundSocket } = netModule() as { readonly BoundSocket?: typeof NodeNet.BoundSocket };
  if (host === '') server.listen({ port, backlog }, listening);
  // Given the address directly, Node tests whether it is IPv6 with a regular expression that takes 6 ms to compile.
  else if (isIPv4(host) && BoundSocket !== undefined)
    server.listen(new BoundSocket({ host, port }), backlog, listening);
  else server.listen({ host, port, backlog }, listening);
}
