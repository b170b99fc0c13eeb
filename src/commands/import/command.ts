/** `kts import`: restores topics from JSON lines. */

import { CorruptInputError } from '../../admin/records/import/decompress.ts';
import {
  Importer,
  type ImportOptions,
  MAX_REPORTED_LINES,
  UnreadableFormatError,
} from '../../admin/records/import/importer.ts';
import { inferPartitionCounts } from '../../admin/records/import/partitioning.ts';
import { UnsupportedVersionError } from '../../admin/records/import/record-lines.ts';
import { textLines } from '../../admin/records/import/text-lines.ts';
import { expandUnits } from '../../base/config-units.ts';
import { EXIT } from '../../base/kts-error.ts';
import { counted } from '../../base/plural.ts';
import { Command } from '../../cli/command.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import { connect } from '../../cli/connection/connect.ts';
import { bootstrapOf, clientProperties } from '../../cli/connection/target.ts';
import { parsePairs } from '../../cli/files/properties-file.ts';
import { producerPlan } from '../../cli/producer/producer-settings.ts';
import { startProgress } from '../../cli/progress.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { SIGNAL_EXIT, stopExitCode } from '../../cli/stop-exit-code.ts';
import { noticeText } from './notice-text.ts';
import { importTable } from './options.ts';
import { type Source, sourcesOf } from './sources.ts';

type UserOptions = Pick<ImportOptions, 'topic' | 'partitions' | 'configs' | 'partitionBy' | 'resetTimestamps'>;

export default class Import extends Command<Importer> {
  static readonly table = importTable;
  readonly #stop = new AbortController();

  async run(): Promise<Importer> {
    const { context, options } = this;
    const { signal } = this.#stop;
    const sources = sourcesOf(context, options.words, signal);
    const userOptions = this.#userOptions();
    const plan = await producerPlan(context, await clientProperties(context, options.value('command-config')));
    const bootstrap = await bootstrapOf(context, options, '');
    const cluster = connect(context, { bootstrap, clientId: 'kts-import', checked: plan.checked });
    const files = sources.every(({ isRegularFile }) => isRegularFile) ? sources.map(({ open }) => open) : [];
    let isAtRisk = false;
    const importer = new Importer({
      ...userOptions,
      cluster,
      producerSettings: plan.settings,
      inferPartitions: () => inferPartitionCounts(files, () => signal.aborted),
      isDryRun: options.has('dry-run'),
      notify: (notice) => {
        this.report(noticeText(notice, options.has('dry-run')));
        isAtRisk ||= notice.kind === 'configs-not-set' || ('isRisk' in notice && notice.isRisk);
      },
    });
    await this.#import(importer, sources).finally(() => cluster.close());
    if (isAtRisk && this.#failure(importer) === undefined) this.exitCode ||= EXIT.partial;
    return importer;
  }

  #userOptions(): UserOptions {
    const { options } = this;
    const partitions = options.integer('partitions');
    if (partitions !== undefined && partitions < 1) throw usageError('--partitions must be 1 or greater');
    const partitionBy = options.value('partition-by');
    if (partitionBy !== undefined && partitionBy !== 'key' && partitionBy !== 'number') {
      throw usageError(`invalid value '${partitionBy}' for --partition-by`, 'use key or number');
    }
    const invalid = options.values('config').find((pair) => !pair.includes('='));
    if (invalid !== undefined)
      throw usageError(`--config takes KEY=VALUE, not '${invalid}'`, 'for example --config retention.ms=-1');
    const configs = Object.fromEntries(expandUnits(parsePairs(options.values('config'))));
    return {
      topic: options.value('topic'),
      partitions,
      configs,
      partitionBy,
      resetTimestamps: options.has('reset-timestamps'),
    };
  }

  async #import(importer: Importer, sources: readonly Source[]): Promise<void> {
    const { context } = this;
    const release = context.onStop((reason) => {
      this.#stop.abort();
      this.exitCode = stopExitCode(reason, SIGNAL_EXIT.SIGTERM);
      context.input().stop();
    });
    const isDryRun = this.options.has('dry-run');
    const verb = isDryRun ? 'checked' : 'stored';
    const spinner = startProgress(context, () => `${counted(importer.storedCount, 'record')} ${verb}`);
    let current = '';
    try {
      for (const source of sources) {
        current = source.name;
        if (!this.#stop.signal.aborted) await this.#send(importer, source);
      }
      await importer.close();
    } catch (error) {
      // The records before the failure are stored and counted.
      await importer.close();
      const isPartial = importer.storedCount > 0 && !isDryRun;
      if (isPartial) this.report(storedText(importer));
      throw inputError(error, current, isPartial) ?? error;
    } finally {
      spinner.stop();
      release();
    }
  }

  async #send(importer: Importer, { name, open }: Source): Promise<void> {
    const { signal } = this.#stop;
    let last = 0;
    try {
      for await (const lines of textLines(open())) {
        // A stop may have cut the last line short.
        if (signal.aborted) break;
        await importer.send(lines, name);
        last = lines.at(-1)?.number ?? last;
      }
    } catch (error) {
      if (!signal.aborted || !(error instanceof CorruptInputError)) throw error;
    }
    if (signal.aborted)
      this.report(`stopped ${last === 0 ? 'before the first line' : `after line ${last}`} of ${name}`);
  }

  render(importer: Importer): void {
    if (!this.options.has('dry-run')) this.report(storedText(importer));
    else this.print(`Would store ${importer.storedCount === 0 ? 'nothing' : recordsByTopic(importer)}.`);
    const failure = this.#failure(importer);
    if (failure !== undefined) throw failure;
  }

  override async show(importer: Importer): Promise<Shown> {
    const { stored, storedCount: records, invalidLines, rejectedRecords } = importer;
    const topics = [...stored].map(([topic, count]) => ({ topic, records: count }));
    const data = { dryRun: this.options.has('dry-run'), records, topics, invalidLines, rejectedRecords };
    return { data, sheets: [], failure: this.#failure(importer) };
  }

  #failure({ invalidLines, rejectedRecords, storedCount }: Importer): CommandError | undefined {
    if (invalidLines + rejectedRecords === 0) return undefined;
    const isDryRun = this.options.has('dry-run');
    const rejected = isDryRun ? 'would be rejected' : `${rejectedRecords === 1 ? 'was' : 'were'} not acknowledged`;
    const failures = [
      ...(invalidLines === 0
        ? []
        : [`${counted(invalidLines, 'line')} ${invalidLines === 1 ? 'was' : 'were'} invalid`]),
      ...(rejectedRecords === 0 ? [] : [`${counted(rejectedRecords, 'record')} ${rejected}`]),
    ];
    const isComplete = Math.max(invalidLines, rejectedRecords) <= MAX_REPORTED_LINES;
    const listed = isComplete ? 'the failed lines are listed above' : 'the first failed lines are listed above';
    const isPartial = storedCount > 0 && !isDryRun;
    return new CommandError(failures.join(', '), {
      stage: 'run',
      exitCode: this.exitCode || (isPartial ? EXIT.partial : rejectedRecords === 0 ? EXIT.usage : EXIT.refused),
      hint: isPartial ? `${listed}; importing the whole input again would duplicate the stored records` : listed,
    });
  }
}

function storedText(importer: Importer): string {
  return importer.storedCount === 0 ? 'nothing was stored' : `stored ${recordsByTopic(importer)}`;
}

function recordsByTopic({ stored, storedCount }: Importer): string {
  const topics = [...stored].map(([topic, count]) => (stored.size === 1 ? topic : `${topic} (${count})`));
  return `${counted(storedCount, 'record')} in ${topics.join(', ')}`;
}

/** Returns the error to show if the input is at fault, and undefined for any other failure. */
function inputError(error: unknown, name: string, isPartial: boolean): CommandError | undefined {
  const fail = (message: string, exitCode: number, hint?: string) =>
    new CommandError(message, { stage: 'run', exitCode: isPartial ? EXIT.partial : exitCode, hint, cause: error });
  if (error instanceof UnreadableFormatError) {
    if (error.cause instanceof UnsupportedVersionError)
      return fail(error.message, EXIT.usage, 'upgrade kts to import this file');
    const hint = 'write one record per line (jq -c does that): {"topic": "orders", "key": "a", "value": "text"}';
    return fail(`the input does not contain records: ${error.message}`, EXIT.usage, hint);
  }
  if (error instanceof CorruptInputError) return fail(`${name} is corrupt or truncated: ${error.message}`, EXIT.failed);
  // File system errors have a string as their code, and broker errors have a number.
  if (typeof (error as NodeJS.ErrnoException).code !== 'string') return undefined;
  return fail(`cannot read ${name}: ${(error as Error).message}`, EXIT.failed);
}
