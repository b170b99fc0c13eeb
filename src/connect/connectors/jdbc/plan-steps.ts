/**
 * Groups changes into as few statements as their order allows. A change joins the latest step of its form, unless that
 * would put it before an earlier change of the same row, or on the other side of a truncation.
 */
import type { Value } from '../../data/value.ts';
import type { Change, Target } from './plan-changes.ts';
import type { SinkSettings } from './sink-settings.ts';

export interface Step {
  readonly target: Target;
  readonly rows: (readonly Value[])[];
}

interface Position {
  readonly step: number;
  readonly row: number;
}

export function planSteps(
  changes: readonly Change[],
  settings: Pick<SinkSettings, 'maxStatementRows' | 'reduces'>,
): Step[] {
  const steps: Step[] = [];
  const latestOfTarget = new Map<string, number>();
  const latestOfRow = new Map<string, Position>();
  const latestOfTable = new Map<string, number>();
  for (const { target, values, rowIds } of changes) {
    if (target.operation === 'truncate') {
      steps.push({ target, rows: [] });
      latestOfTarget.clear();
      latestOfRow.clear();
      continue;
    }
    const previous = rowIds.flatMap((id) => latestOfRow.get(id) ?? []);
    const [last] = previous;
    const lastStep = last && steps[last.step];
    if (last !== undefined && lastStep?.target.id === target.id) {
      // A tombstone repeats its delete event.
      if (target.operation === 'delete') continue;
      if (settings.reduces && target.operation === 'upsert') {
        lastStep.rows[last.row] = values;
        continue;
      }
    }
    // Rows without a key keep their order within the table. Only inserts may affect a row twice in one statement.
    const gap = target.operation === 'insert' ? 0 : 1;
    const earliest =
      rowIds.length === 0
        ? (latestOfTable.get(target.tableId) ?? 0)
        : Math.max(0, ...previous.map(({ step }) => step + gap));
    let index = latestOfTarget.get(target.id) ?? -1;
    let step = steps[index];
    if (step === undefined || index < earliest || step.rows.length >= settings.maxStatementRows) {
      step = { target, rows: [] };
      index = steps.push(step) - 1;
      latestOfTarget.set(target.id, index);
      latestOfTable.set(target.tableId, index);
    }
    const position = { step: index, row: step.rows.push(values) - 1 };
    for (const id of rowIds) latestOfRow.set(id, position);
  }
  return steps;
}
