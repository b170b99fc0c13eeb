/**
 * Describes the package's public surface as plain data: exports with their members, commands with their options, and
 * exit codes. It is recorded once per release, and later versions must keep all of it.
 */

import { EXIT } from '../../../../src/base/kts-error.ts';
import type { OptionRow } from '../../../../src/cli/options/table.ts';
import { ALL_TABLES } from '../../../../src/commands/all-options.ts';
import * as broker from '../../../../src/entry/broker.ts';
import * as client from '../../../../src/entry/client.ts';
import * as index from '../../../../src/entry/index.ts';
import * as kafkajs from '../../../../src/entry/kafkajs.ts';
import * as schemas from '../../../../src/entry/schemas.ts';

export interface Surface {
  /** For each module, its exports and their members. */
  readonly exports: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;
  /** The members of the client and of the objects that it creates. */
  readonly objects: Readonly<Record<string, readonly string[]>>;
  /** For each command and subcommand, its options and their arity. */
  readonly options: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly exitCodes: Readonly<Record<string, number>>;
}

export async function surface(): Promise<Surface> {
  return {
    exports: {
      index: exportsOf(index),
      client: exportsOf(client),
      broker: exportsOf(broker),
      kafkajs: exportsOf(kafkajs),
      schemas: exportsOf(schemas),
    },
    objects: await objects(),
    options: Object.fromEntries(ALL_TABLES.flatMap(optionsOf)),
    exitCodes: EXIT,
  };
}

function exportsOf(module: object): Record<string, readonly string[]> {
  return Object.fromEntries(Object.entries(module).map(([name, value]) => [name, membersOfExport(value)]));
}

/** Returns the static members of a class or object, and its instance members prefixed with `#`. */
function membersOfExport(value: unknown): readonly string[] {
  if (typeof value === 'object' && value !== null) return Object.keys(value).sort();
  if (typeof value !== 'function') return [];
  const own = Object.getOwnPropertyNames(value).filter((name) => !['length', 'name', 'prototype'].includes(name));
  return [...own, ...membersOf(value.prototype).map((name) => `#${name}`)].sort();
}

function membersOf(start: object | null | undefined): readonly string[] {
  const names = new Set<string>();
  for (let at = start; at !== null && at !== undefined && at !== Object.prototype; at = Object.getPrototypeOf(at)) {
    for (const key of Reflect.ownKeys(at)) names.add(String(key));
  }
  names.delete('constructor');
  return [...names].sort();
}

async function objects(): Promise<Record<string, readonly string[]>> {
  const connected = client.connect({ bootstrapServers: '127.0.0.1:9' });
  const instances = {
    client: connected,
    admin: connected.admin,
    producer: connected.producer(),
    consumer: connected.consumer(),
    shareConsumer: connected.shareConsumer({ groupId: 'workers' }),
  };
  const members = Object.fromEntries(Object.entries(instances).map(([name, value]) => [name, membersOf(value)]));
  await connected.close();
  return members;
}

function optionsOf(table: (typeof ALL_TABLES)[number]): [string, Record<string, string>][] {
  const subcommands = table.subcommands.map(({ name, options }) => [`${table.name} ${name}`, rowsOf(options)] as const);
  return [
    [table.name, rowsOf(table.options)],
    ...subcommands.map(([name, rows]): [string, Record<string, string>] => [name, rows]),
  ];
}

function rowsOf(options: readonly OptionRow[]): Record<string, string> {
  return Object.fromEntries(options.flatMap((row) => row.names.map((name) => [name, arityOf(row)])));
}

function arityOf({ arg, many, ktsOnly }: OptionRow): string {
  return `${arg}${many ? ' many' : ''}${ktsOnly === true ? ' own' : ''}`;
}
