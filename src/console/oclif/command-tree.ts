/**
 * Presents the commands to oclif as one plugin that is built in memory from the option tables, so oclif scans no
 * folders or manifests. Only help and the commands of plugins load this file.
 */

import type { Interfaces } from '@oclif/core';
import { Config } from '@oclif/core/config';
import { KTS_VERSION } from '../../base/versions.ts';
import type { ToolTable } from '../options/table.ts';
import { type RunTool, toolCommand } from './tool-command.ts';

/** This path is never read, because the plugin is passed in memory. */
const ROOT = '/';

function plugin(tables: readonly ToolTable[], run: RunTool): Interfaces.Plugin {
  const commands = tables.flatMap((table) => [
    toolCommand(table, run),
    ...table.subcommands.map((sub) => toolCommand(table, run, sub)),
  ]);
  const pjson = { name: 'kts', version: KTS_VERSION, oclif: { bin: 'kts', topicSeparator: ' ' as const } };
  return {
    _base: '',
    alias: 'kts',
    name: 'kts',
    version: KTS_VERSION,
    type: 'core',
    moduleType: 'module',
    root: ROOT,
    isRoot: true,
    valid: true,
    hasManifest: false,
    hooks: {},
    topics: [],
    commandsDir: undefined,
    pjson: pjson as unknown as Interfaces.PJSON,
    options: { root: ROOT },
    commands,
    commandIDs: commands.map((command) => command.id),
    findCommand: ((id: string) =>
      commands.find((command) => command.id === id)?.load()) as Interfaces.Plugin['findCommand'],
    load: async () => undefined,
  };
}

export async function loadCommandTree(
  tables: readonly ToolTable[],
  run: RunTool,
  installed: readonly Interfaces.Plugin[] = [],
): Promise<Config> {
  const plugins = new Map([plugin(tables, run), ...installed].map((one) => [one.name, one]));
  return Config.load({ root: ROOT, plugins, userPlugins: false, devPlugins: false });
}
