/**
 * The parser for every time and duration that users give to kts. It accepts only forms that have a single meaning:
 * `01/12/2026` is rejected, because it is January in some countries and December in others.
 */

const UNIT_MS = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 } as const;

/** The absolute forms that `parseDateTime` accepts, for error messages. */
export const DATE_TIME_FORMS = '2026-01-31, 2026-01-31T12:00, 2026-01-31T12:00:00Z, or milliseconds since 1970';

/** Parses an ISO 8601 duration of days or smaller units (`PT1H30M`, `P1DT2H`, `-PT5S`) to milliseconds, as Java does. */
export function parseDuration(text: string): number | undefined {
  const pattern = /^([-+]?)P(?:([-+]?\d+)D)?(?:T(?:([-+]?\d+)H)?(?:([-+]?\d+)M)?(?:([-+]?\d+(?:\.\d{1,9})?)S)?)?$/i;
  const match = pattern.exec(text);
  if (match === null || /[pt]$/i.test(text)) return undefined;
  const [, sign, days, hours, minutes, seconds] = match;
  const ms = Number(days ?? 0) * UNIT_MS.d + Number(hours ?? 0) * UNIT_MS.h + Number(minutes ?? 0) * UNIT_MS.m;
  const total = ms + Math.floor(Number(seconds ?? 0) * 1000);
  return sign === '-' ? -total : total;
}

/** Parses a timeout or an interval: any form of `parseSpan`, or a plain number of milliseconds. */
export function parsePeriod(text: string): number | undefined {
  const match = /^(\d+(?:\.\d+)?)(ms|s|m|h)?$/.exec(text.trim());
  if (match !== null) return Number(match[1]) * UNIT_MS[(match[2] ?? 'ms') as keyof typeof UNIT_MS];
  const ms = parseSpan(text);
  return ms !== undefined && ms >= 0 ? ms : undefined;
}

/** Abbreviates `10 minutes ago` to `10m` and `2 days` to `2d`. Returns any other text unchanged. */
function abbreviate(text: string): string {
  const match = /^(\d+(?:\.\d+)?)\s*(ms|[smhdw])?(?:ec|econd|in|inute|our|ay|eek)?s?(?:\s+ago)?$/.exec(text.trim());
  return match?.[2] === undefined ? text : `${match[1]}${match[2]}`;
}

/** Parses `10m`, `1h30m`, `2d`, `500ms`, `10 minutes ago` or `PT10M` to milliseconds. A number without a unit is invalid. */
export function parseSpan(input: string): number | undefined {
  const text = abbreviate(input);
  const iso = parseDuration(text);
  if (iso !== undefined) return iso;
  if (!/^(?:\d+(?:\.\d+)?(?:ms|[smhdw]))+$/.test(text)) return undefined;
  let ms = 0;
  for (const [, number, unit] of text.matchAll(/(\d+(?:\.\d+)?)(ms|[smhdw])/g)) {
    ms += Number(number) * UNIT_MS[unit as keyof typeof UNIT_MS];
  }
  return Math.round(ms);
}

/** Returns whether a number is in the range that milliseconds since 1970 have from 2001 to 2286. */
export function looksLikeEpochMillis(value: number): boolean {
  return value >= 1e12 && value < 1e13;
}

/** Returns whether a number is in the range that seconds since 1970 have from 2001 to 2099. */
export function looksLikeEpochSeconds(value: number): boolean {
  return value >= 1e9 && value < 4_102_444_800;
}

const MONTHS = 'january february march april may june july august september october november december'.split(' ');

const CLOCK = String.raw`(?<hour>\d{1,2}):(?<minute>\d{2})(?::(?<second>\d{2})(?:[.,](?<fraction>\d{1,9}))?)?(?: ?(?<half>[AP]M))?`;
/** Abbreviations such as CST and IST are not accepted, because each of them names several time zones. */
const ZONE = String.raw`(?: ?(?<zone>Z|(?:UTC|GMT)?[+-]\d{2}(?::?\d{2})?|UTC|GMT))?`;
/** Java appends `[Europe/Berlin]` to the offset, and JavaScript `(Central European Standard Time)`. */
const ZONE_NAME = String.raw`(?:(?<=Z|[+-]\d{2}:?\d{2}) ?(?:\[[\w/+-]+\]|\([\w ]+\)))?`;
const TIME = `(?:(?:T|,? )${CLOCK}${ZONE}${ZONE_NAME})?`;
const WEEKDAY = '(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?';

/** Each form either starts with the year or spells out the month. The expressions are compiled on first use. */
const DATE_FORMS = [
  String.raw`(?<year>\d{4}|\+\d{6})(?<separator>[-/.])(?<month>\d{1,2})\k<separator>(?<day>\d{1,2})${TIME}`,
  String.raw`${WEEKDAY}(?<day>\d{1,2})[ -](?<month>[a-z]{3,9})[ -](?<year>\d{4})${TIME}`,
  String.raw`${WEEKDAY}(?<month>[a-z]{3,9}) (?<day>\d{1,2}),? (?<year>\d{4})${TIME}`,
  // The output of date(1).
  String.raw`${WEEKDAY}(?<month>[a-z]{3}) {1,2}(?<day>\d{1,2}) ${CLOCK}${ZONE} (?<year>\d{4})`,
].map((form) => new RegExp(`^${form}$`, 'i'));

/** The form of `Date.toISOString`, which every exported record has. */
const CANONICAL = /^\d{4}-\d{2}-(?:[01]\d|2[0-8])T\d{2}:\d{2}:\d{2}\.\d{3}Z$/;

/** The time zone of a time that does not name one. */
export type DefaultZone = 'local' | 'utc';

/**
 * Parses an absolute time to milliseconds since 1970: a date with an optional time and zone, 13 digits of milliseconds,
 * or `@` followed by seconds. Returns undefined for an ambiguous form and for a date that does not exist.
 */
export function parseDateTime(input: string, defaultZone: DefaultZone): number | undefined {
  if (CANONICAL.test(input)) return validTime(Date.parse(input));
  const text = input.trim();
  if (/^\d+$/.test(text)) return looksLikeEpochMillis(Number(text)) ? Number(text) : undefined;
  if (/^@\d{1,11}(?:\.\d+)?$/.test(text)) return Math.round(Number(text.slice(1)) * 1000);
  for (const form of DATE_FORMS) {
    const fields = form.exec(text)?.groups;
    if (fields !== undefined) return toEpochMillis(fields, defaultZone);
  }
  return undefined;
}

type DateFields = Readonly<Record<string, string | undefined>>;

function toEpochMillis(fields: DateFields, defaultZone: DefaultZone): number | undefined {
  const { year = '', month = '', day = '', minute = '00', second = '00', fraction = '' } = fields;
  const monthNumber = /^\d/.test(month) ? month : MONTHS.findIndex((name) => name.startsWith(month.toLowerCase())) + 1;
  const date = `${year}-${twoDigits(monthNumber)}-${twoDigits(day)}`;
  // Date.parse accepts June 31 as July 1.
  const midnightMs = Date.parse(`${date}T00:00Z`);
  if (new Date(midnightMs).getUTCDate() !== Number(day)) return undefined;
  const hour = hourOfDay(fields);
  if (hour === undefined) return undefined;
  const time = `${twoDigits(hour)}:${minute}:${second}.${fraction.padEnd(3, '0').slice(0, 3)}`;
  return validTime(Date.parse(`${date}T${time}${zoneSuffix(fields['zone'], defaultZone)}`));
}

function hourOfDay({ hour = '0', half }: DateFields): number | undefined {
  if (half === undefined) return Number(hour);
  return Number(hour) > 12 ? undefined : (Number(hour) % 12) + (half.toUpperCase() === 'PM' ? 12 : 0);
}

function zoneSuffix(zone: string | undefined, defaultZone: DefaultZone): string {
  if (zone === undefined) return defaultZone === 'utc' ? 'Z' : '';
  const offset = /([+-]\d{2}):?(\d{2})?$/.exec(zone);
  return offset === null ? 'Z' : `${offset[1]}:${offset[2] ?? '00'}`;
}

function twoDigits(value: string | number): string {
  return String(value).padStart(2, '0');
}

function validTime(ms: number): number | undefined {
  return Number.isNaN(ms) ? undefined : ms;
}

/**
 * Parses a time that may be relative to `nowMs`: any form of `parseDateTime` (local time by default), an age such as
 * `10m`, the start of `today` or `yesterday`, or a time of day such as `14:30`, which means its latest occurrence.
 */
export function parseTime(text: string, nowMs: number): number | undefined {
  const ageMs = parseSpan(text);
  if (ageMs !== undefined) return nowMs - ageMs;
  const date = new Date(nowMs);
  const daysAgo = ['today', 'yesterday'].indexOf(text.toLowerCase());
  if (daysAgo >= 0) {
    date.setDate(date.getDate() - daysAgo);
    return date.setHours(0, 0, 0, 0);
  }
  if (!/^\d{1,2}:\d{2}(?::\d{2})?$/.test(text)) return parseDateTime(text, 'local');
  const [hours = 0, minutes = 0, seconds = 0] = text.split(':').map(Number);
  if (hours > 23 || minutes > 59 || seconds > 59) return undefined;
  if (date.setHours(hours, minutes, seconds, 0) > nowMs) date.setDate(date.getDate() - 1);
  return date.getTime();
}
