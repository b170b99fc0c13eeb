/** `kts metadata-shell`: kafka-metadata-shell.sh. It reads metadata from files or from a running quorum. */

import { EXIT } from '../../base/kts-error.ts';
import { Command, type StrictFailure } from '../../cli/command.ts';
import { type CommandError, usageError } from '../../cli/command-error.ts';
import { announceCluster, selectedServers } from '../../cli/connection/target.ts';
import { defaultDataDirectory } from '../../cli/data-directory.ts';
import { inputLines } from '../../cli/input-lines.ts';
import { namesCluster } from '../../cli/options/global-options.ts';
import { formatOf } from '../../cli/show/format.ts';
import type { Format } from '../../cli/show/shown.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import { MetadataShell } from './metadata-shell.ts';
import { metadataShellTable } from './options.ts';
import { readImage } from './read-image.ts';
import { metadataTree } from './tree.ts';

const FORMATS: readonly Format[] = ['text', 'json', 'yaml'];

export default class MetadataShellCommand extends Command<void> {
  static readonly table = metadataShellTable;
  static readonly handlesOutput = true;

  static strictFailure({ stage, exception, strictText }: CommandError): StrictFailure {
    if (stage === 'usage') return { err: `kafka-metadata-shell: error: ${strictText}\n`, exitCode: 1 };
    const text = exception === undefined ? strictText : `${exception}: ${strictText}`;
    return { err: `Unexpected error: ${text}\n`, exitCode: 1 };
  }

  async run(): Promise<void> {
    const { context, options } = this;
    const isInteractive = options.words.length === 0;
    if (options.has('output') && formatOf(context, options, FORMATS) !== 'text') return this.#printAsData();
    const shell = new MetadataShell(metadataTree(await this.#image()), {
      isInteractive,
      screenWidth: isInteractive ? context.terminal?.columns : undefined,
      print: (line) => this.print(line),
      // Kafka's tool prints errors like any other line.
      printError: (line) => (this.strict ? this.print(line) : context.output.err(`${line}\n`)),
    });
    if (isInteractive) return this.#runInteractively(shell);
    shell.run(options.words);
    if (shell.hasFailed && !this.strict) this.exitCode = EXIT.failed;
  }

  async #printAsData(): Promise<void> {
    const { context, options } = this;
    if (options.words.length === 0) {
      throw usageError(
        '--output requires a command',
        'for example kts metadata-shell --output json tree /image/topics',
      );
    }
    const { lineData } = await import('./node-data.ts');
    const data = lineData(metadataTree(await this.#image()), options.words);
    if (formatOf(context, options, FORMATS) === 'json') this.print(JSON.stringify(data, null, 2));
    else context.output.out((await import('../../cli/show/yaml.ts')).yamlText(data));
  }

  async #image(): Promise<MetadataImage> {
    const { context, options } = this;
    const snapshot = options.value('snapshot');
    const isSelected =
      !this.strict && snapshot === undefined && (await selectedServers(context, options)) !== undefined;
    if (!namesCluster(options) && !isSelected) {
      const path = snapshot ?? defaultDataDirectory(context.env, nodeProcesses.homeDirectory);
      if (snapshot === undefined) announceCluster(context, `the data directory ${path}`);
      return readImage(context.runtime.files, path);
    }
    if (options.has('snapshot'))
      throw usageError(
        '--snapshot cannot be combined with a bootstrap address or other connection options',
        'remove one of them',
      );
    const { fetchImage } = await import('./fetch-image.ts');
    const { connectController } = await import('../../cli/connection/connect-either.ts');
    const leader = await connectController(context, options);
    try {
      return await fetchImage(leader);
    } finally {
      leader.close();
    }
  }

  async #runInteractively(shell: MetadataShell): Promise<void> {
    const { context } = this;
    const use = (line: string): 'continue' | 'end' => {
      const next = shell.type(line);
      context.output.flush();
      return next;
    };
    const editor = context.output.outIsTerminal ? await import('../../runtime/terminal/line-editor.ts') : undefined;
    if (!editor?.isAtTerminal()) {
      for await (const line of inputLines(context.input())) if (use(line) === 'end') return;
      return;
    }
    context.output.out('[ Kafka Metadata Shell ]\n');
    context.output.flush();
    const complete = async (line: string) => shell.complete(line);
    await editor.editLines({ prompt: () => '>> ', complete, clearsOnInterrupt: true }, async (line) => use(line));
  }

  render(): void {}
}
