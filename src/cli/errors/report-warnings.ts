/** Reports the warnings about a change on stderr. They do not affect the exit code. */
import type { ChangeWarning } from '../../admin/warnings/warning.ts';
import { printable } from '../../base/printable.ts';
import type { CommandContext } from '../command.ts';

export function reportWarnings({ output }: CommandContext, warnings: readonly ChangeWarning[]): void {
  for (const { message } of warnings) output.err(`kts: ${printable(message)}\n`);
}
