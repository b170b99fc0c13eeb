/**
 * Defines a config key as one row: type, default, validator, importance and update mode. Parsing, DescribeConfigs,
 * warnings and the reference are derived from the rows. Values are parsed like Kafka's ConfigDef, with the same error
 * messages. A LONG is parsed to a number: values beyond 2^53 only ever mean "unlimited", and their exact text is kept
 * separately.
 */
import { javaDoubleText } from '../base/java/double.ts';
import { javaDouble, javaInteger } from '../base/java/parse-number.ts';
import { succeeds } from '../base/try-or.ts';
import { invalidValue } from './config-error.ts';

export type ConfigType = 'BOOLEAN' | 'STRING' | 'INT' | 'SHORT' | 'LONG' | 'DOUBLE' | 'LIST' | 'CLASS' | 'PASSWORD';
export type Importance = 'HIGH' | 'MEDIUM' | 'LOW';
/** How a broker key can be altered at run time, in the terms of `kafka-configs`. */
export type UpdateMode = 'read-only' | 'per-broker' | 'cluster-wide';
export type ConfigValue = boolean | number | string | readonly string[] | null;

/** Throws a ConfigError. `text` is the value as Kafka prints it. */
export type Validator = (name: string, value: ConfigValue, text: string) => void;

/** The default of a key that must be set. */
export const REQUIRED: unique symbol = Symbol('required');

type DefaultText = string | null | typeof REQUIRED;

export interface ConfigKey<
  Name extends string = string,
  Type extends ConfigType = ConfigType,
  Default extends DefaultText = DefaultText,
> {
  readonly name: Name;
  readonly type: Type;
  /** The unparsed default, or null if Kafka's default is null. */
  readonly default: Default;
  readonly importance: Importance;
  readonly valid: Validator | null;
  /** False if kts validates the key but does not act on it. The node logs a warning when such a key is set. */
  readonly effect: boolean;
  readonly update: UpdateMode;
  /** Internal keys are omitted from DescribeConfigs. */
  readonly internal: boolean;
}

export interface ConfigKeyOptions {
  readonly valid?: Validator;
  readonly effect?: boolean;
  readonly update?: UpdateMode;
  readonly internal?: boolean;
}

export function key<Name extends string, Type extends ConfigType, Default extends DefaultText>(
  name: Name,
  type: Type,
  defaultText: Default,
  importance: Importance,
  options: ConfigKeyOptions = {},
): ConfigKey<Name, Type, Default> {
  return {
    name,
    type,
    default: defaultText,
    importance,
    valid: options.valid ?? null,
    effect: options.effect ?? false,
    update: options.update ?? 'read-only',
    internal: options.internal ?? false,
  };
}

interface ValueTypes {
  readonly BOOLEAN: boolean;
  readonly INT: number;
  readonly SHORT: number;
  readonly LONG: number;
  readonly DOUBLE: number;
  readonly LIST: readonly string[];
  readonly STRING: string;
  readonly CLASS: string;
  readonly PASSWORD: string;
}

type ValueOf<Row extends ConfigKey> = ValueTypes[Row['type']] | (Row['default'] extends null ? null : never);

/** Maps each key in a table to the type of its value. A value is nullable only if its default is null. */
export type ValuesOf<Rows extends readonly ConfigKey[]> = {
  readonly [Row in Rows[number] as Row['name']]: ValueOf<Row>;
};

/** The names of the keys whose values have the given type. */
export type NamesOf<Values, Value> = {
  [Name in keyof Values]: Values[Name] extends Value ? Name : never;
}[keyof Values];

/** The keys of one resource type in Kafka's definition order, which determines the first error that is reported. */
export type ConfigKeys = ReadonlyMap<string, ConfigKey>;

export function configKeys(rows: readonly ConfigKey[]): ConfigKeys {
  return new Map(rows.map((row) => [row.name, row]));
}

const BITS = { SHORT: 16, INT: 32, LONG: 64 } as const;

/** Java's String.trim: removes characters up to U+0020, but no other whitespace. */
export function javaTrim(text: string): string {
  let start = 0;
  let end = text.length;
  while (start < end && text.charCodeAt(start) <= 32) start++;
  while (end > start && text.charCodeAt(end - 1) <= 32) end--;
  return text.slice(start, end);
}

function wholeNumber(row: Pick<ConfigKey, 'name'>, type: 'SHORT' | 'INT' | 'LONG', raw: string): bigint {
  const value = javaInteger(javaTrim(raw), BITS[type]);
  if (value !== undefined) return value;
  throw invalidValue(row.name, raw, `Not a number of type ${type}`);
}

function decimalNumber(row: Pick<ConfigKey, 'name'>, raw: string): number {
  const value = javaDouble(javaTrim(raw));
  if (value !== undefined) return value;
  throw invalidValue(row.name, raw, 'Not a number of type DOUBLE');
}

/** Like Kafka, drops duplicate entries. `ConfigValues.repeatedEntries` reports them. */
function listOf(raw: string): readonly string[] {
  const text = javaTrim(raw);
  return text === '' ? [] : [...new Set(text.split(/\s*,\s*/))];
}

function booleanOf(row: Pick<ConfigKey, 'name'>, raw: string): boolean {
  const text = javaTrim(raw).toLowerCase();
  if (text === 'true') return true;
  if (text === 'false') return false;
  throw invalidValue(row.name, raw, 'Expected value to be either true or false');
}

/** Parses the value without running the key's validator. */
export function parseType(row: Pick<ConfigKey, 'name' | 'type'>, raw: string | null): ConfigValue {
  if (raw === null) return null;
  switch (row.type) {
    case 'BOOLEAN':
      return booleanOf(row, raw);
    case 'SHORT':
    case 'INT':
    case 'LONG':
      return Number(wholeNumber(row, row.type, raw));
    case 'DOUBLE':
      return decimalNumber(row, raw);
    case 'LIST':
      return listOf(raw);
    default:
      return javaTrim(raw);
  }
}

/** Normalises a value as Kafka prints it: `007` is `7`, `a , b` is `a,b`, `TRUE` is `true`. */
export function canonicalText(row: Pick<ConfigKey, 'name' | 'type'>, raw: string): string {
  switch (row.type) {
    case 'BOOLEAN':
      return String(booleanOf(row, raw));
    case 'SHORT':
    case 'INT':
    case 'LONG':
      return String(wholeNumber(row, row.type, raw));
    case 'DOUBLE':
      return javaDoubleText(decimalNumber(row, raw));
    case 'LIST':
      return listOf(raw).join(',');
    default:
      return javaTrim(raw);
  }
}

/** Parses and validates `raw`. Throws a ConfigError. */
export function parseValue(row: ConfigKey, raw: string | null): ConfigValue {
  const value = parseType(row, raw);
  if (row.valid !== null) row.valid(row.name, value, raw === null ? 'null' : canonicalText(row, raw));
  return value;
}

/** Whether `parseValue` accepts the text. */
export function isValidValue(row: ConfigKey, text: string): boolean {
  return succeeds(() => parseValue(row, text));
}
