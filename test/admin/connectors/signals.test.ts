import { expect, it } from 'vitest';
import { snapshotSignal } from '../../../src/admin/connectors/signals.ts';

it.each([
  ['orders', '.*\\.orders'],
  ['sales.*', 'sales\\..*'],
  ['public."Odd Name"', 'public\\.Odd Name'],
  ['"a.b"."c"', 'a\\.b\\.c'],
  ['public.a"b', 'public\\.a"b'],
])('selects the table %s', (table, regex) => {
  expect(snapshotSignal('execute', [table]).data).toMatchObject({ 'data-collections': [regex] });
});
