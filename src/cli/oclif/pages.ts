/** Help pages rendered at build time. The table is empty when kts runs from source. */
import type { CommandContext } from '../command.ts';

/** The width of the widest page, which is also used for pipes. */
export const PAGE_COLUMNS = 100;
const MIN_COLUMNS = 60;

export function helpColumns({ output, terminal }: CommandContext): number {
  const available = output.outIsTerminal ? (terminal?.columns ?? PAGE_COLUMNS) : PAGE_COLUMNS;
  return Math.max(MIN_COLUMNS, Math.min(PAGE_COLUMNS, available));
}

/** The coloured pages, by the arguments after `kts`. Plain copies would double their share of the package. */
export const PAGES: Readonly<Record<string, string>> = {};
