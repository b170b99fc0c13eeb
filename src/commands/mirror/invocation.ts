/** What the subcommands of `kts mirror` receive and return. */
import type { InventoryRow } from '../../addons/inventory/rows.ts';
import { printable } from '../../base/printable.ts';
import type { CommandContext } from '../../cli/command.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import type { Shown } from '../../cli/show/shown.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { TargetCluster } from '../shared/target-cluster.ts';

export interface Invocation {
  readonly context: CommandContext;
  readonly options: ParsedOptions;
  readonly name: string;
  readonly target: TargetCluster;
  /** The command closes the client. */
  readonly connectSource: () => Promise<ClusterClient>;
}

export interface Result {
  readonly lines: readonly string[];
  readonly shown?: Shown;
  readonly inventory?: readonly InventoryRow[];
  readonly exitCode: number;
}

export function report({ context }: Invocation, line: string): void {
  context.output.err(`kts: ${printable(line)}\n`);
}
