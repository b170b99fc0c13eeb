/** `kts storage`: kafka-storage.sh. Only the subcommands that access a node's directories load the engine. */

import { EXIT, KtsError } from '../../base/kts-error.ts';
import { randomUuid } from '../../base/uuid.ts';
import { Command, type StrictFailure } from '../../cli/command.ts';
import { CommandError, uncaughtText, usageError } from '../../cli/command-error.ts';
import { readProperties, warnAboutLiterals } from '../../cli/files/properties-file.ts';
import { startProgress } from '../../cli/progress.ts';
import type { Shown } from '../../cli/show/shown.ts';
import type { Files } from '../../runtime/runtime.ts';
import { storageTable } from './options.ts';

interface StorageResult {
  readonly lines: readonly string[];
  /** The structured result for tables, JSON and other output formats. */
  readonly shown?: Shown;
}

const FEATURES = [
  { head: 'FEATURE', key: 'feature' },
  { head: 'LEVEL', key: 'level', right: true },
] as const;

/** Wraps the file system so that reads work and writes are discarded. */
function readOnly(files: Files): Files {
  const nothing = { value: () => undefined };
  const writes = { makeDirectorySync: nothing, replaceFileSync: nothing, chmodSync: nothing };
  return Object.create(files, { ...writes, hasAccessLists: { value: () => false } }) as Files;
}

export default class Storage extends Command<StorageResult> {
  static readonly table = storageTable;

  static strictFailure(error: CommandError): StrictFailure {
    if (error.stage === 'usage') return { err: `kafka-storage: error: ${error.strictText}\n`, exitCode: 1 };
    const text = uncaughtText(error);
    return { err: `${text}\n`, exitCode: 1 };
  }

  async run(): Promise<StorageResult> {
    switch (this.options.subcommand) {
      case 'random-uuid':
        return this.#randomUuid();
      case 'format':
        return this.#format();
      case 'info':
        return this.#info();
      case 'version-mapping':
        return this.#versionMapping();
      default:
        return this.#featureDependencies();
    }
  }

  #randomUuid(): StorageResult {
    const uuid = randomUuid((size) => this.context.runtime.random.bytes(size));
    return { lines: [uuid], shown: { data: uuid, sheets: [] } };
  }

  async #config() {
    const { BrokerConfig } = await import('../../config/broker-config.ts');
    const { resolveProviders } = await import('../../config/sources/config-providers.ts');
    const { env, runtime } = this.context;
    const path = this.options.value('config') as string;
    const properties = await readProperties(this.context, path);
    // Validate first, so that an invalid configuration produces its error and no warnings.
    const config = BrokerConfig.from(resolveProviders(properties, { env, files: runtime.files }));
    await warnAboutLiterals(this.context, path, properties);
    return config;
  }

  /**
   * Kafka accepts any string as a cluster id. A node whose id differs from its cluster's never finds a controller and
   * gives no reason, so default mode rejects whitespace.
   */
  #clusterId(): string {
    const id = this.options.value('cluster-id') as string;
    if (this.strict || !/\s/.test(id)) return id;
    throw usageError(
      `'${id}' is not a valid cluster id`,
      'an id has no spaces; generate one with kts storage random-uuid',
    );
  }

  async #format(): Promise<StorageResult> {
    const { options, context } = this;
    const clusterId = this.#clusterId();
    const config = await this.#config();
    const spinner = startProgress(context, () => `formatting for node ${config.nodeId}`);
    const { formatDirectories } = await import('../../server/format/format-directories.ts');
    const format = {
      clusterId,
      ignoreFormatted: options.has('ignore-formatted'),
      releaseVersion: options.value('release-version') ?? null,
      features: options.values('feature'),
      addScram: options.values('add-scram'),
      standalone: options.has('standalone'),
      initialControllers: options.value('initial-controllers') ?? null,
      noInitialControllers: options.has('no-initial-controllers'),
    };
    const dryRun = options.has('dry-run');
    const runtime = dryRun ? { ...context.runtime, files: readOnly(context.runtime.files) } : context.runtime;
    // Print each line immediately, so that the steps completed before a failure are visible.
    try {
      formatDirectories(runtime, config, format, (line) =>
        this.print(dryRun ? line.replace(/^Formatting /, 'Would format ') : line),
      );
    } finally {
      spinner.stop();
    }
    return { lines: [] };
  }

  async #info(): Promise<StorageResult> {
    const { storageInfo, storageInfoLines } = await import('../../server/format/storage-info.ts');
    const info = storageInfo(this.context.runtime.files, await this.#config());
    const lines = storageInfoLines(info);
    if (info.problems.length === 0) return { lines, shown: showInfo(info) };
    if (this.strict) {
      this.exitCode = 1;
      return { lines };
    }
    for (const line of storageInfoLines({ ...info, problems: [] })) this.print(line);
    throw new CommandError(info.problems.join('; '), {
      stage: 'run',
      exitCode: EXIT.failed,
      hint: 'format the directories with kts storage format',
    });
  }

  async #versionMapping(): Promise<StorageResult> {
    const { defaultFeatureLevel, METADATA_VERSIONS, MV } = await import('../../metadata/features.ts');
    const text = this.options.value('release-version');
    const { metadataVersionOfRelease } = await import('../../server/format/format-features.ts');
    const known = (word: string) => METADATA_VERSIONS.some(({ name, release }) => name === word || release === word);
    if (text !== undefined && !known(text)) {
      // As in Kafka, only this message also lists unstable versions.
      const all = METADATA_VERSIONS.map((version) => version.name).join(', ');
      throw new KtsError(`Unknown metadata.version '${text}'. Supported metadata.version are: ${all}`);
    }
    const level = text === undefined ? MV.latest : metadataVersionOfRelease(text);
    const name = text ?? METADATA_VERSIONS.find((version) => version.level === level)?.name;
    const others = [
      'transaction.version',
      'group.version',
      'eligible.leader.replicas.version',
      'share.version',
      'streams.version',
    ];
    const levels = [
      ['metadata.version', level],
      ...['kraft.version', ...others].map((feature) => [feature, defaultFeatureLevel(feature, level)] as const),
    ] as const;
    return {
      lines: levels.map(([feature, l]) => `${feature}=${l}${feature === 'metadata.version' ? ` (${name})` : ''}`),
      shown: { data: { release: name, ...Object.fromEntries(levels) }, sheets: [{ columns: FEATURES, rows: levels }] },
    };
  }

  async #featureDependencies(): Promise<StorageResult> {
    const { METADATA_VERSIONS, supportedRange } = await import('../../metadata/features.ts');
    const lines = this.options.values('feature').map((pair) => {
      const [name = '', text = ''] = pair.split('=');
      const range = supportedRange(name);
      if (range === undefined) throw new KtsError(`Unknown feature: ${name}`, { exitCode: EXIT.usage });
      const level = Number(text);
      if (name === 'metadata.version') {
        if (!METADATA_VERSIONS.some((version) => version.level === level)) {
          throw new KtsError(`Unknown metadata.version ${text}`);
        }
      } else if (!(level >= range.min && level <= range.max)) {
        throw new KtsError(`Feature level ${text} is not supported for feature ${name}`);
      }
      const release = METADATA_VERSIONS.find((version) => name === 'metadata.version' && version.level === level);
      return `${pair}${release === undefined ? '' : ` (${release.name})`} has no dependencies.`;
    });
    const rows = this.options.values('feature').map((pair) => pair.split('='));
    return {
      lines,
      shown: {
        data: rows.map(([feature, level]) => ({ feature, level: Number(level), dependencies: [] })),
        sheets: [],
      },
    };
  }

  override async show({ shown }: StorageResult): Promise<Shown | undefined> {
    return shown;
  }

  render(result: StorageResult): void {
    for (const line of result.lines) this.print(line);
  }
}

interface Info {
  readonly found: readonly string[];
  readonly metadata: {
    readonly clusterId: string;
    readonly nodeId: number;
    readonly directoryId: string | null;
  } | null;
}

/** `storage info` as data and as a table. */
function showInfo({ found, metadata }: Info): Shown {
  const { clusterId = null, nodeId = null, directoryId = null } = metadata ?? {};
  return {
    data: { directories: found, metadata: metadata === null ? null : { clusterId, nodeId, directoryId } },
    sheets: [
      {
        columns: [
          { head: 'DIRECTORY', key: 'directory', mark: () => 'name' },
          { head: 'CLUSTER', key: 'cluster_id' },
          { head: 'NODE', key: 'node_id', right: true },
        ],
        rows: found.map((directory) => [directory, clusterId, nodeId]),
      },
    ],
  };
}
