/**
 * Loads the oclif plugins among the packages that npm has installed in the plugin directory. Each plugin is loaded on
 * its own, so that a broken one affects no other.
 */
import { join } from 'node:path';
import type { Command, Config, Interfaces } from '@oclif/core';
import { Plugin } from '@oclif/core/config';
import { printable } from '../../base/printable.ts';
import { provideHostPackages } from '../../runtime/modules/plugin-host.ts';
import type { CommandContext } from '../command.ts';
import { loadCommandTree } from '../oclif/command-tree.ts';
import type { BuiltInCommands } from '../oclif/tool-command.ts';
import { declaresHooks, pluginDirectory, readManifest } from './directory.ts';
import { messageOf } from './failure.ts';
import { type PluginProblem, Plugins } from './plugins.ts';

/** A dot would make the name a Java class. */
const COMMAND_NAME = /^\w[\w-]*$/;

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
  return new Plugins(context, await loadCommandTree(), [{ message, commands: [] }]);
}

/** Returns a problem for each command that is ignored. */
async function loadPlugin(
  plugin: Plugin,
  name: string,
  isBuiltIn: (name: string) => boolean,
): Promise<PluginProblem[]> {
  provideHostPackages();
  await plugin.load();
  return removeUnavailable(plugin, isBuiltIn).map((taken) => {
    const reason = isBuiltIn(taken) ? 'kts has a command of that name' : 'the name is not valid';
    return { message: `ignoring the command '${taken}' of plugin ${name}: ${reason}`, commands: [] };
  });
}

async function loadPackages(
  context: CommandContext,
  directory: string,
  isBuiltIn: (name: string) => boolean,
  isWanted: (manifest: Partial<Interfaces.PJSON>) => boolean,
): Promise<{ loaded: Plugin[]; problems: PluginProblem[] }> {
  const loaded: Plugin[] = [];
  const problems: PluginProblem[] = [];
  let names: string[] = [];
  try {
    names = Object.keys(readManifest(context, directory).dependencies ?? {});
  } catch (error) {
    const message = `${join(directory, 'package.json')} cannot be read: ${messageOf(error)}`;
    problems.push({ message, commands: [], mayHideHooks: true });
  }
  for (const name of names) {
    const root = join(directory, 'node_modules', name);
    // By default, oclif skips a command that fails to load, and only emits a process warning.
    const plugin = new Plugin({ root, type: 'user', errorOnManifestCreate: true });
    try {
      const manifest = readManifest(context, root);
      if (!isWanted(manifest)) continue;
      if (manifest.oclif === undefined) {
        problems.push({ message: `ignoring package ${name}: its package.json has no "oclif" section`, commands: [] });
        continue;
      }
      problems.push(...(await loadPlugin(plugin, name, isBuiltIn)));
      loaded.push(plugin);
    } catch (error) {
      const message = `plugin ${name} cannot be loaded: ${messageOf(error)}`;
      // oclif reads the hooks before the commands. A broken command must not disable the plugin's policy.
      const mayHideHooks = plugin.hooks === undefined;
      problems.push({ message, commands: plugin.commandIDs.map(firstWord), cause: error, mayHideHooks });
      plugin.commands = [];
      if (!mayHideHooks) loaded.push(plugin);
    }
  }
  return { loaded, problems };
}

export async function loadPlugins(
  context: CommandContext,
  directory: string,
  isBuiltIn: (name: string) => boolean,
  builtIn: BuiltInCommands | undefined,
): Promise<Plugins> {
  const { loaded, problems } = await loadPackages(context, directory, isBuiltIn, () => true);
  return new Plugins(context, await loadCommandTree(builtIn, loaded), problems);
}

/** Loads only the plugins that have hooks for a command. Returns undefined if there are none. */
export async function loadHooks(
  context: CommandContext,
  builtIn: BuiltInCommands,
  isExcluded: (plugin: string) => boolean,
): Promise<Config | undefined> {
  const directory = pluginDirectory(context);
  if (directory === undefined) return undefined;
  const { loaded, problems } = await loadPackages(
    context,
    directory,
    (name) => builtIn.tables.some((table) => table.name === name),
    (manifest) => declaresHooks(manifest) && !isExcluded(manifest.name ?? ''),
  );
  for (const { message, mayHideHooks } of problems)
    if (mayHideHooks) context.output.err(`kts: ${printable(message)}\n`);
  return loaded.length === 0 ? undefined : loadCommandTree(builtIn, loaded);
}
