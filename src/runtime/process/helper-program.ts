/** Runs a program that serves this process, such as ssh. The program ends when this process does, also by SIGKILL. */
import { type StdioOptions, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';

export interface HelperOptions {
  /** Keeps the program in the terminal's foreground, so that it can ask for a password. */
  readonly mayPrompt?: boolean;
  /** A temporary directory that is removed when the program has ended. Windows does not support it. */
  readonly directory?: string | undefined;
  /** Matches the lines of standard error that do not belong in the message of a failure. */
  readonly noise?: RegExp;
  readonly onOut?: (line: string) => void;
  readonly onErr?: (line: string) => void;
}

export interface HelperEnd {
  readonly isSuccess: boolean;
  readonly isMissing: boolean;
  /** The last lines of the program's standard error, or else its exit code. */
  readonly message: string;
}

export interface HelperProgram {
  readonly ended: Promise<HelperEnd>;
  /** Lets this process exit while the program runs. */
  unref(): void;
  stop(): void;
}

/**
 * The program replaces the shell, and a watchdog stays behind. Its input ends without a line only if this process has died.
 * Ctrl-C is ignored, because a command still needs its connections to stop cleanly.
 */
const WITH_WATCHDOG = `
  trap '' INT
  directory=$1; shift
  (trap '' HUP TERM; read -r line || kill $$; [ -z "$directory" ] || rm -rf -- "$directory") <&3 >/dev/null 2>&1 &
  exec "$@" 3<&-`;
const NOT_FOUND_EXIT_CODE = 127;
const MESSAGE_LINES = 3;

export function startHelper(file: string, args: readonly string[], options: HelperOptions): HelperProgram {
  const stdio: StdioOptions = ['ignore', 'pipe', 'pipe', 'pipe'];
  // On Windows, Node puts its children into a job that ends with it.
  const child =
    process.platform === 'win32'
      ? spawn(file, args, { stdio: stdio.slice(0, 3) })
      : spawn('/bin/sh', ['-c', WITH_WATCHDOG, 'kts', options.directory ?? '', file, ...args], {
          stdio,
          detached: !options.mayPrompt,
        });
  const [, stdout, stderr, watchdog] = child.stdio as unknown as [null, Socket, Socket, Socket?];
  let lastLines: string[] = [];
  createInterface({ input: stdout }).on('line', (line) => options.onOut?.(line));
  createInterface({ input: stderr }).on('line', (line) => {
    if (line.trim() === '') return;
    if (!options.noise?.test(line)) lastLines = [...lastLines, line.trim()].slice(-MESSAGE_LINES);
    options.onErr?.(line.trim());
  });
  watchdog?.on('error', () => {}).resume();
  child.on('exit', () => watchdog?.end('\n'));
  return {
    ended: new Promise((resolve) => {
      child.on('error', ({ message }) => resolve({ isSuccess: false, isMissing: true, message }));
      child.on('close', (code, signal) => {
        const message = [...new Set(lastLines)].join(' ') || `it ended with ${signal ?? `exit code ${code}`}`;
        resolve({ isSuccess: code === 0, isMissing: code === NOT_FOUND_EXIT_CODE, message });
      });
    }),
    unref: () => {
      for (const handle of [child, stdout, stderr, watchdog]) handle?.unref();
    },
    stop: () => void child.kill(),
  };
}
