/** The input and the result of a subcommand of `kts connectors`. */
import type { ConnectorAdmin } from '../../admin/connectors/connector-admin.ts';
import type { CommandContext } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import type { Shown } from '../../cli/show/shown.ts';

export interface Invocation {
  readonly context: CommandContext;
  readonly options: ParsedOptions;
  readonly admin: ConnectorAdmin;
}

export interface Result extends Shown {
  /** The text output. */
  readonly lines: readonly string[];
  readonly exitCode?: number;
}

/** Returns the only positional argument. */
export function wordOf({ words: [word], subcommand }: ParsedOptions, noun = 'connector name'): string {
  const help = `kts connectors ${subcommand} --help shows the arguments`;
  if (!word) throw usageError(`missing ${noun}`, help);
  return word;
}
