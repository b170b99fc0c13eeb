/**
 * Reads the one positional argument that a command accepts in default mode, and rejects any others. A space after a
 * comma is enough to produce one: `--add-config a=1, b=2` would otherwise apply only half of the change.
 */
import { usageError } from '../command-error.ts';
import type { ParsedOptions } from './parsed-options.ts';

/** `isNamed` is true if an option has already supplied the name. */
export function singleArgument({ words }: ParsedOptions, isNamed: boolean): string | undefined {
  const extra = words[isNamed ? 0 : 1];
  if (extra === undefined) return words[0];
  throw usageError(
    `unexpected argument '${extra}'`,
    'remove spaces after commas, and pass the name only once, either as an argument or with an option',
  );
}
