/**
 * `kts efak`: EFAK's ke.sh, which runs `kts ui --efak-config` in the background. The process is identified by its command
 * line, so there is no pid file that could become stale.
 */
import { basename, join, resolve } from 'node:path';
import { failureWithHint } from '../../addons/zookeeper/strict-failure.ts';
import { spanText } from '../../base/duration.ts';
import { EXIT } from '../../base/kts-error.ts';
import { Command } from '../../cli/command.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import { kill, ownProcesses, startDetached, terminate } from '../../runtime/node/node-children.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import { Deadline, pause } from '../../runtime/scheduling/deadline.ts';
import { efakTable } from './options.ts';

const ACTIONS = ['start', 'stop', 'restart', 'status'];
const START_TIMEOUT_MS = 60_000;
const STOP_TIMEOUT_MS = 20_000;
const STEP_MS = 50;
const ADDRESS_LINE = /^dashboard: (.+)\n/m;

export default class Efak extends Command<void> {
  static readonly table = efakTable;
  static readonly strictFailure = failureWithHint;

  async run(): Promise<void> {
    const [action = '', extra] = this.options.words;
    if (!ACTIONS.includes(action)) {
      throw usageError(action === '' ? 'missing action' : `unknown action '${action}'`, `use ${ACTIONS.join('|')}`);
    }
    if (extra !== undefined) throw usageError(`unexpected argument '${extra}'`, 'give only the action');
    if (action === 'status') return this.#status();
    if (action !== 'start') await this.#stop();
    if (action !== 'stop') await this.#start();
  }

  #path(...parts: string[]): string {
    return join(resolve(nodeProcesses.workingDirectory, this.context.env['KE_HOME'] || '.'), ...parts);
  }

  get #uiArguments(): string[] {
    return ['ui', '--efak-config', this.#path('conf', 'system-config.properties')];
  }

  get #logFile(): string {
    return this.#path('logs', 'ke_console.out');
  }

  #output(): string {
    const { files } = this.context.runtime;
    return files.statSync(this.#logFile) === null ? '' : files.readFileSync(this.#logFile).toString();
  }

  #pid(): number | undefined {
    const wanted = `${this.#uiArguments.join(' ')} `;
    return ownProcesses().find(({ words }) => {
      const script = words.findIndex((word) => /^kts(?:\.js)?$/.test(basename(word)));
      return script > 0 && `${words.slice(script + 1).join(' ')} `.startsWith(wanted);
    })?.pid;
  }

  async #until(timeoutMs: number, isDone: () => boolean): Promise<boolean> {
    const { runtime } = this.context;
    for (const deadline = new Deadline(runtime, timeoutMs); !deadline.passed; await pause(runtime, STEP_MS)) {
      if (isDone()) return true;
    }
    return false;
  }

  async #start(): Promise<void> {
    const { env, output, runtime } = this.context;
    if (this.#pid() !== undefined) return this.#status();
    const config = this.#uiArguments.at(-1) as string;
    if (runtime.files.statSync(config) === null) {
      const hint = 'set KE_HOME to the directory that holds conf/system-config.properties';
      throw new CommandError(`there is no file ${config}`, { stage: 'start', exitCode: EXIT.notFound, hint });
    }
    const args = [
      ...this.#uiArguments,
      '--host',
      '0.0.0.0',
      '--accounts',
      '--data-file',
      this.#path('db', 'dashboard.db'),
    ];
    const pid = startDetached(args, { argv0: 'node', outputFile: this.#logFile, env: { ...env, KTS_STRICT: '' } });
    const isAlive = () => ownProcesses().some((other) => other.pid === pid);
    const isInTime = await this.#until(START_TIMEOUT_MS, () => ADDRESS_LINE.test(this.#output()) || !isAlive());
    const text = this.#output();
    output.err(text.replace(ADDRESS_LINE, ''));
    const url = ADDRESS_LINE.exec(text)?.[1];
    if (url !== undefined) return this.print(`The dashboard has started at ${url} (pid ${pid}).`);
    terminate(pid);
    const limit = isInTime ? '' : ` within ${spanText(START_TIMEOUT_MS)}, and was stopped`;
    throw new CommandError(`the dashboard did not start${limit}`, {
      stage: 'start',
      hint: `its log is ${this.#logFile}`,
    });
  }

  async #stop(): Promise<void> {
    const pid = this.#pid();
    if (pid === undefined) return this.print('The dashboard is not running.');
    terminate(pid);
    if (!(await this.#until(STOP_TIMEOUT_MS, () => this.#pid() !== pid))) kill(pid);
    this.print('The dashboard has stopped.');
  }

  #status(): void {
    const pid = this.#pid();
    const url = ADDRESS_LINE.exec(this.#output())?.[1];
    if (pid === undefined) this.exitCode = EXIT.failed;
    const state = pid === undefined ? 'not running' : `running${url ? ` at ${url}` : ''} (pid ${pid})`;
    this.print(`The dashboard is ${state}.`);
  }

  render(): void {}
}
