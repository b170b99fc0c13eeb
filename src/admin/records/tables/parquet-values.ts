/** Chooses the Parquet type of a column, and converts JSON values to that type's PLAIN encoding without losing a digit. */
import type { ParquetWriter } from 'hyparquet-writer';
import { DAY_SECONDS, isoTime, readIsoTime } from '../columns/iso-time.ts';
import { byteSet, MINUS, POINT, QUOTE, TRUE, ZERO } from '../json-scan.ts';
import { digitsOf, LongNumber, SAFE_DIGITS } from '../values/number.ts';
import type { GrowingBytes } from './growing-bytes.ts';
import type { TableColumn } from './table-writer.ts';

export type SchemaElement = ParquetWriter['schema'][number];

export interface ParquetType {
  readonly element: Omit<SchemaElement, 'name'> & Required<Pick<SchemaElement, 'type'>>;
  /** Gets a string without its quotes, unless the type is a BYTE_ARRAY. A boolean takes a byte until its page is written. */
  readonly add: (output: GrowingBytes, bytes: Buffer, start: number, end: number) => void;
}

export const TEXT_ELEMENT: ParquetType['element'] = { type: 'BYTE_ARRAY', converted_type: 'UTF8' };

const INT32_DIGITS = 9;
const INT64_DIGITS = 18;
/** The most that Spark, Arrow and DuckDB read as a decimal. */
export const MAX_PRECISION = 38;
const IS_BACKSLASH = byteSet(/\\/);
const POWERS_OF_TEN = Array.from({ length: SAFE_DIGITS + 1 }, (_, power) => 10 ** power);

export function addInt64(output: GrowingBytes, value: number | bigint): void {
  const at = output.reserve(8);
  output.length = at + 8;
  if (typeof value === 'bigint') output.view.setBigInt64(at, value, true);
  else {
    output.view.setInt32(at, value | 0, true);
    output.view.setInt32(at + 4, Math.floor(value / 2 ** 32), true);
  }
}

/** Reserves the length of a BYTE_ARRAY, and returns its position for `endBytes`. */
function startBytes(output: GrowingBytes): number {
  output.length = output.reserve(4) + 4;
  return output.length - 4;
}

function endBytes(output: GrowingBytes, at: number): void {
  output.view.setUint32(at, output.length - at - 4, true);
}

export function addText(output: GrowingBytes, text: string): void {
  const at = startBytes(output);
  output.text(text);
  endBytes(output, at);
}

export function addBytes(output: GrowingBytes, bytes: Buffer, start: number, end: number): void {
  const at = startBytes(output);
  output.copy(bytes, start, end);
  endBytes(output, at);
}

/** Returns the number multiplied by 10^`scale`, which must be an integer. */
function unscaled(bytes: Buffer, start: number, end: number, scale: number): number | bigint {
  let value = 0;
  let shift = scale;
  let at = bytes[start] === MINUS ? start + 1 : start;
  for (; at < end; at++) {
    const digit = (bytes[at] as number) ^ ZERO;
    if (digit < 10) value = value * 10 + digit;
    else if (bytes[at] === POINT) shift -= end - at - 1;
    else break;
  }
  value *= POWERS_OF_TEN[shift] ?? Number.NaN;
  if (at === end && value <= Number.MAX_SAFE_INTEGER) return bytes[start] === MINUS ? -value : value;
  const { isNegative, digits, exponent } = digitsOf(new LongNumber(bytes.toString('latin1', start, end)));
  return digits === '' ? 0 : BigInt(`${isNegative ? '-' : ''}${digits.padEnd(exponent + scale, '0')}`);
}

const TEXT: ParquetType = {
  element: TEXT_ELEMENT,
  add(output, bytes, start, end) {
    const at = startBytes(output);
    if (bytes[start] !== QUOTE) output.copy(bytes, start, end);
    else if (output.copy(bytes, start + 1, end - 1, IS_BACKSLASH) !== 0) {
      output.length = at + 4;
      output.text(JSON.parse(bytes.toString('utf8', start, end)));
    }
    endBytes(output, at);
  },
};

const JSON_TEXT: ParquetType = { element: { type: 'BYTE_ARRAY', converted_type: 'JSON' }, add: addBytes };

/** Returns undefined for a decimal that most readers reject or round, and that must therefore be text. */
export function decimalElement(precision: number, scale: number): ParquetType['element'] | undefined {
  if (precision > MAX_PRECISION || scale < 0 || scale > precision) return undefined;
  const decimal = { converted_type: 'DECIMAL', precision, scale } as const;
  if (precision > INT64_DIGITS) return { type: 'FIXED_LEN_BYTE_ARRAY', type_length: 16, ...decimal };
  return { type: precision > INT32_DIGITS ? 'INT64' : 'INT32', ...decimal };
}

/** Adds the digits of a decimal, which must fit the precision of its element. */
export function addDecimal(output: GrowingBytes, { type }: ParquetType['element'], digits: number | bigint): void {
  const at = output.reserve(16);
  if (type === 'INT64') addInt64(output, digits);
  else if (type === 'INT32') {
    output.view.setInt32(at, Number(digits), true);
    output.length = at + 4;
  } else {
    output.view.setBigInt64(at, BigInt(digits) >> 64n);
    output.view.setBigInt64(at + 8, BigInt(digits));
    output.length = at + 16;
  }
}

function decimal({ precision = 1, scale = 0 }: TableColumn): ParquetType {
  // The widest precision of each size, so that the files of one topic tend to have the same schema.
  const element = decimalElement(precision <= INT64_DIGITS ? INT64_DIGITS : Math.max(precision, MAX_PRECISION), scale);
  if (element === undefined) return TEXT;
  return {
    element,
    add: (output, bytes, start, end) => addDecimal(output, element, unscaled(bytes, start, end, scale)),
  };
}

/** Describes a time of 64 bits. The format requires the converted type also for a local time, and has none for nanoseconds. */
export function clockElement(
  type: 'TIME' | 'TIMESTAMP',
  isAdjustedToUTC: boolean,
  unit: 'MICROS' | 'NANOS',
): ParquetType['element'] {
  const element = { type: 'INT64', logical_type: { type, isAdjustedToUTC, unit } } as const;
  return unit === 'MICROS' ? { ...element, converted_type: `${type}_MICROS` } : element;
}

function timestamp({ hasZone = false, hasNanos = false }: TableColumn): ParquetType {
  const perSecond = hasNanos ? 1e9 : 1e6;
  return {
    element: clockElement('TIMESTAMP', hasZone, hasNanos ? 'NANOS' : 'MICROS'),
    add(output, bytes, start, end) {
      readIsoTime(bytes, start, end);
      const fraction = isoTime.nanos / (1e9 / perSecond);
      const value = isoTime.seconds * perSecond + fraction;
      const isSafe = Math.abs(value) < 2 ** 52;
      addInt64(output, isSafe ? value : BigInt(isoTime.seconds) * BigInt(perSecond) + BigInt(fraction));
    },
  };
}

export function parquetType(column: TableColumn): ParquetType {
  switch (column.type) {
    case 'boolean':
      return { element: { type: 'BOOLEAN' }, add: (output, bytes, start) => output.byte(+(bytes[start] === TRUE[0])) };
    case 'integer':
      return {
        element: { type: 'INT64' },
        add: (output, bytes, start, end) => addInt64(output, unscaled(bytes, start, end, 0)),
      };
    case 'decimal':
      return decimal(column);
    case 'double':
      return {
        element: { type: 'DOUBLE' },
        add(output, bytes, start, end) {
          output.length = output.reserve(8) + 8;
          output.view.setFloat64(output.length - 8, Number(bytes.toString('latin1', start, end)), true);
        },
      };
    case 'date':
      return {
        element: { type: 'INT32', converted_type: 'DATE' },
        add(output, bytes, start, end) {
          readIsoTime(bytes, start, end);
          output.length = output.reserve(4) + 4;
          output.view.setInt32(output.length - 4, isoTime.seconds / DAY_SECONDS, true);
        },
      };
    case 'timestamp':
      return column.hasNanos && column.exceedsNanos ? TEXT : timestamp(column);
    case 'text':
      return TEXT;
    default:
      return JSON_TEXT;
  }
}
