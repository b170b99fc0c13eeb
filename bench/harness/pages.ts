/**
 * Fills the blocks between `<!-- figures: NAME -->` and `<!-- /figures -->` in a page with the table NAME. A table
 * states its machine, and never mixes two.
 */
import { ceilingsOf } from './ceilings.ts';
import type { Measurement } from './results.ts';
import { TABLES } from './tables.ts';

export const RESULT_FILE = 'bench/results.json';
export const PAGES = ['README.md', 'docs/benchmarks.md', 'docs/guides/operate/sizing.md'];

const BLOCK = /(<!-- figures: ([\w-]+) -->\n)[\s\S]*?(<!-- \/figures -->)/g;
const PLACEHOLDER = /\{([\w-]+)\.([\w-]+)\}/g;

export function renderPage(text: string, results: readonly Measurement[], tables = TABLES): string {
  return text.replace(BLOCK, (_, open: string, name: string, close: string) => {
    const table = tables[name];
    if (table === undefined) throw new Error(`unknown table '${name}'; the tables are in bench/harness/tables.ts`);
    return `${open}${renderTable(name, table.trim().split('\n'), [...results, ...ceilingsOf(results)])}\n${close}`;
  });
}

/** Empty if no measurement has a version. */
function versionsText(measurements: readonly Measurement[]): string {
  const versions = new Set(measurements.map(({ version }) => version));
  const names = [...versions].filter((version) => version !== undefined).sort();
  if (names.length === 0) return '';
  return `, with kts ${[...names, ...(versions.has(undefined) ? ['an earlier version'] : [])].join(' and ')}`;
}

function renderTable(name: string, [head = '', ...rows]: readonly string[], results: readonly Measurement[]): string {
  const used = new Set<Measurement>();
  const renderCell = (cell: string) => {
    let isComplete = true;
    const text = cell.replace(PLACEHOLDER, (_, key: string, column: string) => {
      const measurement = results.find(({ figures }) => key in figures);
      const value = measurement?.figures[key]?.[column];
      if (measurement === undefined || value === undefined) isComplete = false;
      else used.add(measurement);
      return value?.toLocaleString('en', { maximumFractionDigits: 6 }) ?? '';
    });
    return isComplete ? text : ' not measured ';
  };
  const body = rows.map((row) => row.split('|').map(renderCell).join('|'));
  if (used.size === 0) return 'Not measured yet.';
  const machines = new Set([...used].map(({ machine }) => machine));
  if (machines.size > 1) {
    throw new Error(`table '${name}' mixes machines (${[...machines].join('; ')}); record all its rows on one`);
  }
  const sources = [...used].flatMap(({ command, note }) => [command && `\`${command}\`.`, note].filter(Boolean));
  // The README links to the page that has the commands.
  const caption = [
    `${name === 'ceilings' ? 'Calculated from CPU times measured' : 'Measured'} on ${[...machines].join()}${versionsText([...used])}.`,
    ...(name === 'headline' ? [] : sources),
  ];
  return [...caption, '', head, head.replace(/[^|]+/g, '---'), ...body].join('\n');
}
