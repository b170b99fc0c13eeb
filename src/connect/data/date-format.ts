/**
 * Formats times with the patterns of Java's SimpleDateFormat, in UTC and the US English locale. A pattern that Java
 * rejects is rejected.
 */
import { KtsError } from '../../base/kts-error.ts';
import { DAY_MS } from '../../base/time-zone.ts';
import { type CalendarDate, calendarDate, epochDay, MONTHS, WEEKDAYS, weekday } from './calendar.ts';

/** Literal text, or a pattern letter and how often it is repeated. */
export type PatternPart = string | { readonly letter: string; readonly width: number };

interface Instant extends CalendarDate {
  readonly days: number;
  readonly msOfDay: number;
}

type FieldFormat = (instant: Instant, width: number) => string | number;

const nameText = (name: string | undefined, width: number): string =>
  (name as string).slice(0, width < 4 ? 3 : undefined);
const hour = ({ msOfDay }: Instant): number => Math.floor(msOfDay / 3_600_000);
const dayOfYear = (days: number): number => days - epochDay({ year: calendarDate(days).year, month: 1, day: 1 }) + 1;
/** A week ends on Saturday, and belongs to the year of that day. */
const endOfWeek = (days: number): number => days + 6 - weekday(days);
const monthText: FieldFormat = ({ month }, width) => (width < 3 ? month : nameText(MONTHS[month - 1], width));

function yearText(year: number, width: number): number {
  const yearOfEra = year > 0 ? year : 1 - year;
  return width === 2 ? yearOfEra % 100 : yearOfEra;
}

const FIELDS: Readonly<Record<string, FieldFormat>> = {
  G: ({ year }) => (year > 0 ? 'AD' : 'BC'),
  y: ({ year }, width) => yearText(year, width),
  Y: ({ days }, width) => yearText(calendarDate(endOfWeek(days)).year, width),
  M: monthText,
  L: monthText,
  w: ({ days }) => Math.ceil(dayOfYear(endOfWeek(days)) / 7),
  W: ({ day, days }) => Math.ceil((day + 6 - weekday(days)) / 7),
  D: ({ days }) => dayOfYear(days),
  d: ({ day }) => day,
  F: ({ day }) => Math.ceil(day / 7),
  E: ({ days }, width) => nameText(WEEKDAYS[weekday(days)], width),
  u: ({ days }) => weekday(days) || 7,
  a: (instant) => (hour(instant) < 12 ? 'AM' : 'PM'),
  H: hour,
  k: (instant) => hour(instant) || 24,
  K: (instant) => hour(instant) % 12,
  h: (instant) => hour(instant) % 12 || 12,
  m: ({ msOfDay }) => Math.floor(msOfDay / 60_000) % 60,
  s: ({ msOfDay }) => Math.floor(msOfDay / 1000) % 60,
  S: ({ msOfDay }) => msOfDay % 1000,
  z: (_, width) => (width < 4 ? 'UTC' : 'Coordinated Universal Time'),
  Z: () => '+0000',
  X: () => 'Z',
};

/** An escaped quote, quoted text, a run of one letter, or any other character. */
const TOKEN = /''|'((?:[^']|'')*)'(?!')|([a-zA-Z])\2*|[\s\S]/g;

export function patternParts(pattern: string): PatternPart[] {
  return [...pattern.matchAll(TOKEN)].map(([token, quoted, letter]) => {
    if (token === "'") throw new KtsError(`the date pattern ${pattern} has an unclosed quote`);
    if (letter === undefined) return (quoted ?? token).replaceAll("''", "'");
    if (FIELDS[letter] === undefined || (letter === 'X' && token.length > 3)) {
      throw new KtsError(
        `the date pattern ${pattern} has the unknown field ${token}; put literal text in single quotes`,
      );
    }
    return { letter, width: token.length };
  });
}

export function dateFormatter(pattern: string): (ms: number) => string {
  const parts = patternParts(pattern);
  return (ms) => {
    const days = Math.floor(ms / DAY_MS);
    const { year, month, day } = calendarDate(days);
    const instant: Instant = { year, month, day, days, msOfDay: ms - days * DAY_MS };
    let text = '';
    for (const part of parts) {
      if (typeof part === 'string') text += part;
      else {
        const value = (FIELDS[part.letter] as FieldFormat)(instant, part.width);
        text += typeof value === 'number' ? String(value).padStart(part.width, '0') : value;
      }
    }
    return text;
  };
}
