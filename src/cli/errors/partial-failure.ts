/**
 * Reports an operation that failed for some of its items in default mode: one line on stderr each, and a non-zero exit
 * code.
 */
import { EXIT } from '../../base/kts-error.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { aclHint } from './acl-hint.ts';
import { commonExitCode } from './exit-code.ts';

/**
 * Prints all lines but the last, and returns the last one as the error. Returns undefined if there are no lines. `of`
 * is the total number of items, and `causes` are the broker errors of the failed items.
 */
export function partialFailure(
  { output }: CommandContext,
  lines: readonly string[],
  { of, hint, causes = [] }: { readonly of: number; readonly hint: string; readonly causes?: readonly unknown[] },
): CommandError | undefined {
  const last = lines.at(-1);
  if (last === undefined) return undefined;
  for (const line of lines.slice(0, -1)) output.err(`kts: ${line}\n`);
  const [cause] = causes;
  return new CommandError(last, {
    stage: 'run',
    exitCode: lines.length < of ? EXIT.partial : commonExitCode(causes),
    hint: aclHint(cause) ?? hint,
    cause,
  });
}
