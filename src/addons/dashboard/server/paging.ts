/** Searches, sorts and pages a list on the server, so that a response stays small however long the list is. */
import { z } from 'zod';

export const MAX_PAGE_SIZE = 1_000;

const collator = new Intl.Collator('en', { numeric: true });

/** The query parameters of a list that can be sorted by `fields`. A leading `-` sorts in descending order. */
export function listParameters(fields: readonly string[], defaultSort: string) {
  return {
    q: z.string().max(300).default('').describe('Only names that contain this text, ignoring case'),
    sort: z.enum(fields.flatMap((field) => [field, `-${field}`])).default(defaultSort),
    page: z.coerce.number().int().min(1).default(1),
    pageSize: z.coerce.number().int().min(1).max(MAX_PAGE_SIZE).default(50),
  };
}

export function pageSchema<Row extends z.ZodType>(row: Row) {
  return z.object({ rows: z.array(row), total: z.int(), page: z.int(), pageSize: z.int(), sort: z.string() });
}

export function nameFilter(text: string): (name: string) => boolean {
  const wanted = text.trim().toLowerCase();
  return (name) => name.toLowerCase().includes(wanted);
}

/** Returns the first `count` rows in order. For a first page, most rows cost one comparison instead of a full sort. */
function firstRows<Row>(rows: readonly Row[], count: number, compare: (a: Row, b: Row) => number): Row[] {
  let first: Row[] = [];
  let last: Row | undefined;
  for (const row of rows) {
    if (last !== undefined && compare(row, last) >= 0) continue;
    if (first.push(row) < 2 * count) continue;
    first = first.sort(compare).slice(0, count);
    last = first.at(-1);
  }
  return first.sort(compare).slice(0, count);
}

interface NamedRow {
  readonly name: string;
  /** The lower bounds of fields that are null. */
  readonly atLeast?: Readonly<Record<string, number | undefined>>;
  /** A field that is null stands for a value that may be high. */
  readonly isUncertain?: boolean;
}

/**
 * A value that is null sorts by its lower bound, just above 0 in an uncertain row, and otherwise below all others. Ties
 * are ordered by name. A page past the end yields the last page.
 */
export function pageOf<Row extends NamedRow>(
  all: readonly Row[],
  { q, sort, page, pageSize }: { q: string; sort: string; page: number; pageSize: number },
) {
  const matches = nameFilter(q);
  const field = sort.replace('-', '') as keyof Row & string;
  const direction = sort.startsWith('-') ? -1 : 1;
  const compare = (a: unknown, b: unknown) =>
    typeof a === 'string' ? collator.compare(a, String(b)) : Number(a ?? -1) - Number(b ?? -1);
  const keyOf = (row: Row) => row[field] ?? row.atLeast?.[field] ?? (row.isUncertain ? Number.MIN_VALUE : null);
  const order = (a: Row, b: Row) => direction * compare(keyOf(a), keyOf(b)) || collator.compare(a.name, b.name);
  const rows = q === '' ? all : all.filter(({ name }) => matches(name));
  const shown = Math.max(1, Math.min(page, Math.ceil(rows.length / pageSize)));
  return {
    rows: firstRows(rows, shown * pageSize, order).slice((shown - 1) * pageSize),
    total: rows.length,
    page: shown,
    pageSize,
    sort,
  };
}
