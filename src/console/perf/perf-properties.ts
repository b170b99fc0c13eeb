/** The client's properties of a measuring tool, from its options of today or their old names. */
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

/** The name under which an option was given. The old one leads to the warning of Kafka's tool. */
function nameOf(context: CommandContext, options: ParsedOptions, kind: Kind, [now, old]: readonly [string, string]) {
  if (!options.has(old)) return now;
  if (options.has(now)) throw usageError(`--${now} and --${old} cannot be specified together.`);
  if (context.mode === 'default') context.output.err(`kts: --${old} is the old name of --${now}\n`);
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
  const wrong = kind === 'producer' ? options.values(pairs).find((pair) => !pair.includes('=')) : undefined;
  if (wrong !== undefined) {
    throw new CommandError(`'${wrong}' is no property`, {
      stage: 'start',
      strictText: `Invalid property: ${wrong}`,
      exception: 'java.lang.IllegalArgumentException',
      hint: `--${pairs} takes KEY=VALUE`,
    });
  }
  return gatherProperties(context, options, { file, pairs, ofClient: true });
}

/** The brokers of the option, else of the properties, else in default mode the usual ones. */
export async function bootstrapAmong(
  context: CommandContext,
  options: ParsedOptions,
  properties: ReadonlyMap<string, string>,
  strictMissing: string,
): Promise<string> {
  const given = options.value('bootstrap-server') ?? properties.get('bootstrap.servers');
  return context.mode === 'strict' && given !== undefined ? given : bootstrapOf(context, options, strictMissing);
}
