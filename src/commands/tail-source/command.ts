/** `kts tail-source`: follows log files into a topic. */
import { join } from 'node:path';
import { previewFiles, startCollector } from '../../addons/collector/tail/collector.ts';
import { compileExclusions, compileGroup } from '../../addons/collector/tail/file-groups.ts';
import type { Collector, CollectorOptions, CollectorStatus, FileStatus } from '../../addons/collector/tail/options.ts';
import { MIN_LINE_BYTES } from '../../addons/collector/tail/settings.ts';
import { addressText } from '../../base/address-text.ts';
import { EXIT } from '../../base/kts-error.ts';
import { counted } from '../../base/plural.ts';
import { printable } from '../../base/printable.ts';
import { sizeText } from '../../base/size-text.ts';
import { tryOr } from '../../base/try-or.ts';
import { Command } from '../../cli/command.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import { connect } from '../../cli/connection/connect.ts';
import { bootstrapOf, selectedRoute } from '../../cli/connection/target.ts';
import { stateDirectory } from '../../cli/data-directory.ts';
import { gatherProperties } from '../../cli/parser/property-options.ts';
import { producerPlan } from '../../cli/producer/producer-settings.ts';
import { canSpin, startProgress } from '../../cli/progress.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { STOP_EXIT } from '../../cli/stop-exit-code.ts';
import { nodeFollowedFiles } from '../../runtime/files/followed-files.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import type { Clock } from '../../runtime/runtime.ts';
import { tailSourceTable } from './options.ts';
import { regexOption, routeOf } from './record-options.ts';

const USAGE = 'usage: kts tail-source --topic NAME FILE…';
const MAX_LISTED_FILES = 10;

/** The result of --dry-run. */
type Preview = readonly FileStatus[] | undefined;

/** Names the folder of a cluster's position files. On another route, the same address may be another cluster. */
function clusterFolder(bootstrap: string, via = 'none'): string {
  const route = via === 'none' ? '' : ` via ${via.replace(/:[^/@]*@/, '@').slice(0, 150)}`;
  return `${(bootstrap.split(',')[0] as string).trim()}${route}`.replace(/[^\w.-]+/g, '_');
}

export default class TailSource extends Command<Preview> {
  static readonly table = tailSourceTable;

  async run(): Promise<Preview> {
    const { context, options } = this;
    const bootstrap = await bootstrapOf(context, options, '');
    const collectorOptions = this.#collectorOptions(clusterFolder(bootstrap, await selectedRoute(context)));
    this.#checkFiles();
    if (!options.has('dry-run')) {
      await this.#collect(collectorOptions, bootstrap);
      return undefined;
    }
    this.#report(`position file: ${collectorOptions.positionFile}`);
    return previewFiles(collectorOptions, { runtime: context.runtime, files: nodeFollowedFiles });
  }

  #report(line: string): void {
    // The progress line is erased first, and is drawn again below.
    this.context.output.err(`${canSpin(this.context) ? '\r\x1b[K' : ''}kts: ${printable(line)}\n`);
  }

  #choice<T extends string>(name: string, allowed: readonly T[]): T | undefined {
    const given = this.options.value(name);
    if (given === undefined || allowed.includes(given as T)) return given as T | undefined;
    throw usageError(
      `invalid value '${given}' for --${name}`,
      `use ${allowed.slice(0, -1).join(', ')} or ${allowed.at(-1)}`,
    );
  }

  #atLeast(name: string, least: number): number | undefined {
    const given = this.options.integer(name);
    if (given !== undefined && given < least) throw usageError(`--${name} must be ${least} or greater`);
    return given;
  }

  #collectorOptions(cluster: string): CollectorOptions {
    const { context, options } = this;
    const topic = options.value('topic');
    if (topic === undefined) throw usageError('missing --topic', USAGE);
    if (options.words.length === 0) throw usageError('missing file name', USAGE);
    if (options.value('position-file') === '') throw usageError('--position-file must not be empty');
    if (options.values('exclude').includes('')) throw usageError('--exclude must not be empty');
    if (options.has('container-logs') && options.has('encoding'))
      throw usageError('--container-logs cannot be combined with --encoding');
    if (options.has('from-beginning') && options.has('from-end'))
      throw usageError('--from-beginning cannot be combined with --from-end');
    const stateHome = stateDirectory(context.env, nodeProcesses.homeDirectory);
    return {
      files: options.words,
      exclude: options.values('exclude'),
      topic,
      positionFile:
        options.value('position-file') ?? join(stateHome, 'tail-source', cluster, `${topic.slice(0, 230)}.json`),
      once: options.has('once'),
      fromBeginning: options.has('from-beginning'),
      skipToEnd: options.has('from-end'),
      multilineStart: regexOption(options, 'multiline-start'),
      multilineTimeoutMs: this.#atLeast('multiline-timeout-ms', 0),
      encoding: options.value('encoding'),
      containerLogs: options.has('container-logs'),
      route: routeOf(options, nodeProcesses.hostname),
      spread: options.has('spread'),
      maxLineBytes: this.#atLeast('max-line-bytes', MIN_LINE_BYTES),
      longLines: this.#choice('long-lines', ['split', 'truncate', 'skip']),
      rotatedDirectories: options.values('rotated-dir'),
      delivery: this.#choice('delivery', ['exactly-once', 'at-least-once']),
      positionTopic: options.value('position-topic'),
      warn: (message) => this.#report(`warning: ${message}`),
      info: options.has('verbose') ? (message) => this.#report(message) : undefined,
    };
  }

  /** Rejects arguments that cannot be followed, and warns of those that match nothing yet. */
  #checkFiles(): void {
    for (const word of this.options.words) {
      // The collector reports a path that it may not access.
      const stat = tryOr(() => this.context.runtime.files.statSync(word), undefined);
      if (stat?.isDirectory)
        throw usageError(`${word} is a directory`, `name its files, as in '${join(word, '*.log')}'`);
      if (word === '-' || stat?.isSpecial) {
        throw usageError(`${word} is not a regular file`, 'send a pipe or standard input with kts console-producer');
      }
      if (this.#hasMatch(word)) continue;
      const problem = hasMatch(word, () => false)
        ? `--exclude leaves out every file that matches ${word}`
        : `no file matches ${word}${this.#isFollowing ? ' yet' : ''}`;
      this.#report(`warning: ${problem}`);
    }
  }

  #hasMatch(glob: string): boolean {
    return hasMatch(glob, compileExclusions(this.options.values('exclude')));
  }

  get #isFollowing(): boolean {
    return !this.options.has('once') && !this.options.has('dry-run');
  }

  async #collect(collectorOptions: CollectorOptions, bootstrap: string): Promise<void> {
    const { context, options } = this;
    const names = { pairs: 'command-property', file: 'command-config', ofClient: true };
    const { checked, settings } = await producerPlan(context, await gatherProperties(context, options, names), true);
    // The collector reports outages itself, and outlasts them.
    const { giveUp, ...patient } = context;
    const client = { bootstrap, clientId: 'kts-tail-source', checked, isQuiet: true };
    let collector: Collector | undefined;
    const metrics = await this.#serveMetrics(() => collector?.status());
    try {
      collector = startCollector(collectorOptions, {
        runtime: context.runtime,
        files: nodeFollowedFiles,
        host: nodeProcesses.hostname,
        connect: () => connect(options.has('once') && !collector?.status().delivery ? context : patient, client),
        producer: settings,
      });
      await this.#follow(collector, collectorOptions);
    } finally {
      await metrics?.close();
    }
    this.#summarize(collector.status(), collectorOptions);
  }

  async #serveMetrics(status: () => CollectorStatus | undefined) {
    const address = this.options.value('metrics');
    if (address === undefined) return undefined;
    const [{ serveMetrics }, { metricsText }] = await Promise.all([
      import('../shared/serve-metrics.ts'),
      import('./metrics.ts'),
    ]);
    const listener = await serveMetrics(address, () => {
      const current = status();
      return current && metricsText(current);
    });
    this.#report(`metrics: http://${addressText(listener)}/metrics`);
    return listener;
  }

  async #follow(collector: Collector, { topic, positionFile, once }: CollectorOptions): Promise<void> {
    const { context } = this;
    const release = context.onStop((reason) => {
      // Stopping is the normal end of following, but it interrupts --once.
      if (once) this.exitCode = STOP_EXIT[reason];
      collector.stop().catch(() => undefined);
    });
    const spinner = startProgress(context, progressText(collector, context.runtime.clock));
    void collector.ready.then(() => {
      const { delivery } = collector.status();
      if (once || delivery === undefined) return;
      this.#report(`sending lines to ${topic} ${delivery.replaceAll('-', ' ')}; position file: ${positionFile}`);
    });
    try {
      await collector.done;
    } finally {
      spinner.stop();
      release();
    }
  }

  #summarize({ lines, bytes, files, unreadable, lostBytes }: CollectorStatus, { topic, once }: CollectorOptions): void {
    this.#report(`sent ${counted(lines, 'line')}${lines === 0 ? '' : ` (${sizeText(bytes)})`} to ${topic}`);
    if (!once || this.exitCode !== 0) return;
    const partial = files.filter(({ path, position, size }) => position < size && !unreadable.includes(path));
    for (const { path, position } of partial.slice(0, MAX_LISTED_FILES)) {
      const problem = this.options.has('container-logs')
        ? 'a line is incomplete'
        : 'the last line has no line ending yet';
      this.#report(`${path}, offset ${position}: ${problem}, so it was not sent`);
    }
    const details = { stage: 'run', exitCode: EXIT.partial, hint: 'see the warnings above' } as const;
    if (unreadable.length > 0)
      throw new CommandError(`${counted(unreadable.length, 'path')} could not be read`, details);
    if (lostBytes > 0) throw new CommandError(`${counted(lostBytes, 'byte')} could not be sent`, details);
    if (files.length === 0 && !this.options.words.some((word) => this.#hasMatch(word))) {
      const hint = 'check the paths, or leave out --once to wait for the files';
      throw new CommandError('no file was found', { stage: 'run', exitCode: EXIT.notFound, hint });
    }
  }

  render(files: Preview): void {
    for (const { path, position, size } of files ?? []) {
      this.print(`${printable(path)}: from offset ${position}, ${counted(size - position, 'byte')} to send`);
    }
  }

  override async show(files: Preview): Promise<Shown | undefined> {
    if (files === undefined) return undefined;
    const columns = [
      { head: 'FILE', key: 'path' },
      { head: 'FROM OFFSET', key: 'position', right: true },
      { head: 'SIZE', key: 'size', right: true, format: sizeText },
      { head: 'TO SEND', key: 'unread', right: true, format: sizeText },
    ];
    const rows = files.map(({ path, position, size }) => [path, position, size, size - position]);
    return { data: files, sheets: [{ columns, rows }], empty: 'no files' };
  }
}

function hasMatch(glob: string, isExcluded: (path: string) => boolean): boolean {
  const group = compileGroup(glob, 0);
  const isIn = (directory: string) =>
    nodeFollowedFiles.list(directory)?.some((name) => group.matches(name) && !isExcluded(join(directory, name)));
  return tryOr(() => group.directories(nodeFollowedFiles).some(isIn), true);
}

function progressText(collector: Collector, clock: Clock): () => string {
  let sample = { atMs: clock.monotonicMs(), lines: 0, rate: 0 };
  return () => {
    const { lines, bytes, files, isConnected } = collector.status();
    const elapsedMs = clock.monotonicMs() - sample.atMs;
    if (elapsedMs >= 1_000)
      sample = { atMs: sample.atMs + elapsedMs, lines, rate: ((lines - sample.lines) * 1_000) / elapsedMs };
    const lag = files.reduce((sum, { size, position }) => sum + size - position, 0);
    const state = isConnected ? `${counted(Math.round(sample.rate), 'line')}/s` : 'waiting for the cluster';
    return `${counted(files.length, 'file')}, ${counted(lines, 'line')} (${sizeText(bytes)}), ${state}, ${sizeText(lag)} behind`;
  };
}
