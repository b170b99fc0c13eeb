/** Routes the subcommands that manage nodes to the local cluster, or to the hosts of an inventory. */

import type { Gap } from '../../admin/completeness/gap.ts';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import type { CommandContext } from '../../cli/command.ts';
import { announceCluster, bootstrapOf, selectedServers } from '../../cli/connection/target.ts';
import { namesCluster } from '../../cli/options/global-options.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { UnreachableError } from '../../client/unreachable-error.ts';
import { rolesOf, timeoutMsOf } from './arguments.ts';
import { stepsResult } from './dry-run.ts';
import { fleetPath, localFleet, selectFleet } from './fleet/select-cluster.ts';
import { inspectsBrokers } from './inspected-cluster.ts';
import { LocalCluster } from './local/local-cluster.ts';
import { type ClusterStatus, showStatus, statusText } from './status.ts';

export interface ClusterResult {
  readonly exitCode?: number;
  readonly gaps?: readonly Gap[];
  /** Text output, printed in this order when the subcommand has finished. */
  readonly lines?: readonly string[];
  readonly text?: string;
  /** A remark for standard error that accompanies the text output. */
  readonly notice?: string;
  /** The result for --output. */
  readonly shown: Shown;
}

/** On a local cluster these subcommands need no shell. The others run the same scripts as on remote hosts. */
const LOCAL_SUBCOMMANDS = new Set(['start', 'stop', 'status']);

async function runLocally(cluster: LocalCluster, options: ParsedOptions): Promise<ClusterResult> {
  const { subcommand } = options;
  if (options.has('dry-run'))
    return stepsResult(subcommand === 'stop' ? cluster.planStop() : await cluster.planStart());
  if (subcommand === 'stop') {
    const stopped = await cluster.stop();
    return {
      lines: stopped.map(({ id, wasKilled }) => `node ${id} ${wasKilled ? 'was killed' : 'has stopped'}`),
      ...(stopped.length === 0 ? { notice: 'nothing was running' } : {}),
      shown: { data: stopped, sheets: [] },
    };
  }
  return statusResult(await (subcommand === 'start' ? cluster.start() : cluster.status()));
}

function statusResult(status: ClusterStatus): ClusterResult {
  return { text: statusText(status), shown: showStatus(status), gaps: status.gaps };
}

async function inspectBrokers(
  context: CommandContext,
  options: ParsedOptions,
  directory: string,
): Promise<ClusterResult> {
  const isDefault = (await selectedServers(context, options)) === undefined;
  if (isDefault) announceCluster(context, `the default address ${await bootstrapOf(context, options)}`);
  if (options.subcommand === 'doctor') return (await import('./doctor.ts')).remoteDoctor(context, options);
  const { remoteStatus } = await import('./remote-status.ts');
  try {
    return statusResult(await remoteStatus(context, options));
  } catch (error) {
    if (!isDefault || namesCluster(options) || !(error instanceof UnreachableError)) throw error;
    throw new KtsError(
      `there is no cluster in ${directory}, and no broker responds at ${await bootstrapOf(context, options)}`,
      {
        hint: 'create a cluster with kts cluster start, or select one with --bootstrap-server or --dir',
        exitCode: EXIT.notFound,
      },
    );
  }
}

export async function runNodeCommand(context: CommandContext, options: ParsedOptions): Promise<ClusterResult> {
  const subcommand = options.subcommand ?? '';
  // An invalid timeout must be rejected before any node is touched.
  if (options.has('timeout')) timeoutMsOf(options);
  if (subcommand === 'init') {
    const { initFleet } = await import('./fleet/init-command.ts');
    return initFleet(context, options, options.has('roles') ? rolesOf(options) : undefined);
  }
  const local = new LocalCluster(context, options);
  const isInspection = subcommand === 'status' || subcommand === 'doctor';
  if (isInspection && (await inspectsBrokers(context, options, local)))
    return inspectBrokers(context, options, local.directory);
  const fleet = selectFleet(context, options, local);
  if (!options.has('dir') && !options.has('file') && (fleet !== undefined || local.nodes.length > 0)) {
    const inventory = fleet && `the inventory ${fleetPath(context, options)}`;
    announceCluster(context, inventory ?? `the local cluster in ${local.directory}`);
  }
  if (fleet === undefined && LOCAL_SUBCOMMANDS.has(subcommand)) return runLocally(local, options);
  const { FleetCommand } = await import('./fleet/fleet-command.ts');
  const result = await new FleetCommand(context, options, fleet ?? localFleet(local.requireNodes())).run();
  if (subcommand !== 'doctor' || !context.output.outIsTerminal) return result;
  return {
    ...result,
    notice: 'only the hosts were checked; add --bootstrap-server to diagnose brokers, topics and groups',
  };
}
