/**
 * Reads the only argument that a command accepts in default mode, and refuses further ones. A blank after a comma is
 * enough to produce one: `--add-config a=1, b=2` would otherwise change only half of what was meant.
 */
import { usageError } from '../command-error.ts';
import type { ParsedOptions } from './parsed-options.ts';

/** `isNamed` means that an option has already given the name. */
export function singleArgument({ words }: ParsedOptions, isNamed: boolean): string | undefined {
  const extra = words[isNamed ? 0 : 1];
  if (extra === undefined) return words[0];
  throw usageError(
    `unexpected argument '${extra}'`,
    'leave no blanks behind commas, and give one name: as an argument or with an option',
  );
}
