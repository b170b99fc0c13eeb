/** A frame fits any screen, and text in it never becomes a control sequence. */
import { expect, it } from 'vitest';
import { fitTable, shortened } from '../../../../src/cli/show/fit-table.ts';
import { displayWidth } from '../../../../src/cli/show/width.ts';
import type { Content } from '../../../../src/commands/top/screen/content.ts';
import { distributeLines, START } from '../../../../src/commands/top/screen/cursor.ts';
import { drawScreen } from '../../../../src/commands/top/screen/draw.ts';
import { fc } from '../../../support/fast-check.ts';

const plain = (_: unknown, text: string) => text;
const text = fc.string({ unit: fc.constantFrom(...'ab 值🎉\u001b\n\t\u009b'), maxLength: 150, size: 'max' });
const size = fc.record({ columns: fc.integer({ min: 10, max: 200 }), rows: fc.integer({ min: 1, max: 60 }) });

function draw(
  content: Content,
  other: string,
  screenSize: { columns: number; rows: number },
  index = 0,
  paint = plain,
) {
  const keysFor = () => [{ key: 'k', label: other }];
  const screen = {
    header: [other],
    time: '12:00:00',
    content,
    filter: '',
    problem: undefined,
    status: [other],
    keysFor,
  };
  return drawScreen({ ...screen, cursor: { ...START, index } }, screenSize, paint).lines;
}

it("fills the screen's height, never uses the last column, and escapes control characters", async () => {
  const property = fc.property(fc.array(text), text, size, fc.nat(2), (texts, other, screenSize, kind) => {
    const rows = texts.map((id) => ({ id, cells: () => [id, 1, other], details: () => [id] }));
    const columns = ['A', 'B', 'C'].map((head) => ({ head, key: head }));
    const body =
      kind === 0 ? { text: texts.map((line) => [line]) } : { sections: [{ columns, rows, hasWideEnd: kind === 1 }] };
    const lines = draw({ summary: [[other]], ...body }, other, screenSize);
    expect(lines).toHaveLength(screenSize.rows);
    expect(lines.filter((line) => displayWidth(line) >= screenSize.columns || /\p{Cc}/u.test(line))).toEqual([]);
  });
  await fc.assert(property, { numRuns: 100 });
});

it('keeps the selected row and its heading visible', () => {
  const rows = Array.from({ length: 100 }, (_, at) => ({ id: `row-${at}`, cells: () => [`row-${at}`] }));
  const content = { summary: [], sections: [{ columns: [{ head: 'NAME', key: 'name' }], rows }] };
  for (const index of [0, 50, 99])
    expect(draw(content, '', { columns: 80, rows: 24 }, index).join('\n')).toMatch(
      new RegExp(`NAME.*> row-${index}\\n.*${index + 1}/100`, 's'),
    );
});

it('repeats the name of the selected row only if the table cuts it, also with colours', () => {
  const rows = ['orders', 'long'.repeat(18)].map((name) => ({ id: name, name, cells: () => [name, 1_000_000] }));
  const columns = [
    { head: 'NAME', key: 'name', mark: () => 'name' as const },
    { head: 'RECORDS', key: 'records' },
  ];
  const coloured = (_: unknown, part: string) => `\u001b[36m${part}\u001b[39m`;
  const counts = rows.map(({ name }, index) => {
    const lines = draw({ summary: [], sections: [{ columns, rows }] }, '', { columns: 80, rows: 24 }, index, coloured);
    return lines.filter((line) => line.includes(name)).length;
  });
  expect(counts).toEqual([1, 1]);
});

it('wraps text between words, and loses no character', () => {
  const lines = draw({ summary: [], text: [['twelve small words '.repeat(5) + 'x'.repeat(50)]] }, '', {
    columns: 41,
    rows: 24,
  });
  expect(lines[2]).toBe('twelve small words twelve small words ');
  expect(lines.slice(2, -3).join('')).toBe('twelve small words '.repeat(5) + 'x'.repeat(50));
});

it('distributes lines evenly among the tables that need them', () => {
  expect(distributeLines([2, 50, 3], 20)).toEqual([2, 15, 3]);
  expect(distributeLines([2, 2], 20)).toEqual([2, 2]);
  expect(distributeLines([9, 9, 9], 4)).toEqual([2, 1, 1]);
});

it('shortens a column first, and then drops the last columns', () => {
  const sheet = {
    columns: [
      { head: 'NAME', key: 'n' },
      { head: 'A', key: 'a', right: true },
      { head: 'LAST', key: 'l' },
    ],
    rows: [['a-long-name-of-something', 12, 'x\u001b']],
  };
  expect(fitTable(sheet, 50, plain)).toEqual([
    'NAME                       A  LAST',
    'a-long-name-of-something  12  x\\x1b',
  ]);
  expect(fitTable(sheet, 25, plain)[1]).toBe('a-long-name-o…  12  x\\x1b');
  expect(fitTable(sheet, 18, plain)[1]).toBe('a-long-name-o…  12');
  expect(shortened('值值值', 5)).toBe('值值…');
});
