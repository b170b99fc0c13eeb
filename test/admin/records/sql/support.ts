/** Runs SQL over records in memory, without a broker or a child process. */
import { evaluate, type ResultRows } from '../../../../src/admin/records/sql/evaluate.ts';
import type { TableRow } from '../../../../src/admin/records/sql/load-table.ts';
import { planPushdown, usesColumn } from '../../../../src/admin/records/sql/pushdown.ts';
import { parseStatement } from '../../../../src/admin/records/sql/statement.ts';

export const NOW_MS = Date.parse('2026-03-01T12:30:00Z');

export interface TestRecord {
  readonly key?: string | null;
  readonly value: string | null;
  readonly timestamp?: number;
}

export function rowsOf(records: readonly TestRecord[]): TableRow[] {
  return records.map(({ key = null, value, timestamp = NOW_MS }, offset) => [0, offset, timestamp, key, value, null]);
}

/** The records are the topic `t`. Like a real query, this one sees only those that pass the pushdown. */
export function query(text: string, records: readonly TestRecord[]): ResultRows {
  const statement = parseStatement(text);
  const { timespan, patterns } = planPushdown(statement, NOW_MS);
  const rows = rowsOf(records).filter(
    ([, , ms, , msg]) => ms >= timespan.min && ms <= timespan.max && patterns.every((test) => test(msg ?? '')),
  );
  const response = evaluate({
    sql: statement.sql,
    tables: new Map([['t', rows]]),
    usesDate: usesColumn(statement, 'date'),
    nowMs: NOW_MS,
    maxRows: 5_000,
    maxResultBytes: 1 << 20,
  });
  if ('error' in response) throw new Error(`${response.error} in: ${text}`);
  return response;
}
