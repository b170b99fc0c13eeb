/**
 * The time functions. They take text in any form that filters understand, or seconds or milliseconds since 1970. They
 * work in the query's zone, and return times with their offset, so that a result means the same instant to every comparison.
 */

import { epochMillisOf, parseDateTime } from '../../../admin/records/time.ts';
import { durationText, type TimeContext, writtenMoment } from '../../../admin/records/values/moment.ts';
import { numberOf } from '../../../admin/records/values/number.ts';
import { parseSpan, UNIT_MS } from '../../../base/duration.ts';
import { excerpt } from '../../../base/excerpt.ts';
import { dateFormatter } from '../../../base/java/date-format.ts';
import { jodaParser } from '../../../base/java/date-parser.ts';
import { BoundedMap, getOrCreate } from '../../../base/maps.ts';
import { DAY_MS, instantOf, type TimeZone, zonedTimeText } from '../../../base/time-zone.ts';
import type { SqlFunction, SqlValue } from '../../../runtime/sqlite/values.ts';
import { timeAdvice } from '../conversion-advice.ts';
import { queryZone } from '../query-zone.ts';
import { sqlError } from '../sql-error.ts';
import { requireNumber, unreadable } from './numbers.ts';

export interface QueryTime extends TimeContext {
  /** Undefined for the local zone. */
  readonly zoneName: string | undefined;
}

/** A length of time. Months and days follow the calendar, so that a day may have 23 hours. */
interface Span {
  readonly months: number;
  readonly days: number;
  readonly ms: number;
}

const NONE: Span = { months: 0, days: 0, ms: 0 };
const UNITS: ReadonlyMap<string, Span> = new Map([
  ['year', { ...NONE, months: 12 }],
  ['quarter', { ...NONE, months: 3 }],
  ['month', { ...NONE, months: 1 }],
  ['week', { ...NONE, days: 7 }],
  ['day', { ...NONE, days: 1 }],
  ['hour', { ...NONE, ms: UNIT_MS.h }],
  ['minute', { ...NONE, ms: UNIT_MS.m }],
  ['second', { ...NONE, ms: UNIT_MS.s }],
  ['millisecond', { ...NONE, ms: 1 }],
]);
/** Buckets count from this Monday, as in DuckDB and TimescaleDB. */
const ORIGIN_MS = Date.UTC(2000, 0, 3);
const MAX_CACHED = 100;
const MAX_SERIES = 1_000_000;

const wallOf = (ms: number, zone: TimeZone): Date => new Date(ms + zone(ms));
const monthOf = (wall: Date): number => wall.getUTCFullYear() * 12 + wall.getUTCMonth();
export const timeText = (ms: number, zone: TimeZone): string =>
  zonedTimeText(ms, ms % 1000 === 0 ? 'second' : 'millisecond', zone);

export function readInstant(value: SqlValue, zone: TimeZone): number {
  const number = numberOf(typeof value === 'bigint' ? Number(value) : value);
  const epochMs = epochMillisOf(number);
  if (epochMs !== undefined) return Math.floor(epochMs);
  const ms = number === undefined ? parseDateTime(String(value), zone) : undefined;
  if (ms === undefined)
    throw unreadable(
      String(value),
      'is not a time',
      `${timeAdvice(String(value))}, or put the call in try(...) to get null`,
    );
  return ms;
}

/** Remembers what a function makes of its text, which is nearly always a literal. */
export function cached<Result>(parse: (text: string) => Result): (value: SqlValue) => Result {
  const results = new BoundedMap<SqlValue, Result>(MAX_CACHED);
  return (value) => getOrCreate(results, value, () => parse(String(value)));
}

const unitOf = cached((text): Span => {
  const unit = UNITS.get(text.toLowerCase().replace(/s$/, ''));
  if (unit === undefined) throw new Error(`'${excerpt(text, 40)}' is not a unit; use ${[...UNITS.keys()].join(', ')}`);
  return unit;
});

const spanOf = cached((text): Span => {
  if (!/^(?:\s*[+-]?\d+ [a-z]+)+\s*$/i.test(text) || /\d (?:[a-z]{1,2}|mins?|secs?)\b/i.test(text)) {
    const ms = parseSpan(text);
    if (ms === undefined)
      throw new Error(`'${excerpt(text, 40)}' is not an interval; write it as '1 day' or '2 hours 30 minutes'`);
    return { ...NONE, ms };
  }
  return [...text.matchAll(/(\S+) (\S+)/g)].reduce((sum, [, count, name = '']) => {
    const { months, days, ms } = unitOf(name);
    return {
      months: sum.months + months * Number(count),
      days: sum.days + days * Number(count),
      ms: sum.ms + ms * Number(count),
    };
  }, NONE);
});

/** Returns the length of an interval, in which a day has 24 hours. */
export function spanMs(interval: SqlValue): number {
  const { months, days, ms } = spanOf(interval);
  if (months !== 0)
    throw sqlError(`the interval '${interval}' has no fixed length`, 'write it in days, or add it to a time');
  return days * DAY_MS + ms;
}

function shifted(ms: number, { months, days, ms: rest }: Span, times: number, zone: TimeZone): number {
  if (months === 0 && days === 0) return ms + rest * times;
  if (!Number.isInteger(months * times)) throw new Error(`cannot add ${months * times} months; round the factor`);
  const wall = wallOf(ms, zone);
  const month = monthOf(wall) + months * times;
  wall.setUTCMonth(wall.getUTCMonth() + months * times);
  // January 31 plus a month is the last day of February.
  if (monthOf(wall) !== month) wall.setUTCDate(0);
  return instantOf(wall.getTime() + days * times * DAY_MS, zone) + rest * times;
}

/** Returns the start of the bucket that holds an instant. */
function bucketStart(ms: number, { months, days, ms: rest }: Span, zone: TimeZone): number {
  const wall = wallOf(ms, zone);
  const size = days * DAY_MS + rest;
  if (months > 0 === size > 0)
    throw new Error('a time bucket must be a positive number of either months or smaller units');
  if (months > 0) return instantOf(Date.UTC(2000, Math.floor((monthOf(wall) - 2000 * 12) / months) * months), zone);
  const startMs = ORIGIN_MS + Math.floor((wall.getTime() - ORIGIN_MS) / size) * size;
  // An hour that the clocks repeat is a bucket of its own.
  return size <= UNIT_MS.h ? ms - (wall.getTime() - startMs) : instantOf(startMs, zone);
}

/** Returns the number of whole units from one instant to another. */
function wholeUnits(unit: Span, from: number, to: number, zone: TimeZone): number {
  if (unit.ms > 0) return Math.trunc((to - from) / unit.ms);
  const start = wallOf(from, zone);
  const end = wallOf(to, zone);
  if (unit.days > 0) return Math.trunc((end.getTime() - start.getTime()) / (unit.days * DAY_MS));
  const count = Math.trunc((monthOf(end) - monthOf(start)) / unit.months);
  return Math.sign(to - shifted(from, unit, count, zone)) === -Math.sign(count) ? count - Math.sign(count) : count;
}

const dayOfYear = (wall: Date): number => Math.floor((wall.getTime() - Date.UTC(wall.getUTCFullYear())) / DAY_MS) + 1;
const isoWeekday = (wall: Date): number => wall.getUTCDay() || 7;
/** A week belongs to the year of its Thursday. */
const thursdayOf = (wall: Date): Date => new Date(wall.getTime() + (4 - isoWeekday(wall)) * DAY_MS);

const PARTS: ReadonlyMap<string, (wall: Date) => number> = new Map([
  ['century', (wall) => Math.ceil(wall.getUTCFullYear() / 100)],
  ['decade', (wall) => Math.floor(wall.getUTCFullYear() / 10)],
  ['year', (wall) => wall.getUTCFullYear()],
  ['isoyear', (wall) => thursdayOf(wall).getUTCFullYear()],
  ['quarter', (wall) => Math.floor(wall.getUTCMonth() / 3) + 1],
  ['month', (wall) => wall.getUTCMonth() + 1],
  ['week', (wall) => Math.ceil(dayOfYear(thursdayOf(wall)) / 7)],
  ['day', (wall) => wall.getUTCDate()],
  ['hour', (wall) => wall.getUTCHours()],
  ['minute', (wall) => wall.getUTCMinutes()],
  ['second', (wall) => wall.getUTCSeconds()],
  ['dow', (wall) => wall.getUTCDay()],
  ['isodow', isoWeekday],
  ['doy', dayOfYear],
]);

/** As in PostgreSQL, the hours of a duration are those beyond its whole days. */
const DURATION_PARTS: ReadonlyMap<string, (ms: number) => SqlValue> = new Map<string, (ms: number) => SqlValue>([
  ['epoch', (ms) => ms / 1000],
  ['day', (ms) => BigInt(Math.trunc(ms / DAY_MS))],
  ['hour', (ms) => BigInt(Math.trunc(ms / UNIT_MS.h) % 24)],
  ['minute', (ms) => BigInt(Math.trunc(ms / UNIT_MS.m) % 60)],
  ['second', (ms) => BigInt(Math.trunc(ms / UNIT_MS.s) % 60)],
]);

function datePart(name: SqlValue, time: SqlValue, zone: TimeZone): SqlValue {
  const key = String(name).toLowerCase().replace(/s$/, '');
  const duration = typeof time === 'string' && time.endsWith('s') ? writtenMoment(time) : undefined;
  const ofDuration = duration && DURATION_PARTS.get(key)?.(duration.wallMs + duration.nanos / 1e6);
  if (ofDuration !== undefined) return ofDuration;
  const ms = readInstant(time, zone);
  if (key === 'epoch') return ms / 1000;
  const part = PARTS.get(key);
  if (part === undefined)
    throw new Error(`'${excerpt(key, 40)}' is not a part of a time; use ${[...PARTS.keys()].join(', ')} or epoch`);
  return BigInt(part(wallOf(ms, zone)));
}

function formatterOf(pattern: string, { zone, zoneName }: QueryTime): (ms: number) => string {
  // In Java's patterns, DD is the day of the year.
  if (/%[a-z]|(?<!D)DD(?!D)|HH24/i.test(pattern.replaceAll('dd', ''))) {
    throw new Error(`date_format takes Java's patterns, such as 'yyyy-MM-dd HH:mm', not '${excerpt(pattern, 40)}'`);
  }
  return dateFormatter(pattern, { isLocal: true, zone, zoneName });
}

function parserOf(pattern: string, zone: TimeZone): (text: string) => number {
  const parse = jodaParser(pattern, zone);
  if (parse === undefined)
    throw new Error(
      `cannot parse times with '${excerpt(pattern, 40)}'; use Java's patterns, such as 'd/M/yyyy HH:mm' or 'M/d/yyyy'`,
    );
  return (text) => {
    const ms = parse(text);
    if (ms === undefined) throw unreadable(text, `does not have the form '${excerpt(pattern, 40)}'`);
    return ms;
  };
}

/** Returns the values of `generate_series` as a JSON array. */
function series(first: SqlValue, last: SqlValue, step: SqlValue, zone: TimeZone): string {
  const isOfTimes = typeof step === 'string';
  const [start, end] = [first, last].map((bound) =>
    isOfTimes ? readInstant(bound, zone) : Number(requireNumber(bound)),
  ) as [number, number];
  if (!isOfTimes && !Number.isInteger(start + Number(step)))
    throw new Error('generate_series takes whole numbers or times');
  const at = (index: number) => (isOfTimes ? shifted(start, spanOf(step), index, zone) : start + index * Number(step));
  const values: number[] = [];
  for (const sign = Math.sign(at(1) - start); sign * (end - at(values.length)) >= 0;)
    if (values.push(at(values.length)) > MAX_SERIES)
      throw new Error(`generate_series is limited to ${MAX_SERIES} values`);
  return JSON.stringify(isOfTimes ? values.map((ms) => timeText(ms, zone)) : values);
}

const zoneOf = cached(queryZone);
const wallText = (ms: number, zone: TimeZone): string =>
  wallOf(ms, zone)
    .toISOString()
    .replace(/(?:\.000)?Z$/, '');

/** As in PostgreSQL, an instant becomes the time on the zone's clocks, and a time without a zone becomes an instant. */
function atTimeZone(time: SqlValue, name: SqlValue, ownZone: TimeZone): string {
  // PostgreSQL counts such an offset westwards, and other dialects eastwards.
  if (/[+-]\d/.test(String(name)))
    throw new Error(`at time zone takes a name such as 'Asia/Shanghai', not '${excerpt(String(name), 40)}'`);
  const moment = typeof time === 'string' ? writtenMoment(time) : undefined;
  const ms = readInstant(time, zoneOf(name));
  return moment !== undefined && moment.offsetMs === undefined ? timeText(ms, ownZone) : wallText(ms, zoneOf(name));
}

/** The functions whose results are times. */
export const TIME_RESULTS: readonly string[] =
  'now to_timestamp parse_timestamp to_date date_trunc time_bucket date_add date_sub date_shift at_time_zone convert_tz'.split(
    ' ',
  );

/** The caller makes each function return null for a null argument. */
export function timeFunctions(context: QueryTime): Record<string, SqlFunction> {
  const { nowMs, zone } = context;
  const instant = (time: SqlValue) => readInstant(time, zone);
  const text = (ms: number) => timeText(ms, zone);
  const start = (time: SqlValue, span: Span) => bucketStart(instant(time), span, zone);
  const formatters = cached((pattern) => formatterOf(pattern, context));
  const parsers = cached((pattern) => parserOf(pattern, zone));
  const parts = [...UNITS.keys(), 'epoch'].filter((name) => name !== 'millisecond');
  return {
    ...Object.fromEntries(parts.map((name) => [name, (time: SqlValue) => datePart(name, time, zone)])),
    now: () => text(nowMs),
    to_timestamp: (time) => text(instant(time)),
    parse_timestamp: (time, pattern) => text(parsers(pattern)(String(time))),
    to_date: (time) => text(instant(time)).slice(0, 10),
    at_time_zone: (time, name) => atTimeZone(time, name, zone),
    convert_tz: (time, from, to) => wallText(readInstant(time, zoneOf(from)), zoneOf(to)),
    to_duration: (span) => durationText(spanMs(span)),
    instant_ms: (time) => BigInt(instant(time)),
    clock_ms: (time) => BigInt(wallOf(instant(time), zone).getTime()),
    // As in DuckDB, this converts in both directions.
    epoch_ms: (time) => (typeof time === 'bigint' ? text(Number(time)) : BigInt(instant(time))),
    series: (first, last, step) => series(first, last, step, zone),
    date_part: (name, time) => datePart(name, time, zone),
    date_format: (time, pattern) => formatters(pattern)(instant(time)),
    date_trunc: (unit, time) => text(start(time, unitOf(unit))),
    time_bucket: (span, time) => text(start(time, spanOf(span))),
    date_add: (time, span) => text(shifted(instant(time), spanOf(span), 1, zone)),
    date_sub: (time, span) => text(shifted(instant(time), spanOf(span), -1, zone)),
    date_shift: (time, span, times) => text(shifted(instant(time), spanOf(span), Number(requireNumber(times)), zone)),
    // As in DuckDB, this counts the boundaries between two times. Flink's timestampdiff counts whole units.
    date_diff: (name, from, to) => {
      const unit = unitOf(name);
      return BigInt(wholeUnits(unit, start(from, unit), start(to, unit), zone));
    },
    timestampdiff: (name, from, to) => BigInt(wholeUnits(unitOf(name), instant(from), instant(to), zone)),
  };
}
