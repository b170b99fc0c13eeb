/** Describes the plugin of a stored config, which may name a class that this worker does not have. */
import { KTS_VERSION } from '../../../base/versions.ts';
import type { Properties } from '../plugin/plugin.ts';
import type { PluginEntry } from '../plugin/plugin-entry.ts';
import type { PluginRegistry } from '../plugin/registry.ts';

function entryOf(plugins: PluginRegistry, config: Properties | undefined): PluginEntry | undefined {
  try {
    return plugins.find(config?.['connector.class'] ?? '', 'connector');
  } catch {
    // The name is ambiguous, which the connector's status reports.
    return undefined;
  }
}

export function connectorType(plugins: PluginRegistry, config: Properties | undefined): string {
  return entryOf(plugins, config)?.type ?? 'unknown';
}

export async function entryVersion(entry: PluginEntry): Promise<string> {
  return (await entry.load()).version ?? KTS_VERSION;
}

export async function pluginVersion(plugins: PluginRegistry, config: Properties | undefined): Promise<string | null> {
  const entry = entryOf(plugins, config);
  return entry === undefined ? null : entryVersion(entry).catch(() => null);
}
