/** What the subcommands of `kts mirror` receive and return. */
import { parsePeriod } from '../../base/duration.ts';
import { printable } from '../../base/printable.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { CommandContext } from '../../console/command.ts';
import { usageError } from '../../console/command-error.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';
import type { Shown } from '../../console/show/shown.ts';
import type { TargetCluster } from '../target-cluster.ts';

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
  readonly exitCode: number;
}

export function report({ context }: Invocation, line: string): void {
  context.output.err(`kts: ${printable(line)}\n`);
}

export function durationOf({ options }: Invocation, name: string): number {
  const text = options.valueOrDefault(name) as string;
  // A bare number could mean seconds as well as milliseconds.
  const ms = /^[\d.]*[1-9][\d.]*$/.test(text) ? undefined : parsePeriod(text);
  if (ms === undefined)
    throw usageError(`invalid --${name} '${text}'`, 'use a duration with a unit, such as 500ms, 30s or 5m');
  return ms;
}
