/** Formats a time in the local time zone with a pattern of Java's SimpleDateFormat, in the US English locale. */

import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { showsTimeZones } from '../show/format.ts';

const DAY_MS = 86_400_000;
/** A quoted literal, a run of one letter, or a quote that is never closed. */
const TOKEN = /'((?:[^']|'')*)'(?!')|([a-zA-Z])\2*|'/g;

/** Formats one field. `width` is how often the letter is repeated in the pattern. */
type Field = (date: Date, width: number) => string | number;

function nameOf(date: Date, part: 'month' | 'weekday' | 'timeZoneName', width: number): string {
  const parts = new Intl.DateTimeFormat('en-US', { [part]: width < 4 ? 'short' : 'long' }).formatToParts(date);
  return parts.find(({ type }) => type === part)?.value ?? '';
}

function dayOfYear(date: Date): number {
  return (Date.UTC(date.getFullYear(), date.getMonth(), date.getDate()) - Date.UTC(date.getFullYear(), 0, 0)) / DAY_MS;
}

/** Weeks end on Saturday, and belong to the year of that day. */
function endOfWeek(date: Date): Date {
  return new Date(date.getFullYear(), date.getMonth(), date.getDate() + 6 - date.getDay());
}

function utcOffset(date: Date, separator: string): string {
  const minutes = -date.getTimezoneOffset();
  const parts = [Math.floor(Math.abs(minutes) / 60), Math.abs(minutes) % 60];
  return `${minutes < 0 ? '-' : '+'}${parts.map((part) => String(part).padStart(2, '0')).join(separator)}`;
}

const year: Field = (date, width) => (width === 2 ? date.getFullYear() % 100 : date.getFullYear());
const month: Field = (date, width) => (width < 3 ? date.getMonth() + 1 : nameOf(date, 'month', width));

const FIELDS: Readonly<Record<string, Field>> = {
  G: () => 'AD',
  y: year,
  Y: (date, width) => year(endOfWeek(date), width),
  M: month,
  L: month,
  w: (date) => Math.ceil(dayOfYear(endOfWeek(date)) / 7),
  W: (date) => Math.ceil((date.getDate() + 6 - date.getDay()) / 7),
  D: dayOfYear,
  d: (date) => date.getDate(),
  F: (date) => Math.ceil(date.getDate() / 7),
  E: (date, width) => nameOf(date, 'weekday', width),
  u: (date) => date.getDay() || 7,
  a: (date) => (date.getHours() < 12 ? 'AM' : 'PM'),
  H: (date) => date.getHours(),
  k: (date) => date.getHours() || 24,
  K: (date) => date.getHours() % 12,
  h: (date) => date.getHours() % 12 || 12,
  m: (date) => date.getMinutes(),
  s: (date) => date.getSeconds(),
  S: (date) => date.getMilliseconds(),
  z: (date, width) => nameOf(date, 'timeZoneName', width),
  Z: (date) => utcOffset(date, ''),
  X: (date, width) => {
    if (date.getTimezoneOffset() === 0) return 'Z';
    return width === 1 ? utcOffset(date, '').slice(0, 3) : utcOffset(date, width === 2 ? '' : ':');
  },
};

/** Returns Java's message for the first error in a pattern. */
function patternError(pattern: string): string | undefined {
  for (const [token, , letter] of pattern.matchAll(TOKEN)) {
    if (token === "'") return 'Unterminated quote';
    if (letter !== undefined && FIELDS[letter] === undefined) return `Illegal pattern character '${letter}'`;
    if (letter === 'X' && token.length > 3) return `invalid ISO 8601 format: length=${token.length}`;
  }
  return undefined;
}

/** Returns the pattern of `--date-format`. */
export function datePattern(context: CommandContext, options: ParsedOptions): string {
  const pattern = options.valueOrDefault('date-format') as string;
  return showsTimeZones(context) && !options.has('date-format') ? `${pattern}XXX` : pattern;
}

/**
 * Checks a --date-format. In strict mode an invalid pattern fails with Java's message, prefixed with `exception` if the
 * tool prints the class. In default mode it causes a warning.
 */
export function checkDateFormat({ mode, output }: CommandContext, pattern: string, exception?: string): void {
  const error = patternError(pattern);
  if (error === undefined) return;
  if (mode === 'strict') throw usageError(exception === undefined ? error : `${exception}: ${error}`);
  output.err(`kts: --date-format "${pattern}": ${error}; put literal text in single quotes\n`);
}

/** Letters that are not fields are printed as they are. */
export function javaDate(ms: number, pattern: string): string {
  const date = new Date(ms);
  return pattern.replace(TOKEN, (token: string, quoted: string | undefined, letter: string) => {
    if (quoted !== undefined) return quoted === '' ? "'" : quoted.replaceAll("''", "'");
    const value = FIELDS[letter]?.(date, token.length) ?? token;
    return typeof value === 'number' ? String(value).padStart(token.length, '0') : value;
  });
}
