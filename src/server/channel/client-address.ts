/** Chooses the listener of a node that a client on the same machine should use. */
import type { BrokerConfig } from '../../config/broker-config.ts';
import type { Listener } from '../../network/server/request-server.ts';

const THIS_MACHINE = /^(?:localhost|127\.\d+\.\d+\.\d+|::1)$/;

/**
 * The listener for clients on this machine; undefined where the node has no broker. Controller listeners are excluded,
 * since no client can use them. Listeners that are advertised as this machine come first, because another name may not
 * resolve here; then the one with the usual name; last the inter-broker listener.
 */
export function clientListener(config: BrokerConfig, bound: readonly Listener[]): Listener | undefined {
  const rank = ({ name }: Listener): number => {
    const host = config.advertisedListeners.find(({ listener }) => listener === name)?.host ?? '';
    const isLocal = THIS_MACHINE.test(host) ? 4 : 0;
    return isLocal + (name === 'PLAINTEXT' ? 2 : 0) + (name === config.interBrokerListenerName ? 0 : 1);
  };
  const ofClients = bound.filter(({ name }) => !config.controllerListenerNames.includes(name));
  return ofClients.toSorted((a, b) => rank(b) - rank(a))[0];
}
