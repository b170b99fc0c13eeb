/** Prints the table of backups, restores, mirrors and cutovers. It goes to stderr, because scripts read their stdout. */
import type { InventoryPart, InventoryRow } from '../../addons/inventory/rows.ts';
import { countText } from '../../base/plural.ts';
import { printable } from '../../base/printable.ts';
import type { CommandContext } from '../../cli/command.ts';
import { lineStart } from '../../cli/output.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { longest } from '../../cli/show/longest.ts';

const MAX_NAMES = 3;
const HEAD = ['KIND', 'STATE', 'COUNT', 'NAMES'];

export function withoutOption(options: ParsedOptions): string[] {
  return options.values('without').flatMap((list) => list.split(',').map((kind) => kind.trim()));
}

function stateText(state: InventoryRow['state'] | InventoryPart['state'], isDryRun: boolean): string {
  if (state === 'listed') return 'names only';
  return state === 'copied' && isDryRun ? 'would copy' : state;
}

/** Leaves out the missing rows, because the caller reports each of them in a line with its remedy. */
export function printInventory({ output }: CommandContext, inventory: readonly InventoryRow[], isDryRun = false): void {
  const rows = inventory
    .filter(({ state }) => state !== 'missing')
    .flatMap((row) =>
      (row.parts ?? [row]).map(({ state, count, names }) => {
        const listed = [...names.slice(0, MAX_NAMES), ...(names.length > MAX_NAMES ? ['…'] : [])].join(', ');
        return [row.kind, stateText(state, isDryRun), count === null ? '-' : countText(count), printable(listed)];
      }),
    );
  if (rows.length === 0) return;
  const lines = [HEAD, ...rows];
  const widths = HEAD.map((_, column) => longest(lines.map((cells) => cells[column] ?? '')));
  const padded = lines.map((cells) => cells.map((cell, column) => cell.padEnd(widths[column] as number)).join('  '));
  output.flush();
  output.err(lineStart(output) + padded.map((line) => `${line.trimEnd()}\n`).join(''));
}
