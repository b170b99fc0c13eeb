/**
 * Runs kts processes with probe.cjs, one at a time and each until it is idle. The order of their messages therefore does
 * not depend on the scheduler, and no timer fires unless the clock is advanced.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import fs from 'node:fs';
import type { Socket } from 'node:net';
import path from 'node:path';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fetchNode, PORTABLE_NODE } from '../../scripts/release/npm-packages.ts';

const NODE_OPTIONS = [
  '--expose-internals',
  '--no-warnings',
  '--require=./probe.cjs',
  // Resolving the link to node_modules would take a system call for each directory above the checkout.
  '--preserve-symlinks',
  // Optimized code allocates less, and is installed at a time that depends on another thread.
  '--no-turbofan',
  '--no-maglev',
  '--no-sparkplug',
  '--single-threaded',
  // V8 sizes its heap by the machine's memory. With this young generation, it has no need to collect during a start.
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--initial-old-space-size=512',
  '--max-old-space-size=1024',
  '--no-flush-bytecode',
  '--hash-seed=1',
  '--random-seed=1',
];
const RANDOM_BYTES = 256 * 1024;
const CLOCK_STEP_MS = 20;
/** Only ends a run that hangs. */
const TIMEOUT_MS = 300_000;

/** The work of a process since the last time that it was taken. The last two fields cover its whole life. */
export interface Work {
  readonly functionCalls: number;
  readonly allocatedBytes: number;
  readonly systemCalls: Readonly<Record<string, number>>;
  readonly loadedUrls: readonly string[];
  readonly nodeModules: number;
}

interface Reply {
  readonly wasActive?: boolean;
  readonly exitCode?: number;
  readonly counts?: Work;
}

export interface Place {
  /** A built checkout. */
  readonly root: string;
  /** The process's working directory and home, which is created. */
  readonly home: string;
  readonly epochMs: number;
}

export class SteppedProcess {
  /** Set once the process has exited successfully. */
  finalWork: Work | undefined;
  readonly #child: ChildProcess;
  readonly #control: Socket;
  readonly #replies: AsyncIterator<string>;
  readonly #closed: Promise<unknown>;
  readonly #outputFile: string;
  #hasReplied = false;

  constructor(place: Place, args: readonly string[]) {
    const { root, home } = place;
    fs.mkdirSync(home, { recursive: true });
    // The copy keeps the checkout's path out of the process.
    fs.copyFileSync(path.join(import.meta.dirname, 'probe.cjs'), path.join(home, 'probe.cjs'));
    const random = hash('shake128', path.basename(home), { outputEncoding: 'buffer', outputLength: RANDOM_BYTES });
    fs.writeFileSync(path.join(home, 'random'), random);
    this.#outputFile = path.join(home, 'output.txt');
    const output = fs.openSync(this.#outputFile, 'w');
    // The counts include Node.js's own code, so they hold for one version only.
    const node = fetchNode(PORTABLE_NODE, process.platform, process.arch);
    this.#child = spawn(node, [...NODE_OPTIONS, path.join(root, 'bin/kts.js'), ...args], {
      cwd: home,
      stdio: ['ignore', output, output, 'pipe'],
      env: {
        COSTS_PROBE: JSON.stringify(place),
        HOME: home,
        NODE_DISABLE_COMPILE_CACHE: '1',
        TZ: 'UTC',
        UV_THREADPOOL_SIZE: '1',
      },
      timeout: TIMEOUT_MS,
      killSignal: 'SIGKILL',
    });
    fs.closeSync(output);
    this.#closed = new Promise((resolve) => this.#child.once('close', resolve));
    this.#control = this.#child.stdio[3] as Socket;
    // A process that has died is reported through its missing reply.
    this.#control.on('error', () => {});
    this.#replies = createInterface({ input: this.#control })[Symbol.asyncIterator]();
  }

  get output(): string {
    return fs.readFileSync(this.#outputFile, 'utf8');
  }

  /** Runs the process until it is idle, and returns whether it had anything to do. A new process runs unasked. */
  async run(advanceMs = 0): Promise<boolean> {
    if (this.finalWork !== undefined) return false;
    if (this.#hasReplied) this.#control.write(JSON.stringify({ advanceMs }));
    this.#hasReplied = true;
    return (await this.#nextReply()).wasActive ?? true;
  }

  async takeWork(): Promise<Work> {
    this.#control.write('{}');
    return (await this.#nextReply()).counts as Work;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#closed;
  }

  async #nextReply(): Promise<Reply> {
    const line = await this.#replies.next();
    const reply = line.done ? undefined : (JSON.parse(line.value) as Reply);
    if (reply === undefined || reply.exitCode) throw new Error(`a kts process has failed or hung:\n${this.output}`);
    if (reply.exitCode === 0) this.finalWork = reply.counts;
    return reply;
  }
}

/** Runs the processes in turn until none has anything to do. */
export async function settle(processes: readonly SteppedProcess[]): Promise<void> {
  for (let idle = 0, turn = 0; idle < processes.length; turn++) {
    const wasActive = await (processes[turn % processes.length] as SteppedProcess).run();
    idle = wasActive ? 1 : idle + 1;
  }
}

/** Advances the clock until the condition holds. */
export async function advanceUntil(processes: readonly SteppedProcess[], isDone: () => boolean): Promise<void> {
  await settle(processes);
  while (!isDone()) {
    for (const stepped of processes) await stepped.run(CLOCK_STEP_MS);
    await settle(processes);
  }
}

/** Runs the processes until a request that was just sent has its response, and all work that it caused is done. */
export async function complete<T>(processes: readonly SteppedProcess[], response: Promise<T>): Promise<T> {
  const ended = response.catch(() => null).then(() => true);
  do await settle(processes);
  while (!(await Promise.race([ended, sleep(1, false)])));
  return response;
}
