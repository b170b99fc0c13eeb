/** Runs another program, such as ssh, and delivers its output line by line. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';

export interface LineProgram {
  readonly env: NodeJS.ProcessEnv;
  /** The text to write to the program's standard input. */
  readonly input: string;
  /** Keeps stdin open after `input`, so that the program can detect this process's exit by the end of its input. */
  readonly keepsInput?: boolean;
  /** Runs the program in its own process group, so that it does not receive Ctrl-C from the terminal. */
  readonly isDetached?: boolean;
  /** The program is terminated after this time. */
  readonly timeoutMs?: number;
  readonly onOut: (line: string) => void;
  readonly onErr: (line: string) => void;
}

export interface LineProgramEnd {
  /** Null if the program was killed by a signal. */
  readonly exitCode: number | null;
  readonly wasTimedOut: boolean;
}

/** The grace period between SIGTERM and SIGKILL. */
const KILL_AFTER_MS = 2_000;

function lines(stream: Readable, take: (line: string) => void): Promise<void> {
  return new Promise((resolve) => {
    createInterface({ input: stream, crlfDelay: Number.POSITIVE_INFINITY }).on('line', take).on('close', resolve);
  });
}

/** Resolves when the program has exited and all of its output has been delivered. Rejects if it cannot be started. */
export async function runLineProgram(
  file: string,
  args: readonly string[],
  options: LineProgram,
): Promise<LineProgramEnd> {
  const { env, isDetached = false } = options;
  const child = spawn(file, args, { env, detached: isDetached, stdio: ['pipe', 'pipe', 'pipe'] });
  // Ignore write errors: if the program exits without reading its input, its exit code decides the result.
  child.stdin.on('error', () => undefined);
  child.stdin.write(options.input);
  if (!options.keepsInput) child.stdin.end();
  let wasTimedOut = false;
  const timers: NodeJS.Timeout[] = [];
  if (options.timeoutMs !== undefined) {
    const end = () => {
      wasTimedOut = true;
      child.kill();
      timers.push(setTimeout(() => child.kill('SIGKILL'), KILL_AFTER_MS));
    };
    timers.push(setTimeout(end, options.timeoutMs));
  }
  try {
    const ended = new Promise<number | null>((resolve, reject) => {
      child.on('error', reject);
      child.on('exit', resolve);
    });
    const [exitCode] = await Promise.all([
      ended,
      lines(child.stdout, options.onOut),
      lines(child.stderr, options.onErr),
    ]);
    return { exitCode, wasTimedOut };
  } finally {
    for (const timer of timers) clearTimeout(timer);
  }
}
