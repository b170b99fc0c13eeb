/** `kts export`: the records of topics as lines of JSON that keep everything, for `kts import` and other programs. */
import { Command } from '../../console/command.ts';
import { CommandError, usageError } from '../../console/command-error.ts';
import { BulkOutput } from '../../console/consumer/bulk-output.ts';
import { recordFormat } from '../../console/consumer/record-formats.ts';
import { exportTable } from '../../console/options/record-files.ts';
import { counted } from '../../console/progress.ts';
import { type Reading, topicWords, withReading } from '../../console/records/reading.ts';
import { RecordFile } from '../../console/records/record-file.ts';

const PLAIN = { paint: (_: unknown, text: string) => text, columns: undefined };

export default class Export extends Command<void> {
  static readonly table = exportTable;
  static readonly handlesOutput = true;

  async run(): Promise<void> {
    const words = topicWords(this.context, this.options.words, 'kts export TOPIC > FILE');
    // Records of transactions that were aborted are in the log, but were never there for anyone.
    const settings = { readCommitted: true };
    await withReading(this, { words, clientId: 'kts-export', settings }, async (reading) => {
      const path = this.options.value('file');
      if (path === undefined) await this.#write(reading, reading.output);
      else await this.#writeFile(reading, path);
    });
  }

  async #write(reading: Reading, output: BulkOutput): Promise<void> {
    const { starts, ends } = await reading.range({ follows: false });
    if (starts.length > 0) await reading.read({ starts, ends, format: recordFormat('json', output, PLAIN) });
  }

  async #writeFile(reading: Reading, path: string): Promise<void> {
    const { output, runtime } = this.context;
    const file = this.#open(path);
    let isWhole = false;
    try {
      const bulk = new BulkOutput(file);
      await this.#write(reading, bulk);
      bulk.flush();
      isWhole = !reading.progress.stopped;
    } finally {
      file.close(isWhole);
      const records = counted(reading.progress.count, 'record');
      const what = `${records} of ${reading.topics.join(', ')}`;
      const size = runtime.files.statSync(isWhole ? path : file.part)?.size ?? 0;
      const place = isWhole ? path : `${file.part}, which is not all`;
      output.err(`kts: ${what} in ${place} (${size.toLocaleString('en-US')} bytes)\n`);
    }
  }

  #open(path: string): RecordFile {
    const { files } = this.context.runtime;
    const present = files.statSync(path);
    // The file takes the place of what is there, which must not be /dev/null.
    if (present?.isDirectory || present?.isSpecial) {
      throw usageError(`${path} is ${present.isDirectory ? 'a directory' : 'no file'}`, 'kts export TOPIC > FILE');
    }
    try {
      return new RecordFile(files, path);
    } catch (error) {
      throw new CommandError(`${path} cannot be written: ${(error as Error).message}`, { stage: 'run', cause: error });
    }
  }

  render(): void {}
}
