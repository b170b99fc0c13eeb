/**
 * Loads the oclif plugins among the packages that npm has installed in the plugin directory. Each plugin is loaded on
 * its own, so that a broken one affects no other.
 */
import { join } from 'node:path';
import type { Command, Interfaces } from '@oclif/core';
import { Plugin } from '@oclif/core/config';
import { provideHostPackages } from '../../runtime/modules/plugin-host.ts';
import type { CommandContext } from '../command.ts';
import { loadCommandTree } from '../oclif/command-tree.ts';
import { messageOf } from './failure.ts';
import { type PluginProblem, Plugins } from './plugins.ts';

/** A dot would make the name a Java class. */
const COMMAND_NAME = /^\w[\w-]*$/;

function readManifest({ runtime }: CommandContext, directory: string): Partial<Interfaces.PJSON> {
  return JSON.parse(runtime.files.readFileSync(join(directory, 'package.json')).toString());
}

const firstWord = (id: string): string => id.split(/[: ]/)[0] as string;

/** Removes the commands and aliases whose names are not available, and returns those names. */
function removeUnavailable(plugin: Plugin, isBuiltIn: (name: string) => boolean): string[] {
  const removed = new Set<string>();
  const isAvailable = (id: string): boolean => {
    const name = firstWord(id);
    if (isBuiltIn(name) || !COMMAND_NAME.test(name)) removed.add(name);
    return !removed.has(name);
  };
  plugin.commands = plugin.commands
    .filter(({ id }) => isAvailable(id))
    .map(
      (command): Command.Loadable => ({
        ...command,
        aliases: (command.aliases ?? []).filter(isAvailable),
        hiddenAliases: (command.hiddenAliases ?? []).filter(isAvailable),
      }),
    );
  return [...removed];
}

/** Loads no plugin, and reports `message` as the reason. */
export async function withoutPlugins(context: CommandContext, message: string): Promise<Plugins> {
  return new Plugins(context, await loadCommandTree([], async () => undefined, []), [{ message, commands: [] }]);
}

export async function loadPlugins(
  context: CommandContext,
  directory: string,
  isBuiltIn: (name: string) => boolean,
): Promise<Plugins> {
  provideHostPackages();
  const loaded: Plugin[] = [];
  const problems: PluginProblem[] = [];
  let names: string[] = [];
  try {
    names = Object.keys(readManifest(context, directory).dependencies ?? {});
  } catch (error) {
    problems.push({ message: `${join(directory, 'package.json')} cannot be read: ${messageOf(error)}`, commands: [] });
  }
  for (const name of names) {
    const root = join(directory, 'node_modules', name);
    // By default, oclif skips a command that fails to load, and only emits a process warning.
    const plugin = new Plugin({ root, type: 'user', errorOnManifestCreate: true });
    try {
      if (readManifest(context, root).oclif === undefined) {
        problems.push({ message: `ignoring package ${name}: its package.json has no "oclif" section`, commands: [] });
        continue;
      }
      await plugin.load();
      for (const taken of removeUnavailable(plugin, isBuiltIn)) {
        const reason = isBuiltIn(taken) ? 'kts has a command of that name' : 'the name is not valid';
        problems.push({ message: `ignoring the command '${taken}' of plugin ${name}: ${reason}`, commands: [] });
      }
      loaded.push(plugin);
    } catch (error) {
      const message = `plugin ${name} cannot be loaded: ${messageOf(error)}`;
      problems.push({ message, commands: plugin.commandIDs.map(firstWord), cause: error });
    }
  }
  return new Plugins(context, await loadCommandTree([], async () => undefined, loaded), problems);
}
