/**
 * Finds the plugin directory, and the plugins in it that have hooks. Every command loads this file, so it runs no plugin
 * code, and costs one `stat` if no plugin is installed.
 */
import { isAbsolute, join } from 'node:path';
import type { Interfaces } from '@oclif/core';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import type { CommandContext } from '../command.ts';
import { defaultDataDirectory } from '../data-directory.ts';

type Environment = Pick<CommandContext, 'env' | 'runtime'>;

const COMMAND_EVENTS = ['init', 'prerun', 'postrun', 'finally'] as const;
export type CommandEvent = (typeof COMMAND_EVENTS)[number];

/** Returns undefined if no plugin has been installed. */
export function pluginDirectory({ env, runtime }: Environment): string | undefined {
  const directory =
    env['KTS_PLUGIN_DIR'] || join(defaultDataDirectory(env, nodeProcesses.homeDirectory), '..', 'plugins');
  // With a relative path, a command would run code from whichever directory it was typed in.
  if (!isAbsolute(directory)) return undefined;
  try {
    return runtime.files.statSync(join(directory, 'package.json')) === null ? undefined : directory;
  } catch {
    // A service account may have no readable home directory.
    return undefined;
  }
}

export function readManifest({ runtime }: Environment, directory: string): Partial<Interfaces.PJSON> {
  const text = runtime.files.readFileSync(join(directory, 'package.json')).toString();
  // npm accepts a byte order mark, which `trimStart` removes.
  return JSON.parse(text.trimStart());
}

export function declaresHooks({ oclif }: Partial<Interfaces.PJSON>): boolean {
  return COMMAND_EVENTS.some((event) => oclif?.hooks?.[event] !== undefined);
}

/** Also true if a manifest is unreadable, so that loading the plugins reports the problem. */
export function mayHaveHooks(environment: Environment): boolean {
  const directory = pluginDirectory(environment);
  if (directory === undefined) return false;
  try {
    const names = Object.keys(readManifest(environment, directory).dependencies ?? {});
    return names.some((name) => declaresHooks(readManifest(environment, join(directory, 'node_modules', name))));
  } catch {
    return true;
  }
}
