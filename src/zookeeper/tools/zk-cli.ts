/** zkCli.sh and zookeeper-shell.sh, for the metadata of the cluster whose controllers answer at the address. */

import { EXIT, KtsError } from '../../base/kts-error.ts';
import { Admin } from '../../client/admin/admin.ts';
import { Command } from '../../console/command.ts';
import { CommandError, usageError } from '../../console/command-error.ts';
import { connect } from '../../console/connection/connect.ts';
import { inputLines } from '../../console/input-lines.ts';
import type { Address } from '../../network/address.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { addressWords, parseZookeeperConnect } from '../addresses.ts';
import { type EnsembleView, ensembleView } from '../ensemble-view.ts';
import { zkCliTable } from '../option-tables.ts';
import { ShellError } from '../shell/refusals.ts';
import { completions, DEPRECATED, wordsOf, ZkShell } from '../shell/zk-shell.ts';
import { answerWithHint } from './answer-with-hint.ts';

const DEFAULT_SERVER = 'localhost:2181';
/** Options of ZooKeeper's shell with a value, which have no effect here. */
const WITH_VALUE: ReadonlySet<string> = new Set(['-timeout', '-client-configuration', '-zk-tls-config-file']);
const QUIT: ReadonlySet<string> = new Set(['quit', 'close', 'exit']);

export class ZkCli extends Command<void> {
  static readonly table = zkCliTable;
  static readonly strictFailure = answerWithHint;
  #servers: readonly Address[] = [];
  #admin: Admin | null = null;
  readonly #history: string[] = [];

  async run(): Promise<void> {
    const { server, command } = this.#parse();
    this.#servers = parseZookeeperConnect(server).servers;
    const shell = new ZkShell({ clock: this.context.runtime.clock, look: () => this.#look() });
    this.context.output.err(
      `Connecting to ${server}\nkts: there is no ZooKeeper any more; this is the cluster's metadata as the tree it was\n`,
    );
    // On a terminal a missing controller is reported at once.
    await this.#view();
    try {
      if (command.length > 0 && !QUIT.has(command[0] as string)) await this.#once(shell, command);
      else if (command.length === 0) await this.#converse(shell, server);
    } finally {
      await this.#admin?.close();
      this.#admin?.cluster.close();
    }
  }

  /** Accepts `-server H:P` like zkCli.sh, or the address as the first argument like zookeeper-shell.sh. */
  #parse(): { readonly server: string; readonly command: readonly string[] } {
    const words = [...this.options.words];
    let server: string | undefined;
    while (words[0]?.startsWith('-')) {
      const option = words.shift() as string;
      if (option !== '-server' && !WITH_VALUE.has(option)) continue;
      const value = words.shift();
      if (value === undefined) throw usageError(`${option} needs a value`, 'for example: -server localhost:2181');
      if (option === '-server') server = value;
    }
    if (server === undefined && /^[^/]+:\d+/.test(words[0] ?? '')) server = words.shift();
    return { server: server ?? DEFAULT_SERVER, command: words };
  }

  async #view(): Promise<EnsembleView> {
    const view = await ensembleView(this.#servers, this.context.runtime);
    if (view !== null) return view;
    throw new CommandError(`no controller answers at ${addressWords(this.#servers)}`, {
      stage: 'run',
      exitCode: EXIT.unreachable,
      hint: 'zkServer.sh start runs one; -server HOST:PORT names another',
    });
  }

  async #look() {
    const view = await this.#view();
    if (this.#admin === null && view.brokers.length > 0) {
      this.#admin = new Admin(connect(this.context, { bootstrap: addressWords(view.brokers), clientId: 'zk-cli' }));
    }
    return { view, admin: view.brokers.length === 0 ? null : this.#admin };
  }

  async #once(shell: ZkShell, words: readonly string[]): Promise<void> {
    try {
      await this.#execute(shell, words);
    } catch (error) {
      if (!(error instanceof ShellError)) throw error;
      this.context.output.err(`${error.message}\n`);
      this.exitCode = EXIT.failed;
    }
  }

  /** Prints an error and continues, because the next line may succeed. */
  async #try(shell: ZkShell, words: readonly string[]): Promise<void> {
    try {
      await this.#execute(shell, words);
    } catch (error) {
      const isExpected = error instanceof ShellError || error instanceof KafkaError || error instanceof KtsError;
      if (!isExpected) throw error;
      this.context.output.err(`${error.message}\n`);
    }
  }

  async #execute(shell: ZkShell, words: readonly string[]): Promise<void> {
    const [name = '', number] = words;
    const now = DEPRECATED.get(name)?.join(' ');
    if (now !== undefined) {
      this.context.output.err(`The command '${name}' has been deprecated. Please use '${now}' instead.\n`);
    }
    for (const line of this.#answerHere(shell, name, number) ?? (await shell.run(words))) this.print(line);
    this.context.output.flush();
  }

  /** Runs the commands that need no cluster. */
  #answerHere(shell: ZkShell, name: string, number: string | undefined): string[] | undefined {
    if (name === 'help') return shell.help(addressWords(this.#servers));
    if (name !== 'history') return undefined;
    return this.#history.map((line, at) => `${at} - ${line}`).slice(-Number(number ?? 10));
  }

  async #converse(shell: ZkShell, server: string): Promise<void> {
    let count = 0;
    const use = async (line: string): Promise<'go on' | 'end'> => {
      const words = wordsOf(line);
      if (words.length === 0) return 'go on';
      count++;
      this.#history.push(line);
      if (QUIT.has(words[0] as string)) return 'end';
      await this.#try(shell, words);
      return 'go on';
    };
    const editor = this.context.output.outIsTerminal
      ? await import('../../runtime/terminal/line-editor.ts')
      : undefined;
    if (editor?.isAtTerminal()) {
      const prompt = () => `[zk: ${server}(CONNECTED) ${count}] `;
      await editor.editLines({ prompt, complete: (line) => completions(shell, line) }, use);
      return;
    }
    for await (const line of inputLines(this.context.input())) if ((await use(line)) === 'end') return;
  }

  render(): void {}
}
