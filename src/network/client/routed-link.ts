/** Connects to nodes through a route, such as an ssh server. This file is loaded only by a client that has one. */
import { routedSockets, routeOf } from '../../runtime/net/routes/open-route.ts';
import { RouteError } from '../../runtime/net/routes/route.ts';
import type { Sockets } from '../../runtime/runtime.ts';
import type { Address } from '../address.ts';
import { LinkError } from './link.ts';

/**
 * Runs `connect` with the route's sockets. If the route is the cause of a failure, its error replaces the symptom, because a
 * hop that closes the connection would otherwise look like a node that does not use TLS.
 */
export async function throughRoute<Opened>(
  via: string,
  address: Address,
  connect: (sockets: Sockets) => Promise<Opened>,
): Promise<Opened> {
  const route = routeOf(via);
  try {
    return await connect(routedSockets(via));
  } catch (error) {
    if (error instanceof LinkError && error.isRefused) throw error;
    const cause = error instanceof RouteError ? error : await route.explain?.(address);
    if (cause === undefined) throw error;
    throw cause.isFinal ? cause : new LinkError(cause.message, { address, hint: cause.hint });
  }
}
