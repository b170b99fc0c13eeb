/** Lays out help text for the terminal width. Lines break only between words. */
import { displayWidth } from '../show/width.ts';
import { longestWord, wrapWords } from '../show/wrap-words.ts';

/** Splits a command into shell words, and keeps each option together with its value if they fit on a line. */
function commandParts(command: string, columns: number): string[] {
  const words = command.match(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g) ?? [];
  const parts: string[] = [];
  for (const word of words) {
    const longer = `${parts.at(-1)} ${word}`;
    if (parts.length === 0 || word.startsWith('-') || displayWidth(longer) > columns) parts.push(word);
    else parts[parts.length - 1] = longer;
  }
  return parts;
}

const MORE_INDENT = '  ';
const CONTINUATION = ' \\';

/** Wraps a command with backslash continuations, so that it can still be pasted into a shell. */
export function wrapCommand(command: string, columns: number): string[] {
  if (displayWidth(command) <= columns) return [command];
  const room = columns - CONTINUATION.length;
  const [first = '', ...parts] = commandParts(command, room - MORE_INDENT.length);
  const lines = [first];
  for (const part of parts) {
    const longer = `${lines.at(-1)} ${part}`;
    if (displayWidth(longer) <= room) lines[lines.length - 1] = longer;
    else lines.push(MORE_INDENT + part);
  }
  return lines.map((line, at) => (at === lines.length - 1 ? line : line + CONTINUATION));
}

export interface ColumnSettings {
  readonly columns: number;
  /** The maximum share of the width for the left column. A longer entry has its description on the next line. */
  readonly share: number;
}

const GAP = 2;
const HANGING_INDENT = 4;

export type Row = readonly [left: string, right: string | undefined];

export function twoColumns(rows: readonly Row[], { columns, share }: ColumnSettings): string {
  const limit = Math.floor(columns * share);
  const lefts = rows.map(([left]) => displayWidth(left)).filter((width) => width <= limit);
  const column = lefts.length === 0 ? HANGING_INDENT : Math.max(...lefts) + GAP;
  const lines = rows.flatMap(([left, right = '']) => {
    // A description with a very long word, such as a class name or JSON, gets the full width.
    const indent = longestWord(right) > columns - column ? HANGING_INDENT : column;
    const isBeside = indent === column && displayWidth(left) + GAP <= column;
    const [first = '', ...more] = wrapWords(right.trim(), columns - indent);
    const pad = ' '.repeat(indent);
    const start = isBeside ? [left + ' '.repeat(column - displayWidth(left)) + first] : [left, pad + first];
    return [...start, ...more.map((line) => pad + line)].map((line) => line.trimEnd()).filter((line) => line !== '');
  });
  return lines.join('\n');
}
