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

/** Unknown values sort below all others, and ties are ordered by name. A page past the end yields the last page. */
export function pageOf<Row extends { readonly name: string }>(
  all: readonly Row[],
  { q, sort, page, pageSize }: { q: string; sort: string; page: number; pageSize: number },
) {
  const matches = nameFilter(q);
  const field = sort.replace('-', '') as keyof Row;
  const direction = sort.startsWith('-') ? -1 : 1;
  const compare = (a: unknown, b: unknown) =>
    typeof a === 'string' ? collator.compare(a, String(b)) : Number(a ?? -1) - Number(b ?? -1);
  const rows = all
    .filter(({ name }) => matches(name))
    .sort((a, b) => direction * compare(a[field], b[field]) || collator.compare(a.name, b.name));
  const shown = Math.max(1, Math.min(page, Math.ceil(rows.length / pageSize)));
  return {
    rows: rows.slice((shown - 1) * pageSize, shown * pageSize),
    total: rows.length,
    page: shown,
    pageSize,
    sort,
  };
}
