/**
 * Parses times with the patterns of Java's SimpleDateFormat, in its default lenient mode, UTC and the US English locale.
 * As in Java, a field beyond its range carries over, `S` counts milliseconds however many digits it has, and text after
 * the pattern is ignored.
 */
import { excerpt } from '../../base/excerpt.ts';
import { KtsError } from '../../base/kts-error.ts';
import { DAY_MS, MAX_DATE_MS } from '../../base/time-zone.ts';
import { epochDay, MONTHS, WEEKDAYS } from './calendar.ts';
import { DataError } from './data-error.ts';
import { type PatternPart, patternParts } from './date-format.ts';

type Slot = 'year' | 'month' | 'day' | 'hour' | 'halfDay' | 'minute' | 'second' | 'ms' | 'offsetMinutes' | 'weekday';

interface Step {
  /** Sticky. The first group is the field's text. */
  readonly regex: RegExp;
  readonly slot?: Slot;
  readonly read?: (text: string) => number;
}

const NUMERIC: Readonly<Record<string, readonly [Slot, (value: number) => number]>> = {
  y: ['year', Number],
  M: ['month', Number],
  d: ['day', Number],
  H: ['hour', Number],
  k: ['hour', (hour) => (hour === 24 ? 0 : hour)],
  K: ['hour', Number],
  h: ['hour', (hour) => (hour === 12 ? 0 : hour)],
  m: ['minute', Number],
  s: ['second', Number],
  S: ['ms', Number],
};
const ISO_OFFSETS = ['', '[0-5]\\d', ':[0-5]\\d'].map((minutes) => `Z|[+-](?:[01]\\d|2[0-3])${minutes}`);
/** Zone names other than UTC and GMT are ambiguous, and do not match. */
const GENERAL_OFFSET = '[+-](?:[01]\\d|2[0-3])[0-5]\\d|GMT[+-](?:[01]?\\d|2[0-3]):[0-5]\\d|GMT(?![+-])|UTC';

function isNumeric(part: PatternPart | undefined): boolean {
  return typeof part === 'object' && part.letter in NUMERIC && (part.letter !== 'M' || part.width < 3);
}

function offsetMinutes(text: string): number {
  const [, sign, hours = 0, minutes = 0] = /([+-])(\d\d?):?(\d\d)?/.exec(text) ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
}

function nameStep(slot: Slot, names: readonly string[]): Step {
  const short = names.map((name) => name.slice(0, 3).toLowerCase());
  return {
    regex: new RegExp(`(${[...names, ...short].join('|')})`, 'iy'),
    slot,
    read: (text) => short.indexOf(text.slice(0, 3).toLowerCase()) + 1,
  };
}

function stepOf(part: PatternPart, next: PatternPart | undefined): Step | undefined {
  if (typeof part === 'string') return { regex: new RegExp(part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'y') };
  const { letter, width } = part;
  // The century of a two-digit year depends on the current date.
  if (letter === 'y' && width < 3) return undefined;
  const numeric = NUMERIC[letter];
  if (numeric !== undefined && isNumeric(part)) {
    // The width counts only between adjacent numbers.
    const regex = new RegExp(isNumeric(next) ? `(\\d{${width}})` : '[ \\t]*(-?\\d{1,9})(?!\\d|E-?\\d)', 'y');
    return { regex, slot: numeric[0], read: (text) => numeric[1](Number(text)) };
  }
  if (letter === 'M') return nameStep('month', MONTHS);
  if (letter === 'E') return nameStep('weekday', WEEKDAYS);
  if (letter === 'a') return nameStep('halfDay', ['AM', 'PM']);
  if (!'XZz'.includes(letter)) return undefined;
  const regex = new RegExp(`[ \\t]*(${letter === 'X' ? ISO_OFFSETS[width - 1] : GENERAL_OFFSET})`, 'y');
  return { regex, slot: 'offsetMinutes', read: offsetMinutes };
}

/** Returns a function from text to epoch milliseconds. Throws for a pattern that kts cannot parse exactly as Java does. */
export function dateParser(pattern: string): (text: string) => number {
  const parts = patternParts(pattern);
  const has = (letters: string): boolean =>
    parts.some((part) => typeof part === 'object' && letters.includes(part.letter));
  const unsupported = (field: string): KtsError =>
    new KtsError(`kts cannot parse dates with ${field} in the pattern ${pattern}`);
  if (has('E') && !has('d')) throw unsupported('E but without d');
  if (has('a') && has('Hk')) throw unsupported('both a and a 24-hour field');
  const steps = parts.map((part, index) => {
    const step = stepOf(part, parts[index + 1]);
    if (step !== undefined || typeof part === 'string') return step as Step;
    throw unsupported(part.letter.repeat(part.width));
  });
  return (text) => {
    const time = {
      year: 1970,
      month: 1,
      day: 1,
      hour: 0,
      halfDay: 1,
      minute: 0,
      second: 0,
      ms: 0,
      offsetMinutes: 0,
      weekday: 0,
    };
    let at = 0;
    for (const { regex, slot, read } of steps) {
      regex.lastIndex = at;
      const match = regex.exec(text);
      if (match === null) throw new DataError(`'${excerpt(text)}' does not match the date pattern ${pattern}`);
      if (slot !== undefined && read !== undefined) time[slot] = read(match[1] as string);
      at = regex.lastIndex;
    }
    const minutes = (time.hour + 12 * (time.halfDay - 1)) * 60 + time.minute - time.offsetMinutes;
    const ms = epochDay(time) * DAY_MS + (minutes * 60 + time.second) * 1000 + time.ms;
    if (!(Math.abs(ms) <= MAX_DATE_MS)) throw new DataError(`the date '${excerpt(text)}' is out of range`);
    return ms;
  };
}
