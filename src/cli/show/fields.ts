/**
 * Applies --fields to the result of a command. A field is a column of a table or of CSV, or a property at any level of
 * the JSON output, so every name that one format shows works in all formats.
 */
import { isObject } from '../../base/is-object.ts';
import { usageError } from '../command-error.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { toCell } from './cell-text.ts';
import { isSameField, requestedFields, unknownField } from './field-names.ts';
import type { Column, Sheet, Shown } from './shown.ts';

type Item = Readonly<Record<string, unknown>>;

/** One way to read a result as rows. */
interface View {
  readonly columns: readonly Column[];
  readonly rows: readonly (readonly unknown[])[];
}

const camelCase = (key: string) => key.replace(/_(\w)/g, (_, letter: string) => letter.toUpperCase());
const headOf = (key: string) => key.replace(/_|(?<=[a-z])(?=[A-Z])/g, ' ').toUpperCase();

/** Returns a view of the items, and one of each nested list, whose rows repeat the properties of their parent. */
function dataViews(items: readonly Item[], parents: readonly Item[] = []): View[] {
  if (items.length === 0) return [];
  const keysOf = (list: readonly Item[]) => [...new Set(list.flatMap(Object.keys))];
  const merged = items.map((item, at) => ({ ...parents[at], ...item }));
  const keys = keysOf(merged);
  const nested = keysOf(items).flatMap((key) => {
    const children = items.map((item): Item[] => (Array.isArray(item[key]) ? item[key].filter(isObject) : []));
    return dataViews(
      children.flat(),
      children.flatMap((list, at) => list.map(() => merged[at] as Item)),
    );
  });
  const rows = merged.map((item) => keys.map((key) => item[key]));
  return [{ columns: keys.map((key) => ({ head: key, key })), rows }, ...nested];
}

/** A result with a table for each topic or group has all of its rows in CSV, which then gets the tables' headings. */
function sheetViews({ csv, sheets }: Shown): View[] {
  const drawn = new Map(sheets.flatMap(({ columns }) => columns.map((column) => [column.key, column])));
  const byColumns = Map.groupBy(sheets, ({ columns }) => columns.map(({ key }) => key).join());
  const tables = [...byColumns.values()].map((same) => ({
    ...(same[0] as Sheet),
    rows: same.flatMap(({ rows }) => rows),
  }));
  if (csv === undefined) return tables;
  return [{ columns: csv.columns.map((column) => drawn.get(column.key) ?? column), rows: csv.rows }, ...tables];
}

function indexOf({ columns }: View, name: string): number {
  const exact = columns.findIndex(({ key }) => key === name);
  if (exact >= 0) return exact;
  const byKey = columns.findIndex(({ key }) => isSameField(key, name));
  return byKey >= 0 ? byKey : columns.findIndex(({ head }) => isSameField(head, name));
}

function selectView(views: readonly View[], names: readonly string[]): View {
  const found = views.find((view) => names.every((name) => indexOf(view, name) >= 0));
  if (found !== undefined) return found;
  // An empty result does not reveal its JSON fields, and a script that uses them must not fail.
  if (views.every(({ rows }) => rows.length === 0))
    return { columns: names.map((key) => ({ head: key, key })), rows: [] };
  const unknown = names.find((name) => views.every((view) => indexOf(view, name) < 0));
  if (unknown !== undefined)
    throw unknownField(
      unknown,
      views.flatMap(({ columns }) => columns.map(({ key }) => camelCase(key))),
    );
  throw usageError(`no single row has all of the fields ${names.join(', ')}`, 'use the names that --json shows');
}

/** The data of the result is a list of flat objects, with the field names as they were typed. */
export function selectFields(shown: Shown | undefined, options: ParsedOptions): Shown {
  if (shown === undefined) throw usageError('this result has no fields', 'remove --fields');
  const names = requestedFields(options);
  const tables = sheetViews(shown);
  const view = selectView([...dataViews([shown.data].flat().filter(isObject)), ...tables], names);
  const indexes = names.map((name) => indexOf(view, name));
  const rows = view.rows.map((row) => indexes.map((at) => row[at] ?? null));
  const drawn = tables.flatMap(({ columns }) => columns);
  const columns = names.map((key, at) => ({
    ...drawn.find((column) => isSameField(column.key, key)),
    key,
    head: headOf(key),
    isOptional: false,
    right: rows.some((row) => typeof row[at] === 'number'),
  }));
  const data = rows.map((row) => Object.fromEntries(names.map((name, at) => [name, row[at]])));
  return { ...shown, data, sheets: [{ columns, rows: rows.map((row) => row.map(toCell)) }], csv: undefined };
}
