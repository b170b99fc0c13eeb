/** Reads the pairs and the points in time among the options of a restore. */
import { DATE_TIME_FORMS, parseTime } from '../../admin/records/time.ts';
import { usageError } from '../../cli/command-error.ts';
import { parsePairs } from '../../cli/files/properties-file.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';

export function pairsOption(options: ParsedOptions, name: string, form: string): Record<string, string> {
  const given = options.values(name);
  const invalid = given.find((pair) => pair.indexOf('=') < 1);
  if (invalid !== undefined) throw usageError(`--${name} takes ${form}, not '${invalid}'`);
  const pairs = parsePairs(given);
  if (pairs.size < given.length) throw usageError(`--${name} has several values for the same name`, 'remove one');
  return Object.fromEntries(pairs);
}

export function timeOption(options: ParsedOptions, name: string, nowMs: number): number | undefined {
  const text = options.value(name);
  if (text === undefined) return undefined;
  const ms = parseTime(text, nowMs);
  if (ms !== undefined) return ms;
  throw usageError(`invalid --${name} '${text}'`, `use an age such as 2h, or a time: ${DATE_TIME_FORMS}`);
}
