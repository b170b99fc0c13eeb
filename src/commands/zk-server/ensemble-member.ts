/**
 * One ensemble member as zkServer.sh manages it. Its process is identified by the pid file in the data directory, and
 * only while that pid belongs to a kts controller.
 */
import { dirname, join, resolve } from 'node:path';
import { readZooConfig } from '../../addons/zookeeper/config/zoo-config.ts';
import { ENSEMBLE_CLASS, ensembleMembers } from '../../addons/zookeeper/ensemble-processes.ts';
import { isFromKts, sendFourLetterWord } from '../../addons/zookeeper/four-letter-client.ts';
import { spanText } from '../../base/duration.ts';
import { causeWithHint } from '../../cli/nodes/reporting-start.ts';
import { kill, ownProcesses, terminate } from '../../runtime/node/node-children.ts';
import { WatchedStart } from '../../runtime/node/watched-start.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { Deadline, pause } from '../../runtime/scheduling/deadline.ts';

export type MemberMode = 'leader' | 'follower' | 'standalone';

/** The address used to reach a member that listens on all interfaces. */
export const LOOPBACK = '127.0.0.1';

const STEP_MS = 25;
const START_TIMEOUT_MS = 10_000;
const STOP_TIMEOUT_MS = 20_000;

export interface MemberOptions {
  readonly runtime: Runtime;
  readonly env: NodeJS.ProcessEnv;
  /** The absolute path of the configuration. */
  readonly config: string;
  readonly logDirectory: string;
  readonly hostname: string;
}

export class EnsembleMember {
  readonly #options: MemberOptions;
  readonly #dataDir: string;
  readonly clientPort: number;
  /** The member's address for clients on this host. */
  readonly clientAddress: string;
  /** How the file was interpreted. */
  readonly note: string;

  constructor(options: MemberOptions) {
    this.#options = options;
    const member = readZooConfig({ path: options.config, hostname: options.hostname }, options.runtime.files);
    this.#dataDir = member.dataDir;
    this.clientPort = member.clientPort;
    this.clientAddress = member.clientHost === '' ? LOOPBACK : member.clientHost;
    this.note = member.note;
  }

  /** The file for the output of its process. */
  get outputFile(): string {
    return join(this.#options.logDirectory, 'zookeeper.out');
  }

  get pidFile(): string {
    return join(this.#dataDir, 'zookeeper_server.pid');
  }

  get hasPidFile(): boolean {
    return this.#options.runtime.files.statSync(this.pidFile) !== null;
  }

  /** Null while the member is not running. */
  get pid(): number | null {
    if (!this.hasPidFile) return null;
    const pid = Number(this.#options.runtime.files.readFileSync(this.pidFile).toString('utf8'));
    return ensembleMembers(ownProcesses()).some((member) => member.pid === pid) ? pid : null;
  }

  /** Returns null once the member listens at its client port, else the reason why it does not. */
  async start(): Promise<string | null> {
    const { env, logDirectory, config, runtime } = this.#options;
    // Another program that listens there would be mistaken for the member.
    if (await this.#listens()) return `another program listens on ${this.clientAddress}:${this.clientPort}`;
    runtime.files.makeDirectorySync(this.#dataDir);
    const environment = { ...env, LOG_DIR: logDirectory };
    const { outputFile } = this;
    const start = new WatchedStart([ENSEMBLE_CLASS, config], { argv0: 'java', outputFile, env: environment });
    runtime.files.replaceFileSync(this.pidFile, String(start.pid));
    const started = await this.#until(START_TIMEOUT_MS, async () => {
      if (this.pid === null) return false;
      return (await this.#listens()) ? true : null;
    });
    const report = start.finish();
    if (report?.state === 'failed') return causeWithHint({ hint: `see ${outputFile}`, ...report });
    if (started) return null;
    if (started === false) return `see ${outputFile} for the cause`;
    return `timed out after ${spanText(START_TIMEOUT_MS)}; process ${start.pid} is still starting, see ${outputFile}`;
  }

  /** Removes the pid file of a process that was killed. */
  forget(): void {
    this.#options.runtime.files.removeSync(this.pidFile);
  }

  /** Returns false when the process did not end by itself and was killed. */
  async stop(pid: number): Promise<boolean> {
    terminate(pid);
    const ended = await this.#until(STOP_TIMEOUT_MS, async () => (this.pid === null ? true : null));
    if (!ended) kill(pid);
    this.forget();
    return ended === true;
  }

  /** Returns null if the member is not running or its ensemble has no leader, and `silent` after a timeout. */
  async mode(): Promise<MemberMode | 'silent' | null> {
    const { runtime } = this.#options;
    const address = { host: this.clientAddress, port: this.clientPort };
    const response = await sendFourLetterWord(address, 'srvr', runtime);
    if (response === null) return 'silent';
    const mode = /^Mode: (\w+)$/m.exec(response)?.[1] as MemberMode | undefined;
    return mode !== undefined && isFromKts(response) ? mode : null;
  }

  async #listens(): Promise<boolean> {
    const address = { host: this.clientAddress, port: this.clientPort, timeoutMs: 1_000 };
    try {
      (await this.#options.runtime.sockets.connect(address)).destroy();
      return true;
    } catch {
      return false;
    }
  }

  /** Repeats `check` until it returns a result other than null. Returns null on timeout. */
  async #until(timeoutMs: number, check: () => Promise<boolean | null>): Promise<boolean | null> {
    const { runtime } = this.#options;
    const deadline = new Deadline(runtime, timeoutMs);
    while (!deadline.passed) {
      const result = await check();
      if (result !== null) return result;
      await pause(runtime, STEP_MS);
    }
    return null;
  }
}

/** Finds the file like zkEnv.sh: a name without a path is in ZOOCFGDIR, beside the scripts' folder. */
export function zooConfigPath(word: string | undefined, env: NodeJS.ProcessEnv, workingDirectory: string): string {
  const name = word ?? env['ZOOCFG'] ?? 'zoo.cfg';
  const folder = env['ZOOCFGDIR'] ?? 'conf';
  return resolve(workingDirectory, dirname(name) === '.' && word !== `./${name}` ? join(folder, name) : name);
}
