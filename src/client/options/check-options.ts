/**
 * Validates options at the call that receives them. An unknown or misspelt option, an option of another call, or an
 * invalid value immediately throws a ConfigError that names the correct option. Undefined fields count as omitted.
 */

import { isObject } from '../../base/is-object.ts';
import { nearestWord } from '../../base/nearest.ts';
import { ConfigError } from '../../config/config-error.ts';
import { describeValue } from '../describe-value.ts';
import type { Option } from './option.ts';
import {
  CONNECT_OPTIONS,
  CONSUMER_OPTIONS,
  PRODUCER_OPTIONS,
  PROPERTIES_OPTIONS,
  SHARE_CONSUMER_OPTIONS,
  TOPIC_FIELDS,
} from './option-tables.ts';

type Table = Readonly<Record<string, Option>>;

/** The option tables, keyed by the name that error messages use for the call. */
const TABLES = {
  'connect()': CONNECT_OPTIONS,
  'a producer': PRODUCER_OPTIONS,
  'a consumer': CONSUMER_OPTIONS,
  'a share consumer': SHARE_CONSUMER_OPTIONS,
  'a new topic': TOPIC_FIELDS,
  'createAdmin()': PROPERTIES_OPTIONS,
} as const satisfies Readonly<Record<string, Table>>;

export type OptionOwner = keyof typeof TABLES;

/** Normalizes case and word separators, which differ between clients. */
const plain = (name: string) => name.replace(/[._-]/g, '').toLowerCase();

/** Other clients have many `ssl.*` and `sasl.*` options, where kts has one object for each. */
function securityOptionOf(name: string): 'tls' | 'sasl' | undefined {
  if (/^ssl\./i.test(name)) return 'tls';
  return /^sasl\./i.test(name) ? 'sasl' : undefined;
}

/** Returns the kts name of another client's option. */
function ktsName(table: Table, name: string): string | undefined {
  const wanted = plain(securityOptionOf(name) ?? name);
  const matches = ([own, { aliases }]: readonly [string, Option]) =>
    [own, ...aliases].some((other) => plain(other) === wanted);
  return Object.entries(table).find(matches)?.[0];
}

/**
 * Rejects Java properties that name the brokers with another client's key, because the client would silently connect to
 * localhost.
 */
export function rejectForeignBootstrapKeys(properties: ReadonlyMap<string, string>): void {
  if (properties.has('bootstrap.servers') || properties.has('bootstrap.controllers')) return;
  const name = [...properties.keys()].find((key) => ktsName(CONNECT_OPTIONS, key) === 'bootstrapServers');
  if (name !== undefined) throw new ConfigError(`${name} is not a Kafka configuration key; use bootstrap.servers`);
}

function unknownOption(of: string, table: Table, name: string): ConfigError {
  const start = `${name} is not an option of ${of}`;
  if (plain(name) === 'securityprotocol') return new ConfigError(`${start}; use tls and sasl`);
  const own = ktsName(table, name);
  if (own !== undefined) return new ConfigError(`${start}; use ${own}, which must be ${table[own]?.expected}`);
  const near = nearestWord(name, Object.keys(table));
  if (near !== undefined) return new ConfigError(`${start}; did you mean ${near}?`);
  for (const [other, rows] of Object.entries(TABLES)) {
    const theirs = ktsName(rows, name);
    if (theirs !== undefined) return new ConfigError(`${start}; ${theirs} is an option of ${other}`);
  }
  return new ConfigError(`${start}; valid options are ${Object.keys(table).join(', ')}`);
}

/** Validates the options, and returns those that are not undefined. */
export function checkOptions<T extends object>(of: OptionOwner, options: T): T {
  return checkFields(of, TABLES[of], options);
}

/** Like `checkOptions`, with the caller's own table. `of` names the call or the created object in error messages. */
export function checkFields<T extends object>(of: string, table: Table, options: T): T {
  if (!isObject(options)) {
    throw new ConfigError(`${of} expects an options object, not ${describeValue(options)}`);
  }
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  for (const [name, value] of given) {
    const row = Object.hasOwn(table, name) ? table[name] : undefined;
    if (row === undefined) throw unknownOption(of, table, name);
    if (!row.accepts(value)) throw new ConfigError(`${name} must be ${row.expected}, but is ${describeValue(value)}`);
  }
  return Object.fromEntries(given) as T;
}
