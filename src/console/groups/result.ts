/** What an action of the tools for share groups and groups of Kafka Streams has to say, in each mode. */
import type { CommandContext } from '../command.ts';
import type { CommandError } from '../command-error.ts';
import type { Shown } from '../show/shown.ts';

export interface GroupsAnswer {
  /** In Kafka's words. */
  readonly texts: readonly { readonly out: string; readonly err?: string }[];
  /** Undefined where the words are all there is. */
  readonly shown?: Shown | undefined;
  /** What was not done, which default mode does not end with 0. */
  readonly failure?: CommandError | undefined;
}

export function printAnswer({ output, mode }: CommandContext, { texts, failure }: GroupsAnswer): void {
  for (const { out, err = '' } of texts) {
    if (err !== '') output.err(err);
    output.out(out);
  }
  if (mode === 'default' && failure !== undefined) throw failure;
}
