/** Java's GregorianCalendar in UTC. Unlike JavaScript's calendar, it is Julian before 15 October 1582. */
import { DAY_MS } from '../time-zone.ts';

export const MONTHS: readonly string[] =
  'January February March April May June July August September October November December'.split(' ');
export const WEEKDAYS: readonly string[] = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');

const FIRST_GREGORIAN_DAY = -141_427;
/** The epoch day of 1 March of the year 0 in the Julian calendar. */
const JULIAN_ORIGIN = -719_470;
const DAYS_IN_FOUR_YEARS = 1461;

export interface CalendarDate {
  /** The year 0 is 1 BC. */
  readonly year: number;
  /** From 1 to 12. */
  readonly month: number;
  readonly day: number;
}

export function calendarDate(days: number): CalendarDate {
  if (days >= FIRST_GREGORIAN_DAY) {
    const date = new Date(days * DAY_MS);
    return { year: date.getUTCFullYear(), month: date.getUTCMonth() + 1, day: date.getUTCDate() };
  }
  // With years that start in March, the leap day is the last day of a year.
  const year = Math.floor((4 * (days - JULIAN_ORIGIN) + 3) / DAYS_IN_FOUR_YEARS);
  const dayOfYear = days - JULIAN_ORIGIN - Math.floor((DAYS_IN_FOUR_YEARS * year) / 4);
  const month = Math.floor((5 * dayOfYear + 2) / 153);
  const day = dayOfYear - Math.floor((153 * month + 2) / 5) + 1;
  return month < 10 ? { year, month: month + 3, day } : { year: year + 1, month: month - 9, day };
}

/** The inverse of `calendarDate`. A month or day beyond its range carries over, as in Java's lenient mode. */
export function epochDay({ year, month, day }: CalendarDate): number {
  const gregorian = new Date(0).setUTCFullYear(year, month - 1, day) / DAY_MS;
  if (!(gregorian < FIRST_GREGORIAN_DAY)) return gregorian;
  const months = year * 12 + month - 3;
  const years = Math.floor(months / 12);
  const dayOfYear = Math.floor((153 * (months - years * 12) + 2) / 5) + day - 1;
  return JULIAN_ORIGIN + Math.floor((DAYS_IN_FOUR_YEARS * years) / 4) + dayOfYear;
}

/** Returns 0 for Sunday and 6 for Saturday. */
export function weekday(days: number): number {
  return (((days + 4) % 7) + 7) % 7;
}

/** Returns 0 for `January` or a prefix such as `jan`, in any case, and -1 for text that starts no month's name. */
export function monthIndex(text: string): number {
  const prefix = text.toLowerCase();
  return MONTHS.findIndex((name) => name.toLowerCase().startsWith(prefix));
}
