/** What `kts export` reads: a cluster, or a broker's disk. */
import type { BulkOutput } from '../../cli/consumer/bulk-output.ts';

/** The records for an export. */
export interface ExportSource {
  readonly topics: readonly string[];
  readonly progress: { readonly count: number };
  /** Resolves with whether the output may replace an earlier export. */
  write(output: BulkOutput): Promise<boolean>;
}
