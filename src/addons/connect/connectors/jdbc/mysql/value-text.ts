/** Turns Connect's values into MySQL's input text. No number passes through a float, and no time through the worker's zone. */
import { DAY_MS } from '../../../../../base/time-zone.ts';
import { DataError } from '../../../data/data-error.ts';
import { LogicalType, type Schema } from '../../../data/schema.ts';
import type { Value } from '../../../data/value.ts';
import { mismatch } from '../mismatch.ts';
import type { Formatter } from '../sink/sink-dialect.ts';
import type { SinkSettings } from '../sink/sink-settings.ts';
import { DEBEZIUM_TIMES, timeOfDayText } from '../sink/time-values.ts';
import {
  bitsFormatter,
  epochMs,
  float32Text,
  jsonFormatter,
  primitiveText,
  variableDecimalText,
} from '../sink/values.ts';
import { dateText, MS_NS, timestampText } from '../time-text.ts';

export const TEMPORAL_TYPE: RegExp = /^(?:date|time)/;
export const NUMBER_TYPE: RegExp = /^(?:(?:tiny|small|medium|big)?int|decimal|float|double|year|bit)\b/;
export const BINARY_TYPE: RegExp = /^\w*(?:binary|blob)\b/;
export const ZONED_TIMESTAMP = 'io.debezium.time.ZonedTimestamp';

const ZONED_TEXT = /^(\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d)?)(\.\d+)?(Z|[+-]\d\d:\d\d)$/;

function scalarText(value: Value): string {
  if (typeof value !== 'string') return primitiveText(value);
  if (value.isWellFormed()) return value;
  throw new DataError('the text contains a lone surrogate, which MySQL cannot store');
}

/** MySQL does not read the Z of ISO 8601, and MariaDB reads no offset. */
function utcText(value: Value): string {
  const [, time, fraction = '', offset] = ZONED_TEXT.exec(scalarText(value)) ?? [];
  const ms = Date.parse(`${time}${offset}`);
  if (Number.isNaN(ms)) return mismatch("a time within MySQL's range");
  return new Date(ms).toISOString().slice(0, -5).replace('T', ' ') + fraction;
}

function debeziumTime({ name }: Schema): Formatter | undefined {
  if (name === ZONED_TIMESTAMP) return utcText;
  if (/^io\.debezium\.time\.(?:Iso|ZonedTime)/.test(name ?? '')) return (value) => scalarText(value).replace(/Z$/, '');
  return DEBEZIUM_TIMES.get(name);
}

/** `type` is the type of the column that receives the values. */
export function createFormatter(schema: Schema, type: string, { flavor, timeZone, dateZone }: SinkSettings): Formatter {
  // Confluent's sink stores Debezium's times as the numbers that they are, unless the column is made for times.
  const wantsTime =
    TEMPORAL_TYPE.test(type) || (flavor === 'debezium' && schema.type !== 'string' && !NUMBER_TYPE.test(type));
  const time = wantsTime ? debeziumTime(schema) : undefined;
  if (time !== undefined) return time;
  switch (schema.name) {
    case LogicalType.date:
      return (value) => dateText(Math.floor((epochMs(value) + dateZone(epochMs(value))) / DAY_MS));
    case LogicalType.time:
      return (value) => timeOfDayText(value, timeZone).slice(0, -6);
    case LogicalType.timestamp:
      return (value) => timestampText(BigInt(epochMs(value) + timeZone(epochMs(value))) * MS_NS).replace(/0{6}$/, '');
    case 'io.debezium.data.VariableScaleDecimal':
      return variableDecimalText;
    case 'io.debezium.data.Bits': {
      if (BINARY_TYPE.test(type)) return scalarText;
      const digits = bitsFormatter(schema);
      return NUMBER_TYPE.test(type) ? (value) => String(BigInt(`0b0${digits(value)}`)) : digits;
    }
  }
  if (schema.type === 'map' || schema.type === 'array') return jsonFormatter(scalarText);
  if (schema.type === 'boolean' && type !== 'json') return (value) => (value ? '1' : '0');
  return schema.type === 'float32' && !/^(?:float|double)/.test(type) ? float32Text : scalarText;
}
