/** Reads a line or a confirmation from a terminal. */

import { StateChangedError } from '../base/state-changed.ts';
import type { CommandContext } from './command.ts';
import { CommandError } from './command-error.ts';

const LINE_BYTES = 4096;

export function canPrompt(context: CommandContext): boolean {
  return context.output.errIsTerminal && context.input().isTerminal;
}

/** Returns undefined at the end of the input. A terminal delivers one line per read, so no later input is lost. */
export async function readLine(context: CommandContext): Promise<string | undefined> {
  const input = context.input();
  const line = Buffer.alloc(LINE_BYTES);
  let length = 0;
  while (length < LINE_BYTES) {
    const bytes = await input.read(line, length);
    if (bytes === 0) return undefined;
    length += bytes;
    const newline = line.subarray(0, length).indexOf(10);
    if (newline >= 0) return line.toString('utf8', 0, newline);
  }
  return line.toString();
}

/** Reads the state that a question is about, as JSON data. It must leave out what ordinary traffic changes. */
export type StateReader = () => Promise<unknown>;

/**
 * Throws unless the user agrees, and the state is the same as before the question. `unchanged` completes the error, for
 * example with `nothing was deleted`.
 */
export async function confirm(
  context: CommandContext,
  question: string,
  unchanged: string,
  readState?: StateReader,
): Promise<void> {
  const before = JSON.stringify(await readState?.());
  context.output.err(`${question} [y/N] `);
  if (!/^y(?:es)?$/i.test((await readLine(context))?.trim() ?? '')) {
    throw new CommandError(`cancelled; ${unchanged}`, { stage: 'run', hint: 'pass --force to skip the confirmation' });
  }
  if (JSON.stringify(await readState?.()) === before) return;
  throw new StateChangedError(`the cluster has changed since the question was asked; ${unchanged}`);
}
