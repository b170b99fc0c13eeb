/** Chooses the listener that a client on the same machine should use. */
import { isLoopbackHost } from '../base/ip-address.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { Listener } from '../network/server/request-server.ts';

/**
 * Returns the listener for clients on this machine, or undefined if the node has no broker. Controller listeners are
 * excluded. Listeners advertised as this machine come first, because other names may not resolve here; then the one
 * named PLAINTEXT; the inter-broker listener comes last.
 */
export function clientListener(config: BrokerConfig, bound: readonly Listener[]): Listener | undefined {
  const rank = ({ name }: Listener): number => {
    const host = config.advertisedListeners.find(({ listener }) => listener === name)?.host ?? '';
    const isLocal = isLoopbackHost(host) ? 4 : 0;
    return isLocal + (name === 'PLAINTEXT' ? 2 : 0) + (name === config.interBrokerListenerName ? 0 : 1);
  };
  const ofClients = bound.filter(({ name }) => !config.controllerListenerNames.includes(name));
  return ofClients.toSorted((a, b) => rank(b) - rank(a))[0];
}
