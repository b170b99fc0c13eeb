/**
 * Turns Connect's values into PostgreSQL's input text. No number passes through a float, and no time through the
 * worker's time zone.
 */
import { DAY_MS, offsetText } from '../../../../../base/time-zone.ts';
import { tryOr } from '../../../../../base/try-or.ts';
import { DataError } from '../../../data/data-error.ts';
import { LogicalType, type Schema } from '../../../data/schema.ts';
import type { Value } from '../../../data/value.ts';
import { mismatch } from '../mismatch.ts';
import type { Formatter } from '../sink/sink-dialect.ts';
import type { SinkSettings } from '../sink/sink-settings.ts';
import { DEBEZIUM_TIMES, timeOfDayText } from '../sink/time-values.ts';
import {
  bitsFormatter,
  entries,
  epochMs,
  float32Text,
  jsonFormatter,
  primitiveText,
  structField,
  variableDecimalText,
} from '../sink/values.ts';
import { dateText, MS_NS, timestampText } from '../time-text.ts';

const TEMPORAL_TYPE = /^(?:date|interval|time(?:stamp)?(?:tz)?)\b/;
const NUMBER_TYPE = /^(?:smallint|integer|bigint|numeric|real|double precision)\b/;

function scalarText(value: Value): string {
  if (typeof value !== 'string') return primitiveText(value);
  if (!value.includes('\0') && value.isWellFormed()) return value;
  throw new DataError('the text contains a NUL character or a lone surrogate, which PostgreSQL cannot store');
}

function quoted(text: string | null): string {
  return text === null ? 'NULL' : `"${text.replace(/["\\]/g, '\\$&')}"`;
}

export function arrayLiteral(items: readonly (string | null)[]): string {
  return `{${items.map(quoted).join(',')}}`;
}

function items(value: Value): readonly Value[] {
  return Array.isArray(value) ? value : mismatch('an array');
}

function hstoreText(value: Value): string {
  return entries(value)
    .map(([key, item]) => `${quoted(scalarText(key))}=>${quoted(item === null ? null : scalarText(item))}`)
    .join(',');
}

/** Debezium sends an hstore as a JSON object of strings by default. Parsing could round a number. */
function jsonEntries(value: Value): Value {
  const parsed: unknown = tryOr(() => JSON.parse(String(value)), null);
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) return mismatch('a JSON object');
  const pairs = Object.entries(parsed);
  return pairs.every(([, item]) => item === null || typeof item === 'string')
    ? new Map(pairs)
    : mismatch('a JSON object of strings');
}

function sparseVectorText(value: Value): string {
  const pairs = entries(structField(value, 'vector')).map((pair) => pair.map(scalarText).join(':'));
  return `{${pairs.join(',')}}/${scalarText(structField(value, 'dimensions'))}`;
}

function logicalFormatter(schema: Schema, type: string, { timeZone, dateZone }: SinkSettings): Formatter | undefined {
  switch (schema.name) {
    case LogicalType.date:
      return (value) => {
        const offsetMs = dateZone(epochMs(value));
        const midnight = type === 'timestamp with time zone' ? ` 00:00:00${offsetText(offsetMs)}` : '';
        return dateText(Math.floor((epochMs(value) + offsetMs) / DAY_MS), midnight);
      };
    case LogicalType.time:
      return (value) =>
        timeOfDayText(value, timeZone) + (type === 'time with time zone' ? offsetText(timeZone(epochMs(value))) : '');
    case LogicalType.timestamp:
      // A column without a time zone ignores the offset, and so gets the time on the zone's clocks.
      return (value) => {
        const offsetMs = timeZone(epochMs(value));
        return timestampText(BigInt(epochMs(value) + offsetMs) * MS_NS, offsetText(offsetMs));
      };
    case 'io.debezium.data.VariableScaleDecimal':
      return variableDecimalText;
    case 'io.debezium.data.geometry.Point':
      return (value) => `(${scalarText(structField(value, 'x'))},${scalarText(structField(value, 'y'))})`;
    case 'io.debezium.data.SparseVector':
      return sparseVectorText;
    case 'io.debezium.data.Bits':
      return type === 'bytea' ? undefined : bitsFormatter(schema);
    case 'io.debezium.data.Json':
      return type.endsWith('hstore') ? (value) => hstoreText(jsonEntries(value)) : undefined;
    default:
      return undefined;
  }
}

/** `type` is the type of the column that receives the values. */
export function createFormatter(schema: Schema, type: string, settings: SinkSettings): Formatter {
  // Confluent's sink stores Debezium's times as the numbers that they are, unless the column is made for times.
  const wantsTime = settings.flavor === 'debezium' ? !NUMBER_TYPE.test(type) : TEMPORAL_TYPE.test(type);
  const logical = (wantsTime ? DEBEZIUM_TIMES.get(schema.name) : undefined) ?? logicalFormatter(schema, type, settings);
  if (logical !== undefined) return logical;
  if ((schema.type === 'map' || schema.type === 'array') && /^jsonb?$/.test(type)) return jsonFormatter(scalarText);
  if (schema.type === 'map') return hstoreText;
  if (schema.type === 'boolean' && /^"?bit\b/.test(type)) return (value) => (value ? '1' : '0');
  if (schema.type === 'float32' && /^(?:numeric|money|text|character|bpchar)\b/.test(type)) return float32Text;
  if (schema.type !== 'array') return scalarText;
  const format = createFormatter(schema.items, type.replace(/\[\]$/, ''), settings);
  if (/\b(?:vector|halfvec)\b/.test(type)) return (value) => `[${items(value).map(format).join(',')}]`;
  if (schema.items.type === 'array') return (value) => `{${items(value).map(format).join(',')}}`;
  return (value) => arrayLiteral(items(value).map((item) => (item === null ? null : format(item))));
}
