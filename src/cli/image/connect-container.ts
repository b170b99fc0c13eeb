/** Recognises a container that was configured for a Kafka Connect image, and so runs a worker and no node. */
import { connectProperties, defaultConnectListener } from '../../config/sources/connect-environment.ts';
import { isDebeziumWorker } from '../../config/sources/debezium-environment.ts';
import type { Address } from '../../network/address.ts';
import { configuresNode } from './dashboard-container.ts';
import { listenerTarget } from './registry-container.ts';

/** Every Connect container names its brokers, and a worker beside a node does not need to. */
export function isConnectContainer(env: NodeJS.ProcessEnv): boolean {
  if (!env['KTS_CONTAINER'] || configuresNode(env)) return false;
  return Boolean(env['CONNECT_BOOTSTRAP_SERVERS']) || isDebeziumWorker(env);
}

export function connectAddress(env: NodeJS.ProcessEnv): Address & { readonly isPlaintext: boolean } {
  const properties = connectProperties(env);
  const listeners = properties.get('listeners') || defaultConnectListener((key) => properties.get(key), env);
  return { ...listenerTarget(listeners, 8083), isPlaintext: !/^\s*https:/i.test(listeners) };
}
