/** Collects properties from `key=value` options and from the corresponding file options. */

import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import { clientProperties } from '../connection/target.ts';
import { parsePairs, readPropertiesFile } from '../files/properties-file.ts';
import type { ParsedOptions } from './parsed-options.ts';

/**
 * Returns the name under which a renamed option was given. The old name prints a deprecation warning, and using both
 * names is an error.
 */
export function resolveRenamedOption(
  context: CommandContext,
  options: ParsedOptions,
  names: { readonly now: string; readonly old: string; readonly first: string; readonly warning: string },
): string {
  const { now, old } = names;
  if (options.has(now) && options.has(old)) {
    const other = names.first === now ? old : now;
    throw usageError(
      `--${old} is the old name of --${now}`,
      `use only --${now}`,
      `Options --${names.first} and --${other} cannot be specified together.`,
    );
  }
  if (!options.has(old)) return now;
  if (context.mode === 'strict') context.output.out(`${names.warning}\n`);
  else context.output.err(`kts: --${old} is the old name of --${now}\n`);
  return old;
}

/** Returns the properties from the file, overridden by those on the command line. */
export async function gatherProperties(
  context: CommandContext,
  options: ParsedOptions,
  names: { readonly file: string; readonly pairs: string; readonly ofClient?: boolean },
): Promise<Map<string, string>> {
  const file = options.value(names.file);
  const properties = names.ofClient
    ? await clientProperties(context, file)
    : file === undefined
      ? new Map<string, string>()
      : await readPropertiesFile(context, file);
  for (const [key, value] of parsePairs(options.values(names.pairs))) properties.set(key, value);
  return properties;
}
