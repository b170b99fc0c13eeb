/**
 * The Parquet types of Debezium's logical types. A UUID stays text, because Spark rejects a file with Parquet's UUID type.
 * A decimal without a fixed scale is exact text, because every DECIMAL type would round or reject some of its values.
 */
import type { GrowingBytes } from '../../../../../admin/records/tables/growing-bytes.ts';
import {
  addInt64,
  addText,
  clockElement,
  type ParquetType,
  TEXT_ELEMENT,
} from '../../../../../admin/records/tables/parquet-values.ts';
import { DAY_MS } from '../../../../../base/time-zone.ts';
import { tryOr } from '../../../../../base/try-or.ts';
import { DataError } from '../../../data/data-error.ts';
import type { Schema } from '../../../data/schema.ts';
import type { Value } from '../../../data/value.ts';
import { mismatch } from '../../jdbc/mismatch.ts';
import { DEBEZIUM_TIME_TYPES, type TimeType } from '../../jdbc/sink/time-values.ts';
import { integer, variableDecimalText } from '../../jdbc/sink/values.ts';
import { MS_NS } from '../../jdbc/time-text.ts';

export interface LeafWriter {
  readonly leaf: ParquetType['element'];
  readonly add: (out: GrowingBytes, value: Value) => void;
}

/** DuckDB reads these numbers and their negations as infinity. */
const MAX_INT32 = 2n ** 31n - 1n;
const MAX_INT64 = 2n ** 63n - 1n;
const JSON_ELEMENT: LeafWriter['leaf'] = { type: 'BYTE_ARRAY', converted_type: 'JSON' };
const MICRO_NS = 1000n;
const ZONED_TIMESTAMP = /^([+-]\d{4,6}|\d{4})(-\d\d-\d\dT\d\d:\d\d(?::\d\d)?)(?:\.(\d{1,6})0*)?(Z|[+-]\d\d:\d\d)$/;

function infinity(text: string | undefined, max: bigint): bigint | undefined {
  if (text === 'infinity') return max;
  return text === '-infinity' ? -max : undefined;
}

function zonedMicros(text: string): bigint {
  const [, year = '', time, fraction = '', zone] = ZONED_TIMESTAMP.exec(text) ?? [];
  // JavaScript needs six digits in a year with a sign.
  const ms = Date.parse(`${year.replace(/(?<=[+-])\d+/, (digits) => digits.padStart(6, '0'))}${time}${zone}`);
  if (time === undefined || Number.isNaN(ms)) return mismatch('a time in ISO 8601 with at most microseconds');
  return BigInt(ms) * 1000n + BigInt(fraction.padEnd(6, '0'));
}

function clockWriter(
  type: 'TIME' | 'TIMESTAMP',
  isAdjustedToUTC: boolean,
  unitNs: bigint,
  toUnits: (value: Value) => bigint,
): LeafWriter {
  const dayUnits = (BigInt(DAY_MS) * MS_NS) / unitNs;
  const [min, max] = type === 'TIME' ? [0n, dayUnits] : [-MAX_INT64, MAX_INT64];
  return {
    leaf: clockElement(type, isAdjustedToUTC, unitNs === MICRO_NS ? 'MICROS' : 'NANOS'),
    add(out, value) {
      const units = toUnits(value);
      if (units < min || units > max) {
        throw new DataError(`the value is outside the range of Parquet's ${type}; cast the field to a string`);
      }
      addInt64(out, units);
    },
  };
}

/** Milliseconds become microseconds, so that a column keeps its type when a migration changes its precision. */
function timeWriter({ kind, unitNs, infinite }: TimeType): LeafWriter {
  const fileUnitNs = unitNs < MICRO_NS ? unitNs : MICRO_NS;
  if (kind !== 'date') {
    return clockWriter(kind === 'time' ? 'TIME' : 'TIMESTAMP', false, fileUnitNs, (value) => {
      const number = integer(value);
      return infinity(infinite?.get(number), MAX_INT64) ?? (number * unitNs) / fileUnitNs;
    });
  }
  return {
    leaf: { type: 'INT32', converted_type: 'DATE' },
    add(out, value) {
      const days = integer(value);
      out.length = out.reserve(4) + 4;
      out.view.setInt32(out.length - 4, Number(infinity(infinite?.get(days), MAX_INT32) ?? days), true);
    },
  };
}

/** Debezium's TOAST placeholder and the empty text in a delete are not JSON, and would make readers reject the file. */
function validJson(text: string): string {
  return tryOr(() => JSON.parse(text), undefined) === undefined ? JSON.stringify(text) : text;
}

/** Returns undefined for any other schema. The Cast transform changes a schema's type, but keeps its name. */
export function debeziumWriter({ name = '', type }: Schema): LeafWriter | undefined {
  const time = DEBEZIUM_TIME_TYPES.get(name);
  if (time !== undefined) return type.startsWith('int') ? timeWriter(time) : undefined;
  switch (name) {
    case 'io.debezium.time.ZonedTimestamp':
      return clockWriter(
        'TIMESTAMP',
        true,
        MICRO_NS,
        (value) => infinity(String(value), MAX_INT64) ?? zonedMicros(String(value)),
      );
    case 'io.debezium.time.ZonedTime':
      return clockWriter('TIME', true, MICRO_NS, (value) => zonedMicros(`1970-01-01T${value}`));
    case 'io.debezium.data.Json':
      return { leaf: JSON_ELEMENT, add: (out, value) => addText(out, validJson(String(value))) };
    case 'io.debezium.data.VariableScaleDecimal':
      return { leaf: TEXT_ELEMENT, add: (out, value) => addText(out, variableDecimalText(value)) };
    default:
      return undefined;
  }
}
