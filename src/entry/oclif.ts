/** The commands and the help class that the `oclif` section of package.json names. They run in the caller's process. */
import '../runtime/process/check-node-version.ts';
import { join } from 'node:path';
import type { Config } from '@oclif/core';
import { PAGE_COLUMNS } from '../cli/oclif/pages.ts';
import { commandClasses } from '../cli/oclif/tool-command.ts';
import { PluginHelp } from '../cli/plugins/help.ts';
import { builtInCommands } from '../commands/run-with-plugins.ts';
import { installedPackages } from '../runtime/modules/installed-files.ts';
import { hostIo } from '../runtime/modules/plugin-host.ts';
import { setKtsScript } from '../runtime/process/executable.ts';
import { createContext } from './start.ts';

setKtsScript(join(installedPackages().resolve('#package'), '..', 'bin', 'kts.js'));

const builtIn = builtInCommands((words) => createContext(words[0], words, hostIo));

/** The oclif command classes by id, such as `topics` and `storage:format`. */
export const commands = Object.fromEntries(commandClasses(builtIn).map((command) => [command.id, command]));

/** Prints the same pages as `kts --help` and `kts COMMAND --help`. */
export class Help extends PluginHelp {
  constructor(config: Config) {
    const print = (text: string) => hostIo.stdout.write(text);
    super(config, { tables: builtIn.tables, columns: PAGE_COLUMNS, colour: false, print });
  }
}
