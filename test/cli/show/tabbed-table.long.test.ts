import { expect, it } from 'vitest';
import { columns } from '../../../src/cli/groups/columns.ts';
import { tabbedTable } from '../../../src/cli/show/tabbed-table.ts';

it('formats a table with more rows than a call can take arguments', () => {
  const rows = new Array<string[]>(600_000).fill(['group']);
  expect(tabbedTable(rows).at(-1)).toBe('group\t');
  expect(columns(rows, [6]).slice(-7)).toBe('group \n');
});
