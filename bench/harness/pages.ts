/** Fills the blocks between `<!-- figures: NAME -->` and `<!-- /figures -->` in a page with the table NAME. */
import type { Results } from './results.ts';
import { TABLES } from './tables.ts';

export const RESULT_FILE = 'bench/results.json';
export const PAGES = ['README.md', 'README.zh-CN.md', 'docs/benchmarks.md'];

const BLOCK = /(<!-- figures: ([\w-]+) -->\n)[\s\S]*?(<!-- \/figures -->)/g;
const PLACEHOLDER = /\{([\w-]+)\.([\w-]+)\}/g;
/** A table's first row, which is the only one that follows no other. */
const HEAD = /(?<!\|\n)^\|.*/gm;

export function renderPage(text: string, results: Results, tables = TABLES): string {
  return text.replace(BLOCK, (_, open: string, name: string, close: string) => {
    const table = tables[name];
    if (table === undefined) throw new Error(`unknown table '${name}'; the tables are in bench/harness/tables.ts`);
    return `${open}${renderTable(table.trim(), results)}\n${close}`;
  });
}

function renderTable(table: string, { machine, version, figures }: Results): string {
  return table
    .replace(HEAD, (head) => `${head}\n${head.replace(/[^|]+/g, '---')}`)
    .replaceAll('{machine}', machine)
    .replaceAll('{version}', version)
    .replace(PLACEHOLDER, (_, row: string, column: string) => {
      const value = figures[row]?.[column];
      if (value === undefined)
        throw new Error(`the figure ${row}.${column} is missing; its load has failed or did not run`);
      return value.toLocaleString('en', { maximumFractionDigits: 6 });
    });
}
