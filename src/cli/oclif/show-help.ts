/** Prints help in default mode: the overview or the page of one command. */

import { stripVTControlCharacters } from 'node:util';
import type { CommandContext } from '../command.ts';
import type { ToolTable } from '../options/table.ts';
import { draw } from '../output.ts';
import { helpColumns, PAGE_COLUMNS, PAGES } from './pages.ts';

/**
 * Prints the page of the command that `words` names, or the overview if `words` is empty. `loadTables` is called only
 * when the page was not rendered at build time.
 */
export async function showHelp(
  context: CommandContext,
  words: readonly string[],
  loadTables: () => Promise<readonly ToolTable[]>,
): Promise<void> {
  const { output } = context;
  const columns = helpColumns(context);
  let page = columns === PAGE_COLUMNS ? PAGES[words.join(' ')] : undefined;
  if (page === undefined) {
    const { drawPage } = await import('./draw-page.ts');
    page = await drawPage(await loadTables(), words, { columns, colour: output.colour });
  }
  draw(output, output.colour ? page : stripVTControlCharacters(page));
  output.flush();
}
