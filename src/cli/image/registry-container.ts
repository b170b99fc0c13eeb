/** Recognises a container that was configured for Confluent's schema registry image, and so runs the registry and no node. */
import { registryProperties } from '../../config/sources/registry-environment.ts';
import { configuresNode } from './dashboard-container.ts';

/** Every registry container names its brokers, and a registry beside a node does not need to. */
export function isRegistryContainer(env: NodeJS.ProcessEnv): boolean {
  if (!env['KTS_CONTAINER'] || configuresNode(env)) return false;
  return Boolean(
    env['SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS'] || env['SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL'],
  );
}

export function registryAddress(env: NodeJS.ProcessEnv): { readonly host: string; readonly port: number } {
  const properties = registryProperties(env);
  return listenerTarget(properties.get('listeners') ?? '', Number(properties.get('port') ?? 8081));
}

/** Returns the address of a service's first listener as it was configured, without validating it. */
export function listenerTarget(
  listeners: string,
  defaultPort: number,
): { readonly host: string; readonly port: number } {
  const [, host = '', port] = /:\/\/\[?([^,]*?)\]?:(\d+)\/?\s*(?:,|$)/.exec(listeners) ?? [];
  return {
    host: ['', '0.0.0.0', '::'].includes(host) ? '127.0.0.1' : host,
    port: Number(port ?? defaultPort),
  };
}
