/**
 * `server-start --supervised`: a test cluster for programs in other languages. Like `startCluster()`, it ignores the
 * `KAFKA_*` variables, which are meant for the program's own clients.
 */
import type { ClusterOptions } from '../../addons/testing/api/cluster-types.ts';
import { Cluster, type ClusterHost } from '../../addons/testing/cluster.ts';
import { serveControl } from '../../addons/testing/control/server.ts';
import type { TestNodes } from '../../addons/testing/nodes/test-nodes.ts';
import type { Logger } from '../../base/logger.ts';
import type { CommandContext } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import type { EmbeddedNode } from '../../server/embedded-node.ts';
import type { RunningNode } from '../../server/node.ts';
import type { StartupFile } from './apply-file.ts';
import { ignoringErrors } from './log-output.ts';

/** Changes only if a field of the ready line is removed or changes its meaning. */
const READY_LINE_VERSION = 1;
const DASHBOARD_CLIENT_ID = 'kts-ui';

export interface SupervisedSettings extends Pick<ClusterHost, 'onFatal' | 'whenAskedToStop'> {
  readonly options: ParsedOptions;
  readonly overrides: ReadonlyMap<string, string>;
  readonly port: number | undefined;
  readonly startupFile: StartupFile | undefined;
  readonly hasRegistry: boolean;
  readonly hasDashboard: boolean;
  readonly logger: Logger;
}

const firstNode = ({ brokers, controller }: TestNodes): EmbeddedNode => (brokers[0] ?? controller).node;

async function clusterOptionsOf(context: CommandContext, settings: SupervisedSettings): Promise<ClusterOptions> {
  const { options, overrides, port, startupFile, hasRegistry, hasDashboard } = settings;
  const flags = { brokers: options.integer('brokers'), port, properties: Object.fromEntries(overrides) };
  if (!options.has('brokers') && !options.has('cluster-options')) return flags;
  const { readClusterOptions } = await import('../shared/cluster-options-file.ts');
  const merged = await readClusterOptions(context, options.value('cluster-options'), flags);
  if (merged.apply !== undefined && startupFile !== undefined)
    throw usageError('--apply cannot be combined with the cluster option apply');
  if (options.has('data-dir') && (merged.brokers ?? merged.racks?.length ?? 1) > 1) {
    throw usageError('--data-dir cannot be combined with several brokers', 'their data is always temporary');
  }
  if ((merged.tls || merged.sasl) && (hasRegistry || hasDashboard)) {
    throw usageError(
      'the cluster options tls and sasl cannot be combined with --ui or --schema-registry',
      'use the cluster option schemaRegistry',
    );
  }
  return merged;
}

async function hostOf(context: CommandContext, settings: SupervisedSettings): Promise<ClusterHost> {
  const { options, overrides, startupFile, hasRegistry, logger, onFatal, whenAskedToStop } = settings;
  const registries = hasRegistry ? await import('./schema-registry.ts') : undefined;
  return {
    runtime: context.runtime,
    logger,
    onFatal,
    whenAskedToStop,
    dataDirectory: overrides.get('log.dirs') ?? options.value('data-dir'),
    keepsKafkaDefaults: !options.has('brokers') && !options.has('cluster-options'),
    apply:
      startupFile &&
      ((node, runtime) =>
        startupFile.applyTo(node, { config: node.config, systemProperties: new Map(), whenAskedToStop }, runtime)),
    startRegistry:
      registries &&
      (async (nodes, _, port) =>
        registries.startNodeRegistry(context, firstNode(nodes), firstNode(nodes).config, port)),
  };
}

/** Starts the cluster and prints the ready line. Without a data directory, stopping the cluster removes its data. */
export async function startSupervisedCluster(
  context: CommandContext,
  settings: SupervisedSettings,
): Promise<Pick<RunningNode, 'stop' | 'isDiskBlocked'>> {
  const cluster = await Cluster.start(await clusterOptionsOf(context, settings), await hostOf(context, settings));
  const control = await serveControl(cluster).catch(async (error: unknown) => {
    await cluster.stop();
    throw error;
  });
  const { bootstrapServers, clusterId, dataDirectory, schemaRegistryUrl } = cluster;
  const { url: controlUrl, token: controlToken } = control;
  const ready = { version: READY_LINE_VERSION, bootstrapServers, clusterId, dataDirectory, pid: nodeProcesses.pid };
  // If the parent has died, standard input is closed too, which stops the cluster.
  ignoringErrors(() => {
    context.output.out(`${JSON.stringify({ ...ready, controlUrl, controlToken, schemaRegistryUrl })}\n`);
    context.output.flush();
  });
  if (settings.hasRegistry) (await import('./schema-registry.ts')).announceRegistry(context, schemaRegistryUrl);
  const node = firstNode(cluster.nodes);
  const dashboard = settings.hasDashboard ? await import('./dashboard.ts') : undefined;
  if (dashboard !== undefined) cluster.ownClientIds.add(DASHBOARD_CLIENT_ID);
  const stopDashboard = dashboard?.startNodeDashboard(context, node, node.config, schemaRegistryUrl);
  return {
    isDiskBlocked: () => false,
    async stop() {
      await Promise.all([control.close(), stopDashboard?.()]);
      await cluster.stop();
    },
  };
}

/** Resolves when standard input ends. The system closes a pipe however the process at its other end dies. */
export async function whenInputEnds(): Promise<void> {
  try {
    for await (const _ of nodeProcesses.stdin);
  } catch {
    // Windows reports a closed pipe as an error.
  }
}
