/**
 * Finds the plugin directory. Built-in commands never load this file, and it loads nothing else unless plugins are in use.
 */
import { isAbsolute, join } from 'node:path';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import type { CommandContext } from '../command.ts';
import { defaultDataDirectory } from '../data-directory.ts';
import type { Plugins } from './plugins.ts';

/** Returns undefined if no plugin has been installed. `isBuiltIn` matches the names that plugins cannot use. */
export async function installedPlugins(
  context: CommandContext,
  isBuiltIn: (name: string) => boolean,
): Promise<Plugins | undefined> {
  const { env, runtime } = context;
  const selected = env['KTS_PLUGIN_DIR'];
  if (selected && !isAbsolute(selected)) {
    const { withoutPlugins } = await import('./load.ts');
    return withoutPlugins(context, `not loading plugins: KTS_PLUGIN_DIR must be an absolute path, not '${selected}'`);
  }
  const directory = selected || join(defaultDataDirectory(env, nodeProcesses.homeDirectory), '..', 'plugins');
  try {
    // With a relative path, a mistyped command would run code from whichever directory it was typed in.
    if (!isAbsolute(directory) || runtime.files.statSync(join(directory, 'package.json')) === null) return undefined;
  } catch {
    // A service account may have no readable home directory.
    return undefined;
  }
  const { loadPlugins } = await import('./load.ts');
  return loadPlugins(context, directory, isBuiltIn);
}
