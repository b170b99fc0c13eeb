/** `kts export`: writes the records of topics as JSON lines, for `kts import` and other programs. */
import { describeTopicSettings, ExportWriter } from '../../admin/records/export-format.ts';
import type { TopicSettings } from '../../admin/records/topic-settings.ts';
import { counted } from '../../base/plural.ts';
import { Command } from '../../cli/command.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import { BulkOutput } from '../../cli/consumer/bulk-output.ts';
import { type RecordReader, topicArguments, withRecordReader } from '../../cli/records/record-reader.ts';
import { noRecordsNotice } from '../../cli/records/selection-options.ts';
import { ExportFile, type ExportSource } from './export-file.ts';
import { exportTable } from './options.ts';

const STANDARD_OUTPUT = ['/dev/stdout', '/dev/fd/1'];

export default class Export extends Command<void> {
  static readonly table = exportTable;
  static readonly handlesOutput = true;

  async run(): Promise<void> {
    const setAside = this.options.value('set-aside');
    if (setAside !== undefined) {
      const { setAsideSource } = await import('./set-aside.ts');
      return this.#export(setAsideSource(this, setAside), new BulkOutput(this.context.output));
    }
    const topics = topicArguments(this.context, this.options.words, 'kts export TOPIC > FILE');
    // Records of aborted transactions are in the log, but are not part of the topic's data.
    const settings = { readCommitted: true };
    // A filter sees decoded fields, even if the stored bytes are written.
    const isRaw = !['decode', 'where'].some((name) => this.options.has(name));
    const readsContent = this.options.has('decode');
    await withRecordReader(this, { topics, clientId: 'kts-export', settings, isRaw, readsContent }, async (reader) => {
      if (readsContent && reader.browser.decoder === undefined) {
        throw usageError('--decode requires a schema', 'pass --schema-registry URL or --value-schema FILE');
      }
      const write = (output: BulkOutput) => this.#write(reader, output).then(() => isWhole(reader));
      await this.#export({ topics: reader.topics, progress: reader.progress, write }, reader.output);
    });
  }

  async #export(source: ExportSource, standardOutput: BulkOutput): Promise<void> {
    const path = this.options.value('file');
    if (path === undefined || STANDARD_OUTPUT.includes(path)) await source.write(standardOutput);
    else await this.#writeFile(source, path);
  }

  async #write(reader: RecordReader, output: BulkOutput): Promise<void> {
    const range = await reader.range({ follows: false });
    if (range.starts.length === 0) return;
    const writer = new ExportWriter(
      output,
      await this.#describe(reader),
      new Set(range.starts.map(({ topic }) => topic)),
    );
    const decodes = this.options.has('decode');
    await reader.printState(range, {
      format: (record, partition, topic) =>
        writer.write(decodes ? record : (record.stored ?? record), partition, topic),
      flush: () => undefined,
    });
  }

  async #describe({ topics, browser }: RecordReader): Promise<readonly TopicSettings[]> {
    if (this.options.has('records-only')) return [];
    const described = await Promise.all(topics.map((name) => describeTopicSettings(browser.consumer.cluster, name)));
    const unreadable = described.filter(({ configs }) => configs === undefined).map(({ name }) => name);
    if (unreadable.length > 0) {
      const reason = 'reading them requires the DescribeConfigs permission';
      this.report(`the configs of ${unreadable.join(', ')} are not exported: ${reason}`);
    }
    return described;
  }

  async #writeFile(source: ExportSource, path: string): Promise<void> {
    const file = this.#open(path);
    let isComplete = false;
    try {
      const bulk = new BulkOutput(file);
      const mayReplace = await source.write(bulk);
      bulk.flush();
      isComplete = mayReplace;
    } finally {
      file.close(isComplete);
      if (isComplete) this.#reportWritten(source, path, path);
      else if (source.progress.count > 0)
        this.#reportWritten(source, file.partPath, `the incomplete file ${file.partPath}`);
      else {
        this.context.runtime.files.removeSync(file.partPath);
        this.context.output.err(`kts: ${path} was not written\n`);
      }
    }
  }

  #reportWritten(source: ExportSource, path: string, target: string): void {
    const { output, runtime } = this.context;
    const records = `${counted(source.progress.count, 'record')} of ${source.topics.join(', ')}`;
    const size = runtime.files.statSync(path)?.size ?? 0;
    output.err(`kts: wrote ${records} to ${target} (${size.toLocaleString('en-US')} bytes)\n`);
  }

  #open(path: string): ExportFile {
    const { files } = this.context.runtime;
    const existing = files.statSync(path);
    // The finished file is renamed over the path, which must not replace a device such as /dev/null.
    if (existing?.isDirectory || existing?.isSpecial) {
      const problem = existing.isDirectory ? 'a directory' : 'not a regular file';
      throw usageError(`${path} is ${problem}`, 'name a regular file, or redirect the output: kts export TOPIC > FILE');
    }
    try {
      return new ExportFile(files, path);
    } catch (error) {
      throw new CommandError(`cannot write ${path}: ${(error as Error).message}`, { stage: 'run', cause: error });
    }
  }

  render(): void {}

  override emptyNotice(): string | undefined {
    return this.options.has('file') ? undefined : noRecordsNotice(this);
  }
}

/**
 * A file that lacks a partition must not replace a complete backup. One that ends at an open transaction may, because no
 * earlier export could read further, and so may one that lacks records which no later export can read.
 */
function isWhole({ browser, progress, hasFixedEnd }: RecordReader): boolean {
  return (
    !progress.stopped &&
    browser.gaps.every(
      ({ reason }) =>
        reason === 'open-transaction' || reason === 'records-deleted' || (reason === 'compacted' && hasFixedEnd),
    )
  );
}
