/** The result of a `share-groups` or `streams-groups` action, for both modes. */
import type { CommandContext } from '../command.ts';
import type { CommandError } from '../command-error.ts';
import type { Shown } from '../show/shown.ts';

export interface GroupActionResult {
  /** The output in the format of Kafka's tool. */
  readonly texts: readonly { readonly out: string; readonly err?: string }[];
  /** Undefined if the action has only text output. */
  readonly shown?: Shown | undefined;
  /** A partial failure, which makes default mode exit with a non-zero code. */
  readonly failure?: CommandError | undefined;
}

export function printResult({ output, mode }: CommandContext, { texts, failure }: GroupActionResult): void {
  for (const { out, err = '' } of texts) {
    if (err !== '') output.err(err);
    output.out(out);
  }
  if (mode === 'default' && failure !== undefined) throw failure;
}
