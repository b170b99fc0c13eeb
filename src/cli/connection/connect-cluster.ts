/**
 * Decides which Kafka Connect cluster a command uses. The order of the sources is that of registry.ts, and the
 * credentials in a profile's client properties are likewise sent only to that profile's own Connect cluster.
 */
import type { ConnectorAdmin } from '../../admin/connectors/connector-admin.ts';
import { CONNECT_URL_KEY, connectorAdminOptions } from '../../admin/connectors/properties.ts';
import type { ConnectorAdminOptions } from '../../admin/connectors/types.ts';
import type { CommandContext } from '../command.ts';
import type { NamedProfile } from './profiles.ts';
import { profileService, type Service, selectService } from './registry.ts';
import { startRoute } from './route.ts';

const CONNECT: Service = {
  option: 'connect-url',
  property: CONNECT_URL_KEY,
  variable: 'KTS_CONNECT_URL',
  field: 'connectUrl',
};

async function optionsOf(
  context: CommandContext,
  url: string,
  properties: ReadonlyMap<string, string>,
): Promise<ConnectorAdminOptions> {
  const options = await connectorAdminOptions(url, properties, context.runtime.files);
  return { ...options, ...(await startRoute(context, properties)) };
}

/** Returns the Connect cluster of a profile, or undefined if it has none. */
export async function profileConnectOptions(
  context: CommandContext,
  profile: NamedProfile,
): Promise<ConnectorAdminOptions | undefined> {
  const { url, properties } = await profileService(context, profile, CONNECT);
  return url === undefined ? undefined : optionsOf(context, url, properties);
}

/** Returns the Connect cluster that the command's options and environment select, or else the one at `defaultUrl`. */
export async function connectOptions(
  context: CommandContext,
  defaultUrl?: string,
): Promise<ConnectorAdminOptions | undefined> {
  const selected = await selectService(context, CONNECT, defaultUrl);
  return selected && optionsOf(context, selected.url, selected.properties);
}

/** Creates a client of the selected Connect cluster. If none is selected, it returns undefined and loads no client code. */
export async function openConnectors(context: CommandContext): Promise<ConnectorAdmin | undefined>;
export async function openConnectors(context: CommandContext, defaultUrl: string): Promise<ConnectorAdmin>;
export async function openConnectors(
  context: CommandContext,
  defaultUrl?: string,
): Promise<ConnectorAdmin | undefined> {
  const options = await connectOptions(context, defaultUrl);
  if (options === undefined) return undefined;
  const { ConnectorAdmin } = await import('../../admin/connectors/connector-admin.ts');
  return new ConnectorAdmin(options, context.runtime);
}
