/** Creates the built-in converters, transforms and predicates as a task does. */
import { SILENT_LOGGER } from '../../../src/base/logger.ts';
import type { ConnectRecord } from '../../../src/connect/data/record.ts';
import { parseConfig } from '../../../src/connect/plugin/config.ts';
import type { Converter, PluginContext, Properties, Transform } from '../../../src/connect/plugin/plugin.ts';
import { PluginRegistry } from '../../../src/connect/plugin/registry.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';

const registry = new PluginRegistry();
const context: PluginContext = { runtime: nodeRuntime, logger: SILENT_LOGGER };

export async function createConverter(
  name: string,
  config: Properties = {},
  role: 'key' | 'value' = 'value',
): Promise<Converter> {
  const plugin = await registry.load(name, 'converter');
  return plugin.create(parseConfig(plugin.config, config), { ...context, role });
}

export async function createTransform(name: string, config: Properties = {}): Promise<Transform> {
  const plugin = await registry.load(name, 'transformation');
  return plugin.create(parseConfig(plugin.config, config), context);
}

export async function createPredicate(
  name: string,
  config: Properties = {},
): Promise<(record: ConnectRecord) => boolean> {
  const plugin = await registry.load(name, 'predicate');
  return plugin.create(parseConfig(plugin.config, config), context);
}
