/** Provides the commands of the installed plugins. It loads oclif only if plugins are in use. */
import { isAbsolute } from 'node:path';
import type { CommandContext } from '../command.ts';
import type { BuiltInCommands } from '../oclif/tool-command.ts';
import { pluginDirectory } from './directory.ts';
import type { Plugins } from './plugins.ts';

/**
 * Returns undefined if no plugin has been installed. `isBuiltIn` matches the names that plugins cannot use, and
 * `loadBuiltIn` provides the commands that plugins can run.
 */
export async function installedPlugins(
  context: CommandContext,
  isBuiltIn: (name: string) => boolean,
  loadBuiltIn?: () => Promise<BuiltInCommands>,
): Promise<Plugins | undefined> {
  const selected = context.env['KTS_PLUGIN_DIR'];
  if (selected && !isAbsolute(selected)) {
    const { withoutPlugins } = await import('./load.ts');
    return withoutPlugins(context, `not loading plugins: KTS_PLUGIN_DIR must be an absolute path, not '${selected}'`);
  }
  const directory = pluginDirectory(context);
  if (directory === undefined) return undefined;
  const { loadPlugins } = await import('./load.ts');
  return loadPlugins(context, directory, isBuiltIn, await loadBuiltIn?.());
}
