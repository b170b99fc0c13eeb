/**
 * The base of every command: a class with its option table. `run` does the work and returns data, `render` prints it. A
 * command never ends the process, reads the environment only through its context, and throws for every failure.
 */
import type { Runtime } from '../runtime/runtime.ts';
import type { CommandError } from './command-error.ts';
import type { Input } from './input.ts';
import type { ToolTable } from './options/table.ts';
import type { Output } from './output.ts';
import type { ParsedOptions } from './parser/parsed-options.ts';
import type { Shown } from './show/shown.ts';

/** How long a consumer that is asked to stop may take for its last commit. Records that it misses are read again. */
export const STOP_MS = 3_000;

export type StopReason = 'SIGINT' | 'SIGTERM' | 'SIGHUP' | 'SIGBREAK' | 'EPIPE';

/** The terminal behind stdout. */
export interface Terminal {
  readonly columns: number;
  readonly rows: number;
  readonly onResize: (resized: () => void) => () => void;
  /** Takes the whole screen, and returns the function that gives it back. */
  readonly takeScreen?: () => () => void;
  /** Passes on each key as it is pressed, Ctrl-C too, until the returned function is called. */
  readonly onKey?: (press: (key: string) => void) => () => void;
}

export interface CommandContext {
  /** `strict` behaves like Kafka's tools: the same streams, messages and exit codes, and no additions. */
  readonly mode: 'default' | 'strict';
  readonly env: NodeJS.ProcessEnv;
  readonly output: Output;
  readonly runtime: Runtime;
  /** Standard input; opened only when used. */
  readonly input: () => Input;
  /** Registers a function that runs when the process is asked to end. The returned function removes it. */
  readonly onStop: (stop: (why: StopReason) => void) => () => void;
  /** In default mode: ends the command with this error, even while it is waiting. */
  readonly giveUp?: (error: Error) => void;
  /** The node in this container, for commands without an address; undefined outside of the image. */
  readonly localNode?: { readonly address: string; readonly isController: boolean };
  /** The parsed options of the running command, which select the profile and the cluster. Set by the runner. */
  readonly options?: ParsedOptions;
  /** The terminal; opened only when something is drawn. */
  readonly terminal?: Terminal;
  /** What a command that --watch repeats keeps from one run to the next. */
  readonly memory?: Map<string, unknown>;
}

/** The report of a failure in strict mode. */
export interface StrictFailure {
  readonly out?: string;
  readonly err?: string;
  readonly exitCode: number;
}

export abstract class Command<Data = void> {
  readonly context: CommandContext;
  readonly options: ParsedOptions;
  /** The exit code of a successful run. */
  exitCode = 0;
  /** In a run that --watch repeats: the awaited state is reached, so that repeating would show the same. */
  isSettled = false;

  constructor(context: CommandContext, options: ParsedOptions) {
    this.context = context;
    this.options = options;
  }

  abstract run(): Promise<Data>;

  /** Prints what `run` returned. */
  abstract render(data: Data): void;

  /** The result for tables, JSON, YAML and CSV; undefined where only the text exists. */
  show?(data: Data): Promise<Shown | undefined>;

  get strict(): boolean {
    return this.context.mode === 'strict';
  }

  protected print(line: string): void {
    this.context.output.out(`${line}\n`);
  }
}

export interface CommandClass {
  readonly table: ToolTable;
  /** Strict mode's report of a failure. By default it is one line on stderr and exit code 1. */
  readonly strictFailure?: (error: CommandError, argv: readonly string[]) => StrictFailure;
  /** Gives the arguments names, where a tool also takes them by their place. */
  readonly withNames?: (argv: readonly string[], context: CommandContext) => readonly string[];
  /** The command handles `--output` itself, because it prints records as they arrive. */
  readonly handlesOutput?: boolean;
  /** The command only looks, so that --watch may repeat it, and its result is a table everywhere unless --output says otherwise. */
  readonly isReadOnly?: boolean;
  /** The exit code after every error in default mode, where the command has the codes of a well-known program. */
  readonly errorExitCode?: number;
  new (context: CommandContext, options: ParsedOptions): Command<unknown>;
}
