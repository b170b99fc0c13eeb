/** `kts import`: sends records that are lines of JSON to their topics. */
import { EXIT } from '../../base/kts-error.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { Producer } from '../../client/producer/producer.ts';
import { Command } from '../../console/command.ts';
import { CommandError, usageError } from '../../console/command-error.ts';
import { connect } from '../../console/connection/connect.ts';
import { bootstrapOf, clientProperties } from '../../console/connection/target.ts';
import { importTable } from '../../console/options/record-files.ts';
import { producerPlan } from '../../console/producer/producer-settings.ts';
import { counted, startProgress } from '../../console/progress.ts';
import { fileChunks } from '../../console/records/record-file.ts';
import { type Chunks, textLines } from '../../console/records/text-lines.ts';
import { Importing, NotRecordsError } from './importing.ts';

const CHUNK_BYTES = 1 << 18;

interface Source {
  readonly name: string;
  readonly chunks: Chunks;
}

export default class Import extends Command<Importing> {
  static readonly table = importTable;
  static readonly handlesOutput = true;
  #isStopped = false;

  async run(): Promise<Importing> {
    const { context, options } = this;
    const sources = this.#sources();
    const partitions = options.integer('partitions');
    if (partitions !== undefined && partitions < 1) throw usageError('--partitions takes a number from 1 on');
    const plan = await producerPlan(context, await clientProperties(context, options.value('command-config')));
    const bootstrap = await bootstrapOf(context, options, '');
    const cluster = connect(context, { bootstrap, clientId: 'kts-import', checked: plan.checked });
    const producer = new Producer(cluster, plan.settings);
    const say = (line: string) => context.output.err(`kts: ${line}\n`);
    const importing = new Importing({ cluster, producer, topic: options.value('topic'), partitions, say });
    await this.#import(importing, sources, { cluster, producer });
    return importing;
  }

  async #import(
    importing: Importing,
    sources: readonly Source[],
    { cluster, producer }: { readonly cluster: ClusterClient; readonly producer: Producer },
  ): Promise<void> {
    const { context } = this;
    const release = context.onStop((why) => {
      this.#isStopped = true;
      this.exitCode = why === 'SIGINT' ? 130 : 143;
      context.input().stop();
    });
    const spinner = startProgress(context, () => `${counted(importing.storedCount, 'record')} stored`);
    try {
      for (const source of sources) {
        if (!this.#isStopped) await this.#take(importing, source);
      }
      await producer.close();
    } catch (error) {
      // What was read before is stored, and counted.
      await producer.close();
      if (importing.storedCount > 0) context.output.err(`kts: ${storedText(importing)}\n`);
      throw error;
    } finally {
      spinner.stop();
      release();
      cluster.close();
    }
  }

  async #take(importing: Importing, { name, chunks }: Source): Promise<void> {
    let last = 0;
    try {
      for await (const lines of textLines(chunks)) {
        await importing.take(lines, name);
        last = lines.at(-1)?.number ?? last;
        if (!this.#isStopped) continue;
        const place = last === 0 ? 'before the first line' : `behind line ${last}`;
        this.context.output.err(`kts: stopped ${place} of ${name}\n`);
        return;
      }
    } catch (error) {
      if (error instanceof NotRecordsError) throw notRecords(error);
      const { code } = error as NodeJS.ErrnoException;
      // Errors of brokers have numbers.
      if (typeof code !== 'string') throw error;
      // The exit code tells whether anything was stored.
      await importing.settled();
      const isPacked = code.startsWith('Z_') || code.startsWith('ZSTD') || code.startsWith('ERR_');
      const cause = isPacked ? 'is compressed and damaged' : 'cannot be read';
      throw new CommandError(`${name} ${cause}: ${(error as Error).message}`, {
        stage: 'run',
        exitCode: importing.storedCount > 0 ? EXIT.partial : EXIT.failed,
        cause: error,
      });
    }
  }

  #sources(): readonly Source[] {
    const { files } = this.context.runtime;
    const words = this.options.words.length === 0 ? ['-'] : this.options.words;
    return words.map((path) => {
      if (path === '-') return { name: 'standard input', chunks: this.#standardInput() };
      const stat = files.statSync(path);
      if (stat !== null && !stat.isDirectory) return { name: path, chunks: fileChunks(files, path) };
      const what = stat === null ? `there is no file ${path}` : `${path} is a directory`;
      throw new CommandError(what, { stage: 'run', exitCode: stat === null ? EXIT.notFound : EXIT.usage });
    });
  }

  async *#standardInput(): Chunks {
    const input = this.context.input();
    if (input.isTerminal) this.context.output.err('kts: reading lines of JSON from the terminal; Ctrl-D ends them\n');
    for (;;) {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
      const size = await input.read(chunk, 0);
      if (size === 0) return;
      yield chunk.subarray(0, size);
    }
  }

  render(importing: Importing): void {
    const { faulty, refused, storedCount, firstError } = importing;
    this.context.output.err(`kts: ${storedText(importing)}\n`);
    if (faulty + refused === 0) return;
    const lines =
      faulty === 0 ? [] : [`${counted(faulty, 'line')} ${faulty === 1 ? 'was no record' : 'were no records'}`];
    if (refused > 0) lines.push(`${counted(refused, 'record')} ${refused === 1 ? 'was' : 'were'} not acknowledged`);
    throw new CommandError(lines.join(', '), {
      stage: 'run',
      exitCode:
        this.exitCode || (storedCount > 0 ? EXIT.partial : firstError === undefined ? EXIT.usage : EXIT.refused),
      hint: 'the lines are named above; the others are stored',
    });
  }
}

function storedText({ stored, storedCount }: Importing): string {
  const places = [...stored].map(([topic, count]) => (stored.size === 1 ? topic : `${topic} (${count})`));
  return places.length === 0
    ? 'nothing was stored'
    : `stored ${counted(storedCount, 'record')} in ${places.join(', ')}`;
}

function notRecords(error: Error): CommandError {
  return new CommandError(`these are no records: ${error.message}`, {
    stage: 'run',
    exitCode: EXIT.usage,
    hint: 'a line for each record: {"topic": "orders", "key": "a", "value": "text"}, as kts export writes them',
  });
}
