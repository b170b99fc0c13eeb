/**
 * The command reference matches the option tables. Regenerate it with `npx vitest run test/cli/reference.test.ts
 * -u`.
 */
import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { FOLDER, FRONT_PAGE, frontPage, notesOf, pageFile, referencePage } from '../../scripts/reference/commands.ts';
import { siteText } from '../../scripts/reference/site-text.ts';
import { ALL_TABLES } from '../../src/commands/all-options.ts';
import { tailTable } from '../../src/commands/tail/options.ts';

describe('docs/reference/commands', () => {
  it.each(ALL_TABLES.map((table) => [table.name, table] as const))('%s', async (name, table) => {
    await expect(referencePage(table)).toMatchFileSnapshot(pageFile(name));
  });

  it('has no page for a removed command', () => {
    const names = ALL_TABLES.map(({ name }) => `${name}.md`);
    expect(fs.readdirSync(FOLDER).filter((file) => !names.includes(file))).toEqual([]);
  });

  it('has an index page that lists all commands', async () => {
    await expect(frontPage()).toMatchFileSnapshot(FRONT_PAGE);
  });

  it('preserves the notes of a page', () => {
    expect(notesOf(referencePage(tailTable))).toContain('separated by tabs');
    expect(notesOf('no marks')).toBe('');
  });
});

it("has a page for each text that the site appends, and leaves a command's options to the site", () => {
  const texts = siteText();
  expect([...texts.keys()].filter((page) => !fs.existsSync(path.join(FOLDER, '../..', page)))).toEqual([]);
  expect(texts.get('reference/commands/tail.md')).toContain('| `--follow');
  expect(referencePage(tailTable)).not.toContain('| `--follow');
});
