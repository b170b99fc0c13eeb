/** `JSON()` and `JSONS()`, and the conversion between the values of documents and those of SQLite. */

import { typedText } from '../../admin/records/columns/connect-envelope.ts';
import { JsonDocument, type PathStep, parsePath, valuesAt } from '../../admin/records/json-path.ts';
import { textOf } from '../../admin/records/values/compare.ts';
import { exactNumber, LongNumber } from '../../admin/records/values/number.ts';
import { BoundedMap, getOrCreate } from '../../base/maps.ts';
import type { SqlFunction, SqlValue } from '../../runtime/sqlite/values.ts';

/** A query often reads several fields of the same message in a row, and a join alternates between messages. */
let recentDocuments: readonly { readonly text: string; readonly document: JsonDocument }[] = [];

function documentOf(value: SqlValue | undefined): JsonDocument {
  const text = typeof value === 'string' ? value : '';
  const [last, previous] = recentDocuments;
  if (last?.text === text) return last.document;
  const recent = previous?.text === text ? previous : { text, document: new JsonDocument(typedText(text)) };
  recentDocuments = [recent, last ?? recent];
  return recent.document;
}

type FieldFinder = (root: unknown) => unknown[];

/** A query can also compute another path for each row. */
const MAX_FINDERS = 128;
const finders = new BoundedMap<string, FieldFinder>(MAX_FINDERS);

/**
 * `path` is a field name, which may contain any character, or a path such as `items[0].sku`. Returns the steps that apply
 * if there is no field of that name.
 */
export function stepsOf(path: string): PathStep[] {
  const text = /^\$?[.[]/.test(path) ? path.replace(/^\$/, '') : `.${path}`;
  const { steps, end } = parsePath(text, 0);
  return end < text.length ? [path] : steps;
}

/** Ends the path of a field that holds numbers or times. Empty text in such a field is read as null. */
export const QUANTITY_SUFFIX = '::quantity';

/** Returns the path without `QUANTITY_SUFFIX`, or undefined if it has none. */
export function quantityPath(path: string): string | undefined {
  return path.endsWith(QUANTITY_SUFFIX) ? path.slice(0, -QUANTITY_SUFFIX.length) : undefined;
}

function fieldFinder(path: string): FieldFinder {
  return getOrCreate(finders, path, () => {
    const plain = quantityPath(path);
    if (plain !== undefined) {
      const find = fieldFinder(plain);
      return (root) => find(root).filter((value) => value !== '');
    }
    const name = [path];
    const steps = stepsOf(path);
    return (root) => {
      const direct = valuesAt(root, name);
      return direct.length > 0 ? direct : valuesAt(root, steps);
    };
  });
}

/** Returns a function that reads the values at a path from JSON text. */
export function fieldReader(path: string): (text: SqlValue) => unknown[] {
  const find = fieldFinder(path);
  return (text) => documentOf(text).select(find);
}

/** A number that SQLite cannot hold becomes text, as do booleans, objects and arrays. */
export function toSql(value: unknown): SqlValue {
  if (value === undefined || value === null) return null;
  if (typeof value === 'number') return Number.isSafeInteger(value) ? BigInt(value) : value;
  if (!(value instanceof LongNumber)) return textOf(value);
  const integer = /^-?\d{1,19}$/.test(value.text) ? BigInt(value.text) : undefined;
  return integer !== undefined && BigInt.asIntN(64, integer) === integer ? integer : value.text;
}

export function fromSql(value: SqlValue): unknown {
  if (typeof value !== 'bigint') return value;
  return Number.isSafeInteger(Number(value)) ? Number(value) : exactNumber(String(value));
}

export const JSON_FUNCTIONS: Readonly<Record<string, SqlFunction>> = {
  json: (text, path) => toSql(documentOf(text).select(fieldFinder(String(path)))[0]),
  jsons: (text, path) => {
    const document = documentOf(text);
    const find = fieldFinder(String(path));
    return document.isArray ? JSON.stringify(document.select((root) => valuesAt(root, [null]).flatMap(find))) : null;
  },
};
