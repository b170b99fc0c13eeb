/** Runs the program of a chaos run. As an orchestrator would, it restarts an instance that exits. */
import { causeText } from '../../base/logger.ts';
import { printable } from '../../base/printable.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import { type StreamingProgram, startProgram } from '../../runtime/process/streaming-program.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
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
  readonly onExit: (instance: number, how: string) => void;
  /** Called when the brokers have had the time to see the connections of that instance close. */
  readonly beforeRestart: () => Promise<void>;
  readonly onFailure: (error: unknown) => void;
}

export class Application {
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

  async start(): Promise<void> {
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

  async #end(signal: (program: StreamingProgram) => void): Promise<void> {
    this.#generation++;
    do {
      const programs = [...this.#programs];
      for (const program of programs) signal(program);
      await Promise.all([...programs.map(({ ended }) => ended), ...this.#restarts]);
    } while (this.#programs.size > 0);
  }

  async #start(instance: number): Promise<void> {
    const { command, env, onExit, beforeRestart, onFailure, runtime } = this.#options;
    const [file = '', ...args] = command;
    const generation = this.#generation;
    const variables = { ...nodeProcesses.env, ...env, KTS_INSTANCE: String(instance) };
    const options = { env: variables, directory: nodeProcesses.workingDirectory, leavesNothing: true };
    const program = await startProgram(file, args, options).catch((error: NodeJS.ErrnoException) => {
      throw notFoundError(
        `cannot run '${file}': ${error.code === 'ENOENT' ? 'no such program; check the PATH' : causeText(error)}`,
      );
    });
    this.#programs.add(program);
    const drained = Promise.all([this.#read(program.stdout), this.#read(program.stderr)]);
    const restart = async (how: string): Promise<void> => {
      await Promise.race([drained, pause(runtime, RESTART_DELAY_MS, { unref: true })]);
      onExit(instance, how);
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
