/** The result of a subcommand of `kts schemas`. */
import type { Shown } from '../../cli/show/shown.ts';

export interface Result {
  /** The text output. */
  readonly lines: readonly string[];
  /** The lines contain colours, and their other control characters are already escaped. */
  readonly isPainted?: boolean;
  /** Builds the other formats, which may take further requests. */
  readonly show: () => Promise<Shown>;
  readonly exitCode?: number;
}

/** A result that has no table. */
export function plainResult(lines: readonly string[], data: unknown): Result {
  return { lines, show: async () => ({ data, sheets: [] }) };
}
