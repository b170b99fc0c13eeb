/**
 * The comparison of values that filters and SQL share. docs/guides/records/queries.md states its rules. A value is
 * what `JsonDocument` returns, and an operand is the other side of the comparison, prepared once for all records.
 * Values that cannot be compared are an error, not false. `try(condition)` makes that error null.
 */

import { excerpt } from '../../../base/excerpt.ts';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { printable } from '../../../base/printable.ts';
import { type TimeZone, UTC } from '../../../base/time-zone.ts';
import { epochMillisOf } from '../time.ts';
import {
  compareMoments,
  instantOfMoment,
  type Moment,
  momentOf,
  momentsOf,
  type TimeContext,
  writtenMoment,
} from './moment.ts';
import { compareNumbers, type ExactNumber, isCode, LongNumber, nearestDouble, numberKey, numberOf } from './number.ts';

export type Relation = '=' | '<' | '<=' | '>' | '>=';
export type ValueTest = (value: unknown) => boolean;

export interface Operand {
  /** `number` and `boolean` are written without quotes. */
  readonly type: 'number' | 'boolean' | 'text';
  readonly text: string;
  /** Also set for text that holds a number. */
  readonly number: ExactNumber | undefined;
  readonly moments: readonly Moment[];
}

export function operandOf(text: string, hasQuotes: boolean, context: TimeContext): Operand {
  const number = numberOf(text);
  const isBoolean = text === 'true' || text === 'false';
  const type = hasQuotes ? 'text' : number !== undefined ? 'number' : isBoolean ? 'boolean' : 'text';
  return { type, text, number, moments: momentsOf(text, context) };
}

/** Returns whether only the identical text equals the operand. */
export function isPlainText({ type, number, moments }: Operand): boolean {
  return type === 'text' && number === undefined && moments.length === 0;
}

/** Returns a string as it is, and any other value as JSON. */
export function textOf(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

const SURROGATE = /[\ud800-\udfff]/;

/** Compares by code point, as SQLite does. JavaScript's operators put emoji before full-width punctuation. */
function compareText(a: string, b: string): number {
  if (a === b) return 0;
  if (SURROGATE.test(a) || SURROGATE.test(b)) return Buffer.compare(Buffer.from(a), Buffer.from(b)) || (a < b ? -1 : 1);
  return a < b ? -1 : 1;
}

function compareAsTimes(value: unknown, moments: readonly Moment[]): number | undefined {
  const moment = moments.length === 0 ? undefined : momentOf(epochMillisOf(value) ?? value);
  const other = moment && moments.find(({ kind }) => kind === moment.kind);
  return moment && other && compareMoments(moment, other);
}

/** Text such as `2026-03` or `2026-W10` is in the order of time even as text. */
const STARTS_WITH_YEAR = /^\d{4}-/;

/** As in DuckDB, `true` is 1 and `false` is 0. */
function truthOf(value: unknown): ExactNumber | undefined {
  const word = typeof value === 'object' ? '' : String(value).toLowerCase();
  return word === 'true' ? 1 : word === 'false' ? 0 : numberOf(value);
}

/** Returns -1, 0 or 1, or undefined if the value cannot be ordered with the operand. */
function compare(value: unknown, { type, text, number, moments }: Operand): number | undefined {
  if (typeof value === 'number' && number !== undefined) return compareNumbers(value, number);
  // SQLite holds a boolean as text.
  const isBoolean = typeof value === 'boolean' || (type === 'number' && (value === 'true' || value === 'false'));
  if (type === 'boolean' || isBoolean) {
    const actual = truthOf(value);
    const wanted = truthOf(text);
    return actual === undefined || wanted === undefined ? undefined : compareNumbers(actual, wanted);
  }
  const areTexts = typeof value === 'string' && type === 'text';
  const actual = number === undefined ? undefined : numberOf(value);
  if (actual !== undefined && number !== undefined) {
    return areTexts ? compareText(value, text) : compareNumbers(actual, number);
  }
  const order = compareAsTimes(value, moments);
  if (order !== undefined || !areTexts) return order;
  const isTime = moments.length > 0 && number === undefined;
  if (isTime) return STARTS_WITH_YEAR.test(value) ? compareText(value, text) : undefined;
  // Ordered as text, words such as `last week` would come after every date.
  const isDateAndWord = STARTS_WITH_YEAR.test(value) && /^\p{L}/u.test(text) && writtenMoment(value) !== undefined;
  return isDateAndWord ? undefined : compareText(value, text);
}

/** Like `compare`, but any value can be unequal to text. The exception is a number, which may mean the operand's time. */
function equals(value: unknown, operand: Operand): boolean | undefined {
  const order = compare(value, operand);
  // Without quotes, 007 is the number 7, but it also finds the code that is written the same way.
  if (order === 0 && (isCode(value) || (operand.type === 'text' && isCode(operand.text))))
    return value === operand.text;
  if (order !== undefined) return order === 0;
  const mayBeTime = typeof value !== 'string' && operand.moments.length > 0 && numberOf(value) !== undefined;
  return operand.type !== 'text' || mayBeTime ? undefined : textOf(value) === operand.text;
}

/** Supplies the result of a test for a value that cannot be compared with the operand. */
export type Incomparable = (value: unknown, operand: Operand) => boolean;

const MAX_SHOWN_LENGTH = 40;

/** A value of a record cannot be ordered or computed with. Other records may still give a result. */
export class IncomparableError extends KtsError {
  readonly value: unknown;
  /** The message without the general advice on how to skip the value. */
  readonly problem: string;

  /** `describe` gets the value as shortened JSON. */
  constructor(value: unknown, describe: (shown: string) => string, advice?: string) {
    const problem = printable(describe(excerpt(JSON.stringify(value), MAX_SHOWN_LENGTH)));
    const message = `${problem}; ${advice ?? 'to skip such records, put the comparison in try(...)'}`;
    super(message, { exitCode: EXIT.usage });
    this.value = value;
    this.problem = advice === undefined ? problem : message;
  }
}

/** `subject` is the field or expression as the user wrote it. */
export function incomparable(
  subject: string,
  value: unknown,
  { type, text, number, moments }: Operand,
): IncomparableError {
  const other = type === 'text' ? `'${text}'` : text;
  const lacksUnit = number === undefined && moments.length > 0 && numberOf(value) !== undefined;
  const advice = lacksUnit
    ? 'no schema says whether it counts days, microseconds or another unit; compare it with a number'
    : undefined;
  return new IncomparableError(value, (shown) => `cannot compare ${subject} ${shown} with ${other}`, advice);
}

/** Makes such a value an error. */
export function rejecting(subject = 'the value'): Incomparable {
  return (value, operand) => {
    throw incomparable(subject, value, operand);
  };
}

const HOLDS: Readonly<Record<Relation, (order: number) => boolean>> = {
  '=': (order) => order === 0,
  '<': (order) => order < 0,
  '<=': (order) => order <= 0,
  '>': (order) => order > 0,
  '>=': (order) => order >= 0,
};

/** Ordered as text, such a date would select records by chance. */
export const AMBIGUOUS_DATE: RegExp = /^\d\d?([./-])\d\d?\1(?:19|20)\d\d(?: \d\d?:|$)/;

/** Null never passes. Callers that negate the test must treat null as unknown, as SQL does. */
export function relationTest(relation: Relation, operand: Operand, otherwise = rejecting()): ValueTest {
  const { text } = operand;
  if (relation === '=') {
    const test: ValueTest = (value) => value !== null && (equals(value, operand) ?? otherwise(value, operand));
    return isPlainText(operand) ? (value) => (typeof value === 'string' ? value === text : test(value)) : test;
  }
  if (AMBIGUOUS_DATE.test(text)) {
    throw new KtsError(`the order of day and month in '${text}' is ambiguous; write the date as 2026-01-31`, {
      exitCode: EXIT.usage,
    });
  }
  const holds = HOLDS[relation];
  return (value) => {
    if (value === null) return false;
    const order = compare(value, operand);
    return order === undefined ? otherwise(value, operand) : holds(order);
  };
}

/**
 * Tests whether a value equals one of the operands, without trying each text and number of a long list. `otherwise`
 * decides if none is equal and one cannot be compared.
 */
export function listTest(operands: readonly Operand[], otherwise = rejecting()): ValueTest {
  if (operands.length === 1) return relationTest('=', operands[0] as Operand, otherwise);
  const texts = new Set(operands.map(({ text }) => text));
  const byNumber = Map.groupBy(operands, ({ number }) => (number === undefined ? undefined : nearestDouble(number)));
  const notTexts = operands.filter((operand) => !isPlainText(operand));
  const notNumbers = notTexts.filter(({ number }) => number === undefined);
  const equalsAny = (value: unknown, candidates: readonly Operand[]) => {
    let unknown: Operand | undefined;
    for (const operand of candidates) {
      const isEqual = equals(value, operand);
      if (isEqual) return true;
      if (isEqual === undefined) unknown ??= operand;
    }
    return unknown !== undefined && otherwise(value, unknown);
  };
  return (value) => {
    const number = numberOf(value);
    if (number !== undefined) {
      return equalsAny(value, byNumber.get(nearestDouble(number)) ?? []) || equalsAny(value, notNumbers);
    }
    if (typeof value === 'string') return texts.has(value) || equalsAny(value, notTexts);
    return value !== null && equalsAny(value, operands);
  };
}

/** Returns whether a value is neither a number nor a time. */
export function isOtherText(value: unknown): boolean {
  return numberOf(value) === undefined && momentOf(value) === undefined;
}

/** Orders two values of records, neither of which is null. Strings that hold numbers are ordered as numbers. */
export function areInOrder(
  relation: Relation,
  a: unknown,
  b: unknown,
  [rejectA, rejectB]: readonly [Incomparable, Incomparable],
): boolean {
  if (typeof a === 'number' && typeof b === 'number') return HOLDS[relation](compareNumbers(a, b));
  const operandLike = (value: unknown): Operand => {
    const number = numberOf(value);
    const moment = momentOf(epochMillisOf(value) ?? value);
    return {
      type: number === undefined ? 'text' : 'number',
      text: textOf(value),
      number,
      moments: moment ? [moment] : [],
    };
  };
  const isBlankBound = b === '' && !isOtherText(a);
  const order = isBlankBound ? undefined : compare(a, operandLike(b));
  if (order !== undefined) return HOLDS[relation](order);
  // Both may be codes, of which only some consist of digits.
  if (
    typeof a === 'string' &&
    typeof b === 'string' &&
    a !== '' &&
    b !== '' &&
    (writtenMoment(a) ?? writtenMoment(b)) === undefined
  )
    return HOLDS[relation](compareText(a, b));
  return isOtherText(b) ? rejectB(b, operandLike(a)) : rejectA(a, operandLike(b));
}

/** The first characters of sort keys. */
export const SORT_CLASS = { lowText: '@', number: 'A', 'time-of-day': 'C', duration: 'D', text: 'E' } as const;

/**
 * Returns text that sorts as the values do. A date sorts as its milliseconds since 1970. Other text comes after numbers
 * and times in both directions, so that a placeholder such as "n/a" is never the largest amount.
 */
export function sortKey(value: unknown, zone: TimeZone = UTC, isDescending = false): string {
  const number = numberOf(value);
  if (number !== undefined) return SORT_CLASS.number + numberKey(number);
  const moment = typeof value === 'string' ? writtenMoment(value) : undefined;
  if (moment === undefined) return (isDescending ? SORT_CLASS.lowText : SORT_CLASS.text) + textOf(value);
  const { kind, nanos } = moment;
  const ms = instantOfMoment(moment, zone);
  const key = numberKey(nanos === 0 ? ms : new LongNumber(`${BigInt(ms) * 1_000_000n + BigInt(nanos)}e-6`));
  return SORT_CLASS[kind === 'date-time' ? 'number' : kind] + key;
}
