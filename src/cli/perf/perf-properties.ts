/** Collects the client properties of a performance tool from its options, including the deprecated ones. */
import type { CommandContext } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { bootstrapOf } from '../connection/target.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { gatherProperties } from '../parser/property-options.ts';

type Kind = 'producer' | 'consumer';

const WARNINGS: Readonly<Record<Kind, (old: string) => string>> = {
  producer: (old) => `Option --${old} has been deprecated and will be removed in a future version.`,
  consumer: (old) => `Warning: --${old} is deprecated.`,
};

/** Returns the name under which an option was given, and warns if that is the deprecated name. */
function nameOf(context: CommandContext, options: ParsedOptions, kind: Kind, [now, old]: readonly [string, string]) {
  if (!options.has(old)) return now;
  if (options.has(now)) throw usageError(`--${now} and --${old} cannot be specified together.`);
  if (context.mode === 'default') context.output.err(`kts: --${old} is deprecated; use --${now}\n`);
  else context.output.out(`${WARNINGS[kind](old)} Use --${now} instead.\n`);
  return old;
}

export async function perfProperties(
  context: CommandContext,
  options: ParsedOptions,
  kind: Kind,
): Promise<Map<string, string>> {
  const pairs = nameOf(context, options, kind, ['command-property', 'producer-props']);
  const file = nameOf(context, options, kind, ['command-config', `${kind}.config`]);
  const invalid = kind === 'producer' ? options.values(pairs).find((pair) => !pair.includes('=')) : undefined;
  if (invalid !== undefined) {
    throw new CommandError(`invalid property '${invalid}'`, {
      stage: 'start',
      strictText: `Invalid property: ${invalid}`,
      exception: 'java.lang.IllegalArgumentException',
      hint: `--${pairs} takes KEY=VALUE`,
    });
  }
  return gatherProperties(context, options, { file, pairs, ofClient: true });
}

/**
 * Returns the bootstrap servers from the option, then from the properties, and finally (in default mode) the default
 * ones.
 */
export async function perfBootstrapServers(
  context: CommandContext,
  options: ParsedOptions,
  properties: ReadonlyMap<string, string>,
  strictMissing: string,
): Promise<string> {
  const given = options.value('bootstrap-server') ?? properties.get('bootstrap.servers');
  return context.mode === 'strict' && given !== undefined ? given : bootstrapOf(context, options, strictMissing);
}
