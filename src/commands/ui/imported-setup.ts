/** The dashboard's settings as read from the configuration of EFAK, kafka-manager or kafka-ui. */
import type { ClusterPolicy } from '../../addons/dashboard/server/cluster-policy.ts';
import type { DashboardOptions } from '../../addons/dashboard/server/dashboard.ts';
import { joinAddresses, parseZookeeperConnect } from '../../addons/zookeeper/addresses.ts';
import type { ConnectorAdminOptions } from '../../admin/connectors/types.ts';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { usageError } from '../../cli/command-error.ts';
import type { Runtime } from '../../runtime/runtime.ts';

export interface ImportedCluster {
  readonly name: string;
  /** The bootstrap servers, or with `zookeeper` the addresses of the controllers that replace ZooKeeper. */
  readonly servers: string;
  /** `remedy` tells the user how to name the brokers instead. */
  readonly zookeeper?: { readonly remedy: string };
  readonly properties: ReadonlyMap<string, string>;
  readonly policy: ClusterPolicy;
  /** The URL of the schema registry, and the client properties for it. */
  readonly schemaRegistry?: { readonly url: string; readonly properties: ReadonlyMap<string, string> } | undefined;
  readonly connect?: ConnectorAdminOptions | undefined;
}

export interface ImportedSetup {
  readonly clusters: readonly ImportedCluster[];
  readonly options: Partial<Omit<DashboardOptions, 'runtime' | 'clusters'>>;
  /** Printed once at startup. */
  readonly notices: readonly string[];
}

/** An imported option applies unless the command line or a KTS_UI_* variable sets the same option. */
export function withImportedOptions(given: DashboardOptions, imported: ImportedSetup | undefined): DashboardOptions {
  const set = Object.entries(given).filter(([, value]) => value !== undefined && value !== false);
  const merged = { ...given, ...imported?.options, ...Object.fromEntries(set) };
  // Without accounts, allowing further names would make the dashboard require a token.
  if (imported === undefined || !merged.hasAccounts) return merged;
  // Tutorials run the console on one of the cluster's hosts, and open it under the name that its file gives that host.
  const names = imported.clusters.flatMap(({ servers }) => servers.match(/(?<=^|[,/\s])[\w.-]+(?=:\d)/g) ?? []);
  return { ...merged, allowedHosts: [...(merged.allowedHosts ?? []), ...names] };
}

export function parseBoolean(name: string, text: string | undefined): boolean {
  if (text === undefined || /^(?:false|no|off|0)$/i.test(text)) return false;
  if (/^(?:true|yes|on|1)$/i.test(text)) return true;
  throw usageError(`invalid value '${text}' for ${name}`, 'use true or false');
}

export function parseInteger(name: string, text: string | undefined, min: number, max: number): number | undefined {
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
  throw usageError(`invalid value '${text}' for ${name}`, `use a number from ${min} to ${max}`);
}

/** Validates a ZooKeeper address list, and removes its chroot. */
export function zookeeperServers(name: string, text: string): string {
  // Tutorials often repeat the chroot after each host.
  const { servers } = parseZookeeperConnect(text.replace(/\/[^,]*/g, ''));
  if (servers.length === 0) throw usageError(`invalid value '${text}' for ${name}`, 'for example zk1:2181,zk2:2181');
  return joinAddresses(servers);
}

export function ignoredNotice(kind: string, names: Iterable<string>): string[] {
  const list = [...new Set(names)].join(', ');
  return list === '' ? [] : [`these ${kind} do not apply to kts and are ignored: ${list}`];
}

/** Returns a function that asks the controllers for the brokers. It logs each new reason for a failure. */
export function brokerFinder(
  { name, servers }: ImportedCluster,
  remedy: string,
  runtime: Runtime,
  log: (line: string) => void,
): () => Promise<string> {
  let logged = '';
  return async () => {
    const { probeEnsemble } = await import('../../addons/zookeeper/ensemble-view.ts');
    const view = await probeEnsemble(parseZookeeperConnect(servers).servers, runtime);
    if (view !== null && view !== 'silent' && view.brokers.length > 0) return joinAddresses(view.brokers);
    const [problem, hint] =
      view === null
        ? [`no kts controller lists the brokers at ${servers}`, `for Apache Kafka or a secured controller, ${remedy}`]
        : view === 'silent'
          ? [`the request to the controller at ${servers} timed out`, 'check whether it is paused or overloaded']
          : [`the controller at ${servers} has no running broker`, 'start a broker'];
    if (problem !== logged) log(`cluster '${name}': ${problem}; ${hint}`);
    logged = problem;
    throw new KtsError(problem, { hint, exitCode: EXIT.unreachable });
  };
}
