/** Prints help in default mode: the overview or the page of one command. */

import type { CommandContext } from '../command.ts';
import type { ToolTable } from '../options/table.ts';
import { draw } from '../output.ts';
import { PAGE_COLUMNS, PAGES, pageName } from './pages.ts';

const MIN_COLUMNS = 60;

/**
 * Prints the page of the command that `words` names, or the overview if `words` is empty. `loadTables` is called only
 * when the page was not rendered at build time.
 */
export async function showHelp(
  { output, terminal }: CommandContext,
  words: readonly string[],
  loadTables: () => Promise<readonly ToolTable[]>,
): Promise<void> {
  const available = output.outIsTerminal ? (terminal?.columns ?? PAGE_COLUMNS) : PAGE_COLUMNS;
  const columns = Math.max(MIN_COLUMNS, Math.min(PAGE_COLUMNS, available));
  let page = columns === PAGE_COLUMNS ? PAGES[pageName(words, output.colour)] : undefined;
  if (page === undefined) {
    const { drawPage } = await import('./draw-page.ts');
    page = await drawPage(await loadTables(), words, { columns, colour: output.colour });
  }
  draw(output, page);
  output.flush();
}
