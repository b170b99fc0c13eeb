/** The worker thread that runs the dashboard beside a node. See dashboard-thread.ts. */
import { CONNECT_URL_KEY, connectorAdminOptions } from '../../../admin/connectors/properties.ts';
import type { ClientSettings } from '../../../client/settings.ts';
import { nodeRuntime } from '../../../runtime/node/node-runtime.ts';
import { runService } from '../../../runtime/threads/service-thread.ts';
import { registryClientOptions } from '../../../schemas/registry-properties.ts';
import { startDashboard } from './dashboard.ts';
import type { DashboardThreadOptions } from './dashboard-thread.ts';

async function settingsOf(
  properties: ReadonlyMap<string, string>,
  javaOptions: string | undefined,
  log: (line: string) => void,
): Promise<Partial<ClientSettings>> {
  if (properties.size === 0) return {};
  const { clientReport, clientSettings, clientValues } = await import('../../../client/config/client-config.ts');
  const values = clientValues('admin', properties);
  for (const line of clientReport(values)) log(`the dashboard's client properties: ${line}`);
  const settings = clientSettings(values, javaOptions);
  // Reports an unreadable key store now, instead of on every page.
  await settings.security?.(nodeRuntime);
  return settings;
}

runService<DashboardThreadOptions>(
  async ({ bootstrapServers, clientProperties, commandArguments, schemaRegistryUrl, connectUrl, ...options }, log) => {
    const settings = { ...(await settingsOf(clientProperties, options.javaOptions, log)), bootstrapServers };
    const url =
      clientProperties.get('schema.registry.url')?.trim() ||
      schemaRegistryUrl?.replaceAll('//0.0.0.0:', '//localhost:');
    const schemaRegistry =
      url === undefined ? url : await registryClientOptions(url, clientProperties, nodeRuntime.files, log);
    const workerUrl =
      clientProperties.get(CONNECT_URL_KEY)?.trim() || connectUrl?.replace('//0.0.0.0:', '//localhost:');
    const connect = workerUrl ? await connectorAdminOptions(workerUrl, clientProperties, nodeRuntime.files) : undefined;
    const clusters = [{ name: 'local', settings, commandArguments, schemaRegistry, connect }];
    return startDashboard({ ...options, runtime: nodeRuntime, clusters, log });
  },
);
