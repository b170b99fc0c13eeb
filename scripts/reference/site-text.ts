/**
 * The generated reference that exists only on the site. Editors and `--help` show the same text, so the committed pages omit it.
 * site/.vitepress/generated.ts appends it to them.
 */
import { ALL_TABLES } from '../../src/commands/all-options.ts';
import { clientApi } from './client-api.ts';
import { commandHelp, commonOptions } from './commands.ts';
import { testingApi } from './testing-api.ts';

/** Returns the Markdown to append to each page, by the page's path in docs. */
export function siteText(): Map<string, string> {
  return new Map([
    ['reference/client-api.md', clientApi()],
    ['reference/testing-api.md', testingApi()],
    ['reference/commands.md', commonOptions()],
    ...ALL_TABLES.map((table) => [`reference/commands/${table.name}.md`, commandHelp(table)] as const),
  ]);
}
