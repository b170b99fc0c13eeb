/**
 * Renders a help page with oclif. Loading oclif is slow, so the build renders the pages for wide terminals in advance.
 */
import type { ToolTable } from '../options/table.ts';
import { loadCommandTree } from './command-tree.ts';
import { type HelpSettings, KtsHelp } from './help.ts';
import { PAGE_COLUMNS } from './pages.ts';
import { SHORT_OVERVIEW } from './subjects.ts';

export async function drawPage(
  tables: readonly ToolTable[],
  words: readonly string[],
  settings: Pick<HelpSettings, 'columns' | 'colour'>,
): Promise<string> {
  let page = '';
  const tree = await loadCommandTree({ tables });
  const print = (text: string) => {
    page += text;
  };
  await new KtsHelp(tree, { ...settings, tables, print }).showHelp([...words]);
  return page;
}

/** Renders every page at the standard width. The build writes the result into pages.ts. */
export async function drawPages(tables: readonly ToolTable[]): Promise<Record<string, string>> {
  const pages: Record<string, string> = {};
  const commands = tables.flatMap(({ name, subcommands }) => [[name], ...subcommands.map((sub) => [name, sub.name])]);
  for (const words of [[], [SHORT_OVERVIEW], ...commands]) {
    pages[words.join(' ')] = await drawPage(tables, words, { columns: PAGE_COLUMNS, colour: true });
  }
  return pages;
}
