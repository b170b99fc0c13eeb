/** Runs the program of a chaos run. As an orchestrator would, it restarts an instance that exits. */
import { causeText } from '../../../base/logger.ts';
import { printable } from '../../../base/printable.ts';
import { nodeProcesses } from '../../../runtime/process/processes.ts';
import { type StreamingProgram, startProgram } from '../../../runtime/process/streaming-program.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import { pause } from '../../../runtime/scheduling/deadline.ts';
import { notFoundError } from '../errors.ts';

const RESTART_DELAY_MS = 500;
const KEPT_OUTPUT_CHARACTERS = 2_000;

export interface ApplicationOptions {
  readonly command: readonly string[];
  readonly instances: number;
  readonly env: Readonly<Record<string, string>>;
  readonly runtime: Runtime;
  readonly onOutput: ((chunk: Uint8Array) => void) | undefined;
  /** Called when an instance has exited on its own. `how` is such as `exit code 1`. */
  readonly onExit: (instance: number, how: string, lifeMs: number) => void;
  /** Called when the brokers have had the time to see the connections of that instance close. */
  readonly beforeRestart: () => Promise<void>;
  readonly onFailure: (error: unknown) => void;
}

export class Application {
  /** Whether the run has ended the instances, or has asked them to end. */
  isEnded = false;
  isFrozen = false;
  readonly #options: ApplicationOptions;
  readonly #programs = new Set<StreamingProgram>();
  readonly #restarts = new Set<Promise<void>>();
  /** Changes when the run ends the instances, so that their exits cause no restart. */
  #generation = 0;
  #output = '';

  constructor(options: ApplicationOptions) {
    this.#options = options;
  }

  /** The last line that an instance has printed, which often says why it has exited. */
  get lastLine(): string {
    const lines = this.#output.split('\n').filter((line) => /\w/.test(line) && !/^(?:\s|Node\.js v)/.test(line));
    return printable(lines.at(-1)?.trim() ?? '');
  }

  get isRunning(): boolean {
    return this.#programs.size > 0;
  }

  async start(): Promise<void> {
    this.isEnded = false;
    for (let instance = 1; instance <= this.#options.instances; instance++) await this.#start(instance);
  }

  /** Ends all instances with SIGKILL. */
  kill(): Promise<void> {
    return this.#end((program) => program.kill());
  }

  /** Ends all instances with SIGTERM, and a little later with SIGKILL. */
  stop(): Promise<void> {
    return this.#end((program) => program.stop());
  }

  /** Sends SIGTERM to all instances, and leaves the rest to them. */
  terminate(): void {
    this.#end((program) => program.signal('SIGTERM')).catch(this.#options.onFailure);
  }

  /** Suspends all instances. Returns false if that is impossible, as on Windows. */
  freeze(): boolean {
    for (const program of this.#programs) if (program.signal('SIGSTOP')) this.isFrozen = true;
    return this.isFrozen;
  }

  resume(): void {
    for (const program of this.#programs) program.signal('SIGCONT');
    this.isFrozen = false;
  }

  /** Runs one more instance during `use`. That instance is not restarted. */
  async withStandIn<T>(use: (hasEnded: () => boolean) => Promise<T>): Promise<T> {
    const { program } = await this.#spawn(this.#options.instances + 1);
    let hasEnded = false;
    const ended = program.ended.then(() => {
      hasEnded = true;
    });
    try {
      return await use(() => hasEnded);
    } finally {
      program.kill();
      await ended;
    }
  }

  async #end(signal: (program: StreamingProgram) => void): Promise<void> {
    this.#generation++;
    this.isEnded = true;
    do {
      const programs = [...this.#programs];
      for (const program of programs) signal(program);
      await Promise.all([...programs.map(({ ended }) => ended), ...this.#restarts]);
    } while (this.#programs.size > 0);
  }

  async #spawn(instance: number): Promise<{ program: StreamingProgram; drained: Promise<unknown> }> {
    const { command, env } = this.#options;
    const [file = '', ...args] = command;
    const variables = { ...nodeProcesses.env, ...env, KTS_INSTANCE: String(instance) };
    const options = { env: variables, directory: nodeProcesses.workingDirectory, leavesNothing: true };
    const program = await startProgram(file, args, options).catch((error: NodeJS.ErrnoException) => {
      throw notFoundError(
        `cannot run '${file}': ${error.code === 'ENOENT' ? 'no such program; check the PATH' : causeText(error)}`,
      );
    });
    return { program, drained: Promise.all([this.#read(program.stdout), this.#read(program.stderr)]) };
  }

  async #start(instance: number): Promise<void> {
    const { onExit, beforeRestart, onFailure, runtime } = this.#options;
    const generation = this.#generation;
    const { program, drained } = await this.#spawn(instance);
    const startedMs = runtime.clock.monotonicMs();
    this.#programs.add(program);
    const restart = async (how: string): Promise<void> => {
      await Promise.race([drained, pause(runtime, RESTART_DELAY_MS, { unref: true })]);
      onExit(instance, how, runtime.clock.monotonicMs() - startedMs);
      await pause(runtime, RESTART_DELAY_MS);
      if (generation === this.#generation) await beforeRestart();
      if (generation === this.#generation) await this.#start(instance);
    };
    void program.ended.then((how) => {
      this.#programs.delete(program);
      if (generation !== this.#generation) return;
      const restarting = restart(how).catch(onFailure);
      this.#restarts.add(restarting);
      void restarting.then(() => this.#restarts.delete(restarting));
    });
  }

  async #read(stream: AsyncIterable<Buffer>): Promise<void> {
    try {
      for await (const chunk of stream) {
        this.#output = (this.#output + chunk.toString()).slice(-KEPT_OUTPUT_CHARACTERS);
        this.#options.onOutput?.(chunk);
      }
    } catch (error) {
      this.#options.onFailure(error);
    }
  }
}
