/** Help in narrow terminals: lines fit, and commands and options can still be copied. */
import { describe, expect, it } from 'vitest';
import { drawPage } from '../../../src/cli/oclif/draw-page.ts';
import { twoColumns, wrapCommand } from '../../../src/cli/oclif/lines.ts';
import { displayWidth } from '../../../src/cli/show/width.ts';
import { wrapWords } from '../../../src/cli/show/wrap-words.ts';
import { ALL_TABLES } from '../../../src/commands/all-options.ts';

describe('lines', () => {
  it('break between words, and leave an overlong word unbroken', () => {
    expect(wrapWords('one two three', 7)).toEqual(['one two', 'three']);
    expect(wrapWords('a console-consumer b', 6)).toEqual(['a', 'console-consumer', 'b']);
  });

  it('of a command are continued with backslashes', () => {
    expect(wrapCommand('kts topics --create x --partitions 3', 26)).toEqual([
      'kts topics --create x \\',
      '  --partitions 3',
    ]);
    expect(wrapCommand("kts exec 'a - b  c' --file FILE", 24)).toEqual(["kts exec 'a - b  c' \\", '  --file FILE']);
    expect(wrapCommand('kts topics --list', 26)).toEqual(['kts topics --list']);
  });

  it('put the description below an entry that is too wide for its column', () => {
    const rows = [
      ['-a', 'first'],
      ['--a-long-one', 'second'],
    ] as const;
    expect(twoColumns(rows, { columns: 20, share: 0.3 })).toBe('-a  first\n--a-long-one\n    second');
    expect(twoColumns(rows, { columns: 40, share: 0.5 })).toBe('-a            first\n--a-long-one  second');
  });
});

describe.each([60, 80])('%d columns', (columns) => {
  const pages = ALL_TABLES.flatMap(({ name, subcommands }) => [[name], ...subcommands.map((sub) => [name, sub.name])]);

  it('fit every help page without breaking an option', async () => {
    for (const words of [[], ...pages]) {
      const page = await drawPage(ALL_TABLES, words, { columns, colour: false });
      const long = page.split('\n').filter((line) => displayWidth(line) > columns && line.trim().includes(' '));
      expect(long, words.join(' ')).toEqual([]);
      const [name, sub] = words;
      const table = ALL_TABLES.find((one) => one.name === name);
      const rows =
        sub === undefined
          ? table?.subcommands.length
            ? []
            : table?.options
          : table?.subcommands.find((one) => one.name === sub)?.options;
      for (const row of rows ?? []) expect(page).toContain(row.names.toReversed().join(', '));
    }
  });
});
