/** `kts zk-server`: zkServer.sh, which manages the controller that replaces one member of a ZooKeeper ensemble. */
import { resolve } from 'node:path';
import { failureWithHint } from '../../addons/zookeeper/strict-failure.ts';
import { Command } from '../../cli/command.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import { logDirectory } from '../../cli/data-directory.ts';
import { listInJps } from '../../cli/nodes/jps-entry.ts';
import { needsJpsEntry } from '../../cli/nodes/server-record.ts';
import { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { EnsembleMember, LOOPBACK, zooConfigPath } from '../../commands/zk-server/ensemble-member.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import { zkServerTable } from './options.ts';

const ACTIONS = ['start', 'start-foreground', 'stop', 'restart', 'status', 'version'];
const USAGE = `Usage: zkServer.sh [--config <conf-dir>] {${ACTIONS.join('|')}} [zoo.cfg]`;

export default class ZkServer extends Command<void> {
  static readonly table = zkServerTable;
  static readonly strictFailure = failureWithHint;

  async run(): Promise<void> {
    const [action = '', file, extra] = this.options.words;
    if (!ACTIONS.includes(action)) {
      const message = action === '' ? 'missing action' : `unknown action '${action}'`;
      throw usageError(message, `one of ${ACTIONS.join('|')}`, USAGE);
    }
    if (extra !== undefined) throw usageError(`unexpected argument '${extra}'`, 'specify only one file');
    if (action === 'version') {
      const { versionText } = await import('../../cli/version-text.ts');
      this.context.output.out(versionText());
      return;
    }
    const config = this.#configPath(file);
    this.context.output.err(`Using config: ${config}\n`);
    if (action === 'start-foreground') return this.#foreground(config);
    const member = this.#member(config);
    this.report(member.note);
    if (action === 'status') return this.#status(member);
    if (action !== 'start') await this.#stop(member);
    if (action !== 'stop') await this.#start(member);
  }

  #configPath(file: string | undefined): string {
    const { runtime, env } = this.context;
    const named = file === undefined ? undefined : resolve(nodeProcesses.workingDirectory, file);
    if (named !== undefined && runtime.files.statSync(named) !== null) return named;
    const path = zooConfigPath(file, env, nodeProcesses.workingDirectory);
    if (runtime.files.statSync(path) !== null) return path;
    throw new CommandError(`file not found: ${path}`, {
      stage: 'start',
      hint: 'specify a zoo.cfg with dataDir and clientPort',
    });
  }

  #member(config: string): EnsembleMember {
    const { runtime, env } = this.context;
    const { homeDirectory, hostname } = nodeProcesses;
    const directory = env['ZOO_LOG_DIR'] || logDirectory(env, homeDirectory);
    return new EnsembleMember({ runtime, env, config, logDirectory: directory, hostname });
  }

  async #foreground(config: string): Promise<void> {
    const { default: ServerStart } = await import('../zookeeper-server-start/command.ts');
    const { env } = this.context;
    const { name } = ServerStart.table;
    if (needsJpsEntry(name, [], env, nodeProcesses.platform)) listInJps(name, [config], env);
    const node = new ServerStart(this.context, new ParsedOptions([], new Map(), [config]));
    await node.run();
    this.exitCode = node.exitCode;
  }

  async #start(member: EnsembleMember): Promise<void> {
    this.#printInline('Starting zookeeper ... ');
    const running = member.pid;
    if (running !== null) {
      this.print(`already running as process ${running}.`);
      this.exitCode = 1;
      return;
    }
    const fault = await member.start();
    this.print(fault === null ? 'STARTED' : 'FAILED TO START');
    if (fault === null) return;
    this.report(fault);
    this.exitCode = 1;
  }

  async #stop(member: EnsembleMember): Promise<void> {
    this.#printInline('Stopping zookeeper ... ');
    const running = member.pid;
    if (running === null) {
      this.print(member.hasPidFile ? 'STOPPED' : `no zookeeper to stop (could not find file ${member.pidFile})`);
      member.forget();
      return;
    }
    await member.stop(running);
    this.print('STOPPED');
  }

  async #status(member: EnsembleMember): Promise<void> {
    const address = member.clientAddress === LOOPBACK ? 'localhost' : member.clientAddress;
    this.context.output.err(`Client port found: ${member.clientPort}. Client address: ${address}.\n`);
    const mode = await member.mode();
    if (mode !== null && mode !== 'silent') return this.print(`Mode: ${mode}`);
    // Scripts search for ZooKeeper's line, so it is printed after a timeout too.
    this.print('Error contacting service. It is probably not running.');
    if (mode === 'silent') this.report('the port accepts connections, but the request timed out; try again');
    this.exitCode = 1;
  }

  /** Prints at once, without a line break. */
  #printInline(text: string): void {
    this.context.output.out(text);
    this.context.output.flush();
  }

  render(): void {}
}
