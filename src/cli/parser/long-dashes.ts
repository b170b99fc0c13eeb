/**
 * Web pages and word processors turn two hyphens into a typographic dash, and users copy commands from them. A dash
 * that is followed by an option name is read as that option.
 */
import type { CommandContext } from '../command.ts';
import type { ToolTable } from '../options/table.ts';
import { isLegacyOption } from './legacy-options.ts';
import { optionNames } from './parsed-options.ts';

const DASHES = /^[\u2010-\u2015\u2212]+(?=[a-zA-Z])/;

/** Replaces typographic dashes in the arguments, and reports the replacements on stderr. */
export function withoutLongDashes(table: ToolTable, argv: readonly string[], { output }: CommandContext): string[] {
  const names = new Set(['help', 'version', ...optionNames(table)]);
  const read: string[] = [];
  const words = argv.map((word) => {
    const rest = word.replace(DASHES, '');
    const name = rest.replace(/=.*$/s, '');
    if (rest === word || !(names.has(name) || isLegacyOption(name))) return word;
    const meant = `${name.length === 1 ? '-' : '--'}${rest}`;
    read.push(meant);
    return meant;
  });
  if (read.length > 0) output.err(`kts: treating typographic dashes as hyphens: ${read.join(' ')}\n`);
  return words;
}
