/** Connects to a broker in this process in the way that other brokers do, and so with their permissions. */
import { addressText } from '../../base/address-text.ts';
import { assert } from '../../base/assert.ts';
import { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { ClientSettings } from '../../client/settings.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import type { Properties } from '../../config/config-values.ts';
import type { Listener } from '../../network/server/request-server.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { localNodeSecurity } from './node-credentials.ts';

export interface StartedNode {
  readonly config: BrokerConfig;
  readonly listeners: readonly Listener[];
  readonly systemProperties: Properties;
}

export function connectAsNode(
  { config, listeners, systemProperties }: StartedNode,
  runtime: Runtime,
  settings: Partial<ClientSettings>,
): ClusterClient {
  const bound = listeners.find(({ name }) => name === config.interBrokerListenerName);
  assert(bound !== undefined, 'a broker has an inter-broker listener');
  const address = addressText({ ...bound, host: /^(?:|0\.0\.0\.0|::)$/.test(bound.host) ? 'localhost' : bound.host });
  const target = { address, listener: bound.name, properties: config.values.given, systemProperties };
  const security = () => localNodeSecurity(target, runtime);
  return new ClusterClient({
    runtime,
    settings: { bootstrapServers: address, metricsPush: false, security, ...settings },
  });
}
