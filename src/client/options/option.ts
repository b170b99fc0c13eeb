/**
 * Describes one option: its valid values and its names in other clients. Validation, hints and the reference derive
 * from these rows.
 */
import { ConfigError } from '../../config/config-error.ts';
import { shownValue } from '../describe-value.ts';

export interface Option {
  /** The valid values, worded to follow "must be" in a message. */
  readonly takes: string;
  readonly accepts: (value: unknown) => boolean;
  /** The option's names in other clients: Java's key first, then those of other libraries. */
  readonly also: readonly string[];
}

/** Makes every field optional. Undefined equals omitted, because programs pass on variables that may be unset. */
export type Options<T> = { readonly [K in keyof T]?: T[K] | undefined };

/** Requires a row for every field, so that none can be forgotten. */
export type OptionTable<T> = { readonly [K in keyof T]-?: Option };

const INT_MAX = 0x7fff_ffff;

function option(takes: string, accepts: (value: unknown) => boolean, also: readonly string[]): Option {
  return { takes, accepts, also };
}

/** A 32-bit integer, for values that are sent to brokers or size a buffer. */
export function whole(min: number, ...also: string[]): Option {
  const accepts = (value: unknown) => Number.isInteger(value) && Number(value) >= min && Number(value) <= INT_MAX;
  return option(`an integer from ${min} to ${INT_MAX}`, accepts, also);
}

/** A limit that only the client uses, so Infinity is valid. */
export function atLeast(min: number, ...also: string[]): Option {
  return option(`a number of at least ${min}`, (value) => typeof value === 'number' && value >= min, also);
}

export function flag(...also: string[]): Option {
  return option('true or false', (value) => typeof value === 'boolean', also);
}

export function text(...also: string[]): Option {
  return option('a non-empty string', (value) => typeof value === 'string' && value !== '', also);
}

export function word(words: readonly unknown[], ...also: string[]): Option {
  const shown = words.map((one) => (typeof one === 'string' ? `'${one}'` : String(one)));
  return option(`one of ${shown.join(', ')}`, (value) => words.includes(value), also);
}

export function callable(example: string, ...also: string[]): Option {
  return option(`a function such as ${example}`, (value) => typeof value === 'function', also);
}

export function custom(takes: string, accepts: (value: unknown) => boolean, ...also: string[]): Option {
  return option(takes, accepts, also);
}

export function listOf(takes: string, accepts: (entry: unknown) => boolean, ...also: string[]): Option {
  return option(takes, (value) => Array.isArray(value) && value.every(accepts), also);
}

/** Rejects a string in place of a list, because its characters would be treated as entries. */
export function checkList(call: string, value: unknown): void {
  if (!Array.isArray(value)) throw new ConfigError(`${call} expects a list, not ${shownValue(value)}`);
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}
