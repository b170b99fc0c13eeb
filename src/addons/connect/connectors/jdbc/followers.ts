/** Keeps the changes of a row in order while one of them waits for a row of a later batch. */
import type { SinkRecord } from '../../data/record.ts';
import type { ChangePlanner } from './plan-changes.ts';

/** Returns the records that wait, and the later records that must not pass them. */
export function withFollowers(
  records: readonly SinkRecord[],
  waits: (record: SinkRecord) => boolean,
  planner: ChangePlanner,
): Set<SinkRecord> {
  const held = new Set<SinkRecord>();
  const [rows, tables, truncatedTables] = [new Set<string | null>(), new Set<string>(), new Set<string>()];
  for (const record of records) {
    const change = planner.tryPlan(record);
    if (change === undefined) continue;
    const { tableId, operation } = change.target;
    const follows = (operation === 'truncate' ? tables : truncatedTables).has(tableId) || rows.has(change.rowId);
    if (!follows && !waits(record)) continue;
    held.add(record);
    tables.add(tableId);
    if (change.rowId !== null) rows.add(change.rowId);
    if (operation === 'truncate') truncatedTables.add(tableId);
  }
  return held;
}
