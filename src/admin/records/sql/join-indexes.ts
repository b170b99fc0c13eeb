/**
 * Decides which equalities of fields use an index. Given the choice, SQLite would swap the tables of a join, which changes
 * the order of its rows, or prefer the index of a field with few values to that of a unique key.
 */
import type { Sqlite } from '../../../runtime/files/sqlite.ts';

/** Maps the text of an equality to its forms that can use the index of one side. */
export type IndexedForms = ReadonlyMap<string, readonly string[]>;

/** Every combination of their forms is planned. */
const MAX_EQUALITIES = 5;
const INDEX_SEARCH = /^SEARCH (.*) USING INDEX .*=\?\)/;

/** Returns the form of the statement in which the most scans become searches, while the rest of its plan stays the same. */
export function withJoinIndexes(database: Sqlite, sql: string, equalities: IndexedForms): string {
  let candidates = [{ text: sql, searches: 0 }];
  for (const [equality, forms] of [...equalities].slice(0, MAX_EQUALITIES)) {
    candidates = candidates.flatMap(({ text, searches }) => [
      ...forms.map((form) => ({ text: text.split(equality).join(form), searches: searches + 1 })),
      { text, searches },
    ]);
  }
  if (candidates.length === 1) return sql;
  const planOf = (text: string) => {
    const steps = database
      .prepare(`explain query plan ${text}`)
      .all()
      .map(({ detail }) => String(detail));
    const outline = steps.map((step) => step.replace(INDEX_SEARCH, 'SCAN $1')).join();
    return { outline, searches: steps.filter((step) => INDEX_SEARCH.test(step)).length };
  };
  const { outline } = planOf(sql);
  const best = candidates
    .sort((a, b) => b.searches - a.searches)
    .find(({ text, searches }) => {
      const plan = planOf(text);
      return plan.outline === outline && plan.searches >= searches;
    });
  return best?.text ?? sql;
}
