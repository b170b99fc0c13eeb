/** Gives a database the everyday functions of other SQL dialects. */
import { JsonDocument, valuesAt } from '../../../admin/records/json-path.ts';
import { valuesRelate } from '../../../admin/records/values/compare.ts';
import type { TemporaryDatabase } from '../../../runtime/sqlite/temporary-database.ts';
import type { SqlFunction, SqlValue } from '../../../runtime/sqlite/values.ts';
import { fromSql } from '../json-functions.ts';
import { AGGREGATES } from './aggregates.ts';
import { timeFunctions } from './times.ts';

/** Converts a value to text as SQLite does. */
function textOf(value: SqlValue): string {
  if (value instanceof Uint8Array) return Buffer.from(value).toString();
  return typeof value === 'number' && /^-?\d+$/.test(String(value)) ? `${value}.0` : String(value);
}

const TEXT_FUNCTIONS: Readonly<Record<string, SqlFunction>> = {
  // SQLite's own change only the letters of ASCII.
  upper: (text) => textOf(text).toUpperCase(),
  lower: (text) => textOf(text).toLowerCase(),
  starts_with: (text, start) => BigInt(textOf(text).startsWith(textOf(start))),
  ends_with: (text, end) => BigInt(textOf(text).endsWith(textOf(end))),
  split_part: (text, separator, number) => {
    const index = Number(number);
    return (
      (index !== 0 &&
        textOf(text)
          .split(textOf(separator))
          .at(index < 0 ? index : index - 1)) ||
      ''
    );
  },
  array_contains: (array, wanted) => {
    const elements = new JsonDocument(textOf(array)).select((root) => valuesAt(root, [null]));
    return BigInt(elements.some((element) => element !== null && valuesRelate('=', element, fromSql(wanted))));
  },
};

export function defineEverydayFunctions(database: TemporaryDatabase, sql: string, nowMs: number): void {
  // Each definition costs time at the start of every query.
  const words = new Set(sql.toLowerCase().match(/\w+/g));
  for (const [name, run] of Object.entries({ ...TEXT_FUNCTIONS, ...timeFunctions(nowMs) })) {
    if (words.has(name))
      database.defineFunction(name, (...values) => (values.includes(null) ? null : run(...values)), run.length);
  }
  for (const [name, [create, arity]] of Object.entries(AGGREGATES))
    if (words.has(name)) database.defineAggregate(name, create, arity);
}
