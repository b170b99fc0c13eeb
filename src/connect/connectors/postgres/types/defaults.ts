/** The default value of a field, from the expression in the column's DEFAULT clause. */
import { Struct, type Value } from '../../../data/value.ts';
import type { ColumnType, PostgresType } from './column-type.ts';

const TYPES_WITH_DEFAULTS =
  /^(?:bit|varbit|bool|bpchar|varchar|text|numeric|float[48]|int[248]|jsonb?|xml|uuid|date|time|timestamp|timestamptz|interval)$/;
const FUNCTION_CALL = /^\(?[\w.]+\(.*\)|^(?:current_(?:timestamp|time|date)|localtime|localtimestamp)$/is;
const LITERAL = /'([^']*(?:''[^']*)*)'/;
const NUMBER = /^(?:-?\d+(?:\.\d+)?(?:e[+-]?\d+)?|NaN|-?Infinity)$/;
/** Debezium gives a column whose default calls a function a constant default, which is usually the type's zero. */
const FUNCTION_DEFAULTS: Readonly<Record<string, string>> = {
  json: '{}',
  jsonb: '{}',
  numeric: '0.0',
  uuid: '00000000-0000-0000-0000-000000000000',
};

function defaultText(expression: string, { name }: PostgresType, zero: string): string | undefined {
  if (FUNCTION_CALL.test(expression)) return FUNCTION_DEFAULTS[name] ?? zero;
  if (expression.startsWith('NULL::')) return undefined;
  const text = LITERAL.exec(expression)?.[1]?.replaceAll("''", "'") ?? expression;
  if (name === 'bool') return text.slice(0, 1);
  if (name.startsWith('int') && name !== 'interval') return /^-?\d+$/.test(text) ? text : undefined;
  return /^(?:float|numeric)/.test(name) && !NUMBER.test(text) ? undefined : text;
}

/** Returns undefined if Debezium's schema has no default for this column. */
export function defaultValue(expression: string | null, type: PostgresType, mapped: ColumnType): Value | undefined {
  if (expression === null || type.isDomain) return undefined;
  if (type.labels !== undefined) return expression.startsWith("'") ? defaultText(expression, type, '') : undefined;
  if (!type.isStandard || !TYPES_WITH_DEFAULTS.test(type.name)) return undefined;
  const text = defaultText(expression, type, mapped.zero);
  try {
    const value = text === undefined ? undefined : mapped.parse(text);
    return value instanceof Struct ? undefined : value;
  } catch {
    // The expression is a computation, not a constant of this type.
    return undefined;
  }
}
