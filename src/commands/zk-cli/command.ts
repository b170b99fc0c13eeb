/** `kts zk-cli`: zkCli.sh and zookeeper-shell.sh, which browse the cluster metadata as a ZooKeeper tree. */

import { joinAddresses, zookeeperServers } from '../../addons/zookeeper/addresses.ts';
import { type EnsembleView, ensembleView } from '../../addons/zookeeper/ensemble-view.ts';
import { failureWithHint } from '../../addons/zookeeper/strict-failure.ts';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { Command } from '../../cli/command.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import { connect } from '../../cli/connection/connect.ts';
import { inputLines } from '../../cli/input-lines.ts';
import { Admin } from '../../client/admin/admin.ts';
import { completions, DEPRECATED, splitLine, ZkShell } from '../../commands/zk-cli/zk-shell.ts';
import type { Address } from '../../network/address.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { zkCliTable } from './options.ts';
import { ShellError } from './shell-errors.ts';

const DEFAULT_SERVER = 'localhost:2181';
/** Options of ZooKeeper's shell with a value, which have no effect here. */
const WITH_VALUE: ReadonlySet<string> = new Set(['-timeout', '-client-configuration', '-zk-tls-config-file']);
const LIST_GROUPS = 'kafka-consumer-groups.sh --bootstrap-server HOST:9092 --list';
const QUIT: ReadonlySet<string> = new Set(['quit', 'close', 'exit']);

export default class ZkCli extends Command<void> {
  static readonly table = zkCliTable;
  static readonly strictFailure = failureWithHint;
  #servers: readonly Address[] = [];
  #admin: Admin | null = null;
  readonly #history: string[] = [];

  async run(): Promise<void> {
    const { server, command } = this.#parse();
    this.#servers = zookeeperServers(server);
    const warn = (message: string) => this.report(`warning: ${message}`);
    const shell = new ZkShell({ clock: this.context.runtime.clock, warn, connect: () => this.#connect() });
    this.context.output.err(
      `Connecting to ${server}\nkts: kts does not use ZooKeeper; this shell shows the cluster metadata as a ZooKeeper tree\n`,
    );
    // Report an unreachable controller before the first prompt.
    await this.#view();
    try {
      if (command.length > 0 && !QUIT.has(command[0] as string)) await this.#once(shell, command);
      else if (command.length === 0) await this.#runInteractive(shell, server);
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
    if (server === undefined && /^[^/]+[:\uff1a]\d+/.test(words[0] ?? '')) server = words.shift();
    return { server: server ?? DEFAULT_SERVER, command: words };
  }

  async #view(): Promise<EnsembleView> {
    const view = await ensembleView(this.#servers, this.context.runtime);
    if (view !== null) return view;
    throw new CommandError(`no controller responds at ${joinAddresses(this.#servers)}`, {
      stage: 'run',
      exitCode: EXIT.unreachable,
      hint: 'start one with zkServer.sh start, or specify another with -server HOST:PORT',
    });
  }

  async #connect() {
    const view = await this.#view();
    if (this.#admin === null && view.brokers.length > 0) {
      this.#admin = new Admin(connect(this.context, { bootstrap: joinAddresses(view.brokers), clientId: 'zk-cli' }));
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
    if (['ls', 'ls2', 'get'].includes(name) && words.some((word) => /^\/consumers(?:\/|$)/.test(word))) {
      this.report(`the brokers store the groups, so /consumers is empty; use ${LIST_GROUPS}`);
    }
    for (const line of this.#runLocal(shell, name, number) ?? (await shell.run(words))) this.print(line);
    this.context.output.flush();
  }

  /** Runs the commands that need no cluster. */
  #runLocal(shell: ZkShell, name: string, number: string | undefined): string[] | undefined {
    if (name === 'help') return shell.help(joinAddresses(this.#servers));
    if (name !== 'history') return undefined;
    return this.#history.map((line, at) => `${at} - ${line}`).slice(-Number(number ?? 10));
  }

  async #runInteractive(shell: ZkShell, server: string): Promise<void> {
    let count = 0;
    const use = async (line: string): Promise<'continue' | 'end'> => {
      const words = splitLine(line);
      if (words.length === 0) return 'continue';
      count++;
      this.#history.push(line);
      if (QUIT.has(words[0] as string)) return 'end';
      await this.#try(shell, words);
      return 'continue';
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
