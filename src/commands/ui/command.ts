/** `kts ui`: runs the web dashboard for one or more clusters until it is stopped. */
import type { ClusterOptions } from '../../addons/dashboard/server/cluster.ts';
import { type DashboardOptions, startDashboard } from '../../addons/dashboard/server/dashboard.ts';
import type { StorageOptions } from '../../addons/dashboard/server/storage.ts';
import { Command } from '../../cli/command.ts';
import { checkPort, usageError } from '../../cli/command-error.ts';
import { checkProperties } from '../../cli/connection/connect.ts';
import { connectOptions, profileConnectOptions } from '../../cli/connection/connect-cluster.ts';
import { profileNamed, selectedProfile } from '../../cli/connection/profiles.ts';
import { profileRegistryOptions, registryOptions } from '../../cli/connection/registry.ts';
import {
  bootstrapOf,
  clientProperties,
  DEFAULT_BOOTSTRAP,
  profileProperties,
  profileServers,
} from '../../cli/connection/target.ts';
import { defaultDashboardFile } from '../../cli/data-directory.ts';
import { readProperties } from '../../cli/files/properties-file.ts';
import { replacedConsole } from '../../cli/image/dashboard-container.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import { registryClientOptions } from '../../schemas/registry-properties.ts';
import { readAccessOptions } from './access.ts';
import { parseUrls, withBackups, withConnectUrls, withRegistries } from './cluster-registries.ts';
import { brokerFinder, type ImportedCluster, type ImportedSetup, withImportedOptions } from './imported-setup.ts';
import { parseMaskExceptOption, parseMaskOption } from './mask-rules.ts';
import { MAX_HISTORY_DAYS, uiTable } from './options.ts';
import { readLocalSchemas } from './schema-files.ts';

const DEFAULT_PORT = 8048;
const CLUSTER_OPTIONS = [
  'cluster',
  'bootstrap-server',
  'command-config',
  'command-property',
  'profile',
  'schema-registry',
];

export default class Ui extends Command<void> {
  static readonly table = uiTable;

  async run(): Promise<void> {
    const { context, options } = this;
    const imported = await this.#importedSetup();
    for (const notice of imported?.notices ?? []) this.report(notice);
    const port = options.integer('port') ?? imported?.options.port ?? DEFAULT_PORT;
    checkPort(port);
    const stopped = Promise.withResolvers<unknown>();
    const release = context.onStop(stopped.resolve);
    try {
      const given: DashboardOptions = {
        ...this.#storage(imported?.options.dataFile),
        ...(await readAccessOptions(context, options)),
        runtime: context.runtime,
        clusters: await this.#withMessageOptions(withBackups(await this.#clusters(imported), options.values('backup'))),
        port,
        isReadOnly: options.has('read-only'),
        publicUrl: options.value('public-url'),
        log: (line) => this.report(line),
      };
      const dashboard = await startDashboard(withImportedOptions(given, imported));
      this.print(`dashboard: ${dashboard.url}`);
      context.output.flush();
      await stopped.promise;
      await dashboard.close();
    } finally {
      release();
    }
  }

  /** Reads the configuration of another console, unless the options name the clusters. */
  async #importedSetup(): Promise<ImportedSetup | undefined> {
    const { context, options } = this;
    const file = options.value('efak-config');
    const other = CLUSTER_OPTIONS.find((name) => options.has(name));
    if (file !== undefined) {
      if (other !== undefined) throw usageError(`--efak-config cannot be combined with --${other}`);
      const { efakSetup } = await import('./efak-config.ts');
      return efakSetup(await readProperties(context, file), file);
    }
    const replaced = other === undefined ? replacedConsole(context.env, context.runtime.files) : undefined;
    return replaced && (await import('./container-setup.ts')).containerSetup(context, replaced);
  }

  /** Adds the masks and schema files, which apply to every cluster. */
  async #withMessageOptions(clusters: readonly ClusterOptions[]): Promise<ClusterOptions[]> {
    const masks = [
      ...this.options.values('mask').map(parseMaskOption),
      ...this.options.values('mask-except').map(parseMaskExceptOption),
    ];
    const localSchemaOf = await readLocalSchemas(this.context, this.options);
    return clusters.map(({ policy, ...cluster }) => ({
      ...cluster,
      localSchemaOf,
      policy: { ...policy, masks: [...(policy?.masks ?? []), ...masks] },
    }));
  }

  #storage(importedFile: string | undefined): StorageOptions {
    const historyDays = this.options.integer('history-days');
    if (historyDays !== undefined && (historyDays < 1 || historyDays > MAX_HISTORY_DAYS)) {
      throw usageError(`invalid --history-days ${historyDays}`, `use a number from 1 to ${MAX_HISTORY_DAYS}`);
    }
    const given = this.options.value('data-file') ?? importedFile;
    if (given === '') throw usageError('--data-file must not be empty', 'give the path of a file');
    const dataFile = given ?? defaultDashboardFile(this.context.env, nodeProcesses.homeDirectory);
    return { historyDays, dataFile, isDataFileOptional: given === undefined };
  }

  async #clusters(imported: ImportedSetup | undefined): Promise<ClusterOptions[]> {
    const given = this.options.values('cluster');
    if (given.length === 0 && imported === undefined) return [await this.#selectedCluster()];
    const conflict = CLUSTER_OPTIONS.find(
      (name) => !['cluster', 'schema-registry'].includes(name) && this.options.has(name),
    );
    if (conflict !== undefined) {
      throw usageError(`--cluster cannot be combined with --${conflict}`, 'give each cluster its own --cluster');
    }
    const clusters = await Promise.all(
      imported?.clusters.map((cluster) => this.#importedCluster(cluster)) ??
        given.map((text) => this.#namedCluster(text)),
    );
    const repeated = clusters.find(({ name }, index) => clusters.findIndex((other) => other.name === name) < index);
    if (repeated !== undefined) throw usageError(`cluster '${repeated.name}' is given twice`, 'use distinct names');
    const connected = withConnectUrls(clusters, this.options.values('connect-url'));
    return withRegistries(this.context, connected, this.options.values('schema-registry'));
  }

  /** The cluster that any other command would connect to. */
  async #selectedCluster(): Promise<ClusterOptions> {
    const { context, options } = this;
    // Rejects the forms that need --cluster.
    for (const option of ['schema-registry', 'connect-url'] as const) parseUrls(option, options.values(option), []);
    const servers = await bootstrapOf(context, options, '');
    const file = options.value('command-config');
    const properties = await clientProperties(context, file);
    const profile = selectedProfile(context, { isRequired: false });
    const usesProfile = profile !== undefined && (await profileServers(context, profile)) === servers;
    const target = usesProfile ? ['--profile', profile.name] : ['--bootstrap-server', servers];
    const name = usesProfile ? profile.name : (servers.split(',')[0] as string).replace(/^.*:\/\//, '');
    const cluster = await this.#cluster(name, servers, properties, [
      ...target,
      ...(file ? ['--command-config', file] : []),
    ]);
    return { ...cluster, schemaRegistry: await registryOptions(context), connect: await connectOptions(context) };
  }

  async #importedCluster(imported: ImportedCluster): Promise<ClusterOptions> {
    const { runtime, output } = this.context;
    const { name, servers, zookeeper, properties, policy, schemaRegistry: registry, connect } = imported;
    const cluster = await this.#cluster(name, servers, properties, [
      zookeeper ? '--zookeeper' : '--bootstrap-server',
      servers,
    ]);
    // Reports an unreadable key store or an unsupported mechanism now, instead of on every page.
    await cluster.settings.security?.(runtime);
    const log = (line: string) => output.err(`kts: ${line}\n`);
    return {
      ...cluster,
      policy,
      schemaRegistry: registry && (await registryClientOptions(registry.url, registry.properties, runtime.files, log)),
      connect,
      findInitialServers: zookeeper && brokerFinder(imported, zookeeper.remedy, runtime, log),
    };
  }

  async #namedCluster(text: string): Promise<ClusterOptions> {
    const { context } = this;
    if (text.includes('=')) {
      const [, name, servers] = /^(\w[^=/]*)=(.+)$/.exec(text) ?? [];
      if (!name || !servers) throw usageError(`invalid cluster '${text}'`, 'for example --cluster dev=localhost:9092');
      return this.#cluster(name, servers, new Map(), ['--bootstrap-server', servers]);
    }
    const profile = profileNamed(context, text);
    const servers = (await profileServers(context, profile)) ?? DEFAULT_BOOTSTRAP;
    const cluster = await this.#cluster(text, servers, await profileProperties(context, profile, undefined), [
      '--profile',
      text,
    ]);
    return {
      ...cluster,
      schemaRegistry: await profileRegistryOptions(context, profile),
      connect: await profileConnectOptions(context, profile),
    };
  }

  async #cluster(
    name: string,
    bootstrapServers: string,
    properties: ReadonlyMap<string, string>,
    commandArguments: readonly string[],
  ): Promise<ClusterOptions> {
    const checked = await checkProperties(this.context, 'admin', properties);
    return { name, settings: { ...checked?.settings, bootstrapServers }, commandArguments };
  }

  render(): void {}
}
