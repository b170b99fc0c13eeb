/** Runs a long-lived program whose output is read as bytes. The program blocks while its output is not being read. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { nodeTimers } from '../node/node-timers.ts';

/** The grace period between SIGTERM and SIGKILL. */
const KILL_AFTER_MS = 2_000;

export interface StreamingProgram {
  readonly stdout: AsyncIterable<Buffer>;
  readonly stderr: AsyncIterable<Buffer>;
  /** Resolves with a text such as `exit code 1` or `SIGTERM`. */
  readonly ended: Promise<string>;
  /** Terminates the program and the processes that it has started. */
  stop(): void;
  /** Like `stop`, without a chance to clean up. */
  kill(): void;
}

/** Rejects if the program cannot be started. */
export async function startProgram(
  file: string,
  args: readonly string[],
  { env, directory }: { readonly env: NodeJS.ProcessEnv; readonly directory: string },
): Promise<StreamingProgram> {
  // In a process group of its own, every program of a shell pipeline can be signalled at once.
  const hasGroup = process.platform !== 'win32';
  const child = spawn(file, args, { env, cwd: directory, detached: hasGroup, stdio: ['ignore', 'pipe', 'pipe'] });
  const ended = new Promise<string>((resolve) => {
    child.on('exit', (code, signal) => resolve(signal ?? `exit code ${code}`));
  });
  let isClosed = false;
  child.on('close', () => {
    isClosed = true;
  });
  await once(child, 'spawn');
  const signal = (name: NodeJS.Signals): void => {
    try {
      if (!isClosed) process.kill(hasGroup ? -(child.pid as number) : (child.pid as number), name);
    } catch {
      // The processes have already exited.
    }
  };
  return {
    stdout: child.stdout,
    stderr: child.stderr,
    ended,
    kill: () => signal('SIGKILL'),
    stop: () => {
      signal('SIGTERM');
      nodeTimers.after(KILL_AFTER_MS, () => signal('SIGKILL'), { unref: true });
    },
  };
}
