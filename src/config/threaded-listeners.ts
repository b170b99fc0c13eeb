/** Decides which listeners may use network threads. */
import type { BrokerConfig } from './broker-config.ts';
import { NETWORK_THREADS } from './keys/kts-keys.ts';
import type { Endpoint } from './listeners.ts';

export const usesTls = ({ securityProtocol }: Endpoint): boolean => securityProtocol.endsWith('SSL');

/** Returns the listeners that use network threads if the machine has the cores for them. A quorum's traffic is too light. */
export function threadedListeners(config: BrokerConfig): string[] {
  const mode = config[NETWORK_THREADS];
  const pays = (endpoint: Endpoint) => usesTls(endpoint) && !config.controllerListenerNames.includes(endpoint.listener);
  return config.listeners
    .filter((endpoint) => (mode === 'auto' ? pays(endpoint) : mode === 'always'))
    .map(({ listener }) => listener);
}
