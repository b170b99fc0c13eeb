/** What a command of default mode could not do, beside what it could: a line each on stderr, and never with 0. */
import { EXIT } from '../../base/kts-error.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { aclHint } from './acl-hint.ts';

/**
 * Returns the last line as the error, or undefined without lines. `of` is the number of things that were wanted in all,
 * `cause` an error of a broker that was behind it.
 */
export function partialFailure(
  { output }: CommandContext,
  lines: readonly string[],
  { of, hint, cause }: { readonly of: number; readonly hint: string; readonly cause?: unknown },
): CommandError | undefined {
  const last = lines.at(-1);
  if (last === undefined) return undefined;
  for (const line of lines.slice(0, -1)) output.err(`kts: ${line}\n`);
  return new CommandError(last, {
    stage: 'run',
    exitCode: lines.length < of ? EXIT.partial : EXIT.refused,
    hint: aclHint(cause) ?? hint,
    cause,
  });
}
