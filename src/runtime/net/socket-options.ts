/** What all servers and clients share, so that they behave as Java's do on a network. */
import type { AddressInfo, Server } from 'node:net';

/** Cloud load balancers and NAT gateways drop a connection after four idle minutes, and kernels first probe after two hours. */
export const KEEP_ALIVE_MS = 60_000;

/** The options of `net.connect` and `net.createServer` that enable keep-alive probes. */
export const KEEP_ALIVE = { keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MS } as const;

export const ANY_IPV4 = '0.0.0.0';

/**
 * Calls `bind`, and resolves with its result. As in Java, `0.0.0.0` stands for every address, including those of IPv6. If
 * the machine has no IPv6, or one of its IPv6 addresses already uses the port, only IPv4 is bound.
 */
export function bindHost<T>(host: string, bind: (host: string) => Promise<T>, everyAddress = '::'): Promise<T> {
  return host === ANY_IPV4 ? bind(everyAddress).catch(() => bind(host)) : bind(host);
}

/** Binds a TCP server with `bindHost`, and returns its address. Rejects with the socket's error, such as EADDRINUSE. */
export async function listenOn(server: Server, host: string, port: number): Promise<{ host: string; port: number }> {
  const listen = (address: string) =>
    new Promise<void>((resolve, reject) => {
      // The handler stays registered, so that a later failure to accept a connection does not end the process.
      server.on('error', reject).listen({ host: address, port }, resolve);
    });
  await bindHost(host, listen);
  const bound = server.address() as AddressInfo;
  return { host: host === ANY_IPV4 ? host : bound.address, port: bound.port };
}

/** Removes the `::ffff:` prefix that a dual-stack socket adds to an IPv4 address. */
export function plainAddress(address: string | undefined): string {
  if (address === undefined) return '';
  return address.startsWith('::ffff:') && address.includes('.') ? address.slice(7) : address;
}
