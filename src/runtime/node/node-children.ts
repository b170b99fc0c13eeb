/** Other processes on this machine: starting them detached, finding them by command line, and signalling them. */
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { basename, delimiter, dirname, isAbsolute, join, resolve } from 'node:path';
import { succeeds, tryOr } from '../../base/try-or.ts';
import { makeDirectories } from '../files/make-directories.ts';
import { EXECUTABLE_SCRIPT, isExecutable, ktsLaunch } from '../process/executable.ts';
import { recordedProcesses, recordOf, recordProcess, requestStop } from './process-records.ts';

const hasProc = process.platform === 'linux';
const isWindows = process.platform === 'win32';

export interface DetachedOptions {
  /** The name that `ps` shows instead of the program's path. */
  readonly argv0: string;
  /** The file for the process's output. Existing content is overwritten. */
  readonly outputFile: string;
  readonly env: NodeJS.ProcessEnv;
}

/**
 * Runs this program again with other arguments, in a new session so that no terminal or ssh connection waits for it.
 * Returns its pid.
 */
export function startDetached(args: readonly string[], options: DetachedOptions): number {
  return spawnDetached(args, options, []).pid ?? -1;
}

/** Like `startDetached`. The process inherits `descriptors`, numbered from 3. */
export function spawnDetached(
  args: readonly string[],
  options: DetachedOptions,
  descriptors: readonly number[],
): ChildProcess {
  const { argv0, outputFile, env } = options;
  makeDirectories(dirname(outputFile));
  fs.writeFileSync(outputFile, '');
  // Several nodes may share the file, so each one appends.
  const output = fs.openSync(outputFile, 'a');
  try {
    const { execArgv, script } = ktsLaunch();
    const program = [...execArgv, script, ...args];
    const detached = { argv0, env, detached: true, windowsHide: true };
    const child = spawn(process.execPath, program, { ...detached, stdio: ['ignore', output, output, ...descriptors] });
    child.unref();
    // The child replaces the record with one in which secrets are redacted.
    if (!hasProc && child.pid !== undefined)
      recordProcess(
        child.pid,
        args.map((arg) => arg.replace(/=.*/s, '=')),
      );
    return child;
  } finally {
    fs.closeSync(output);
  }
}

/** Returns the absolute path of the runtime's executable, and the arguments with which it runs this program. */
export function programPaths(): { readonly node: string; readonly args: readonly string[] } {
  const script = isExecutable() ? EXECUTABLE_SCRIPT : fs.realpathSync(ktsLaunch().script);
  // Deno grants no permissions by default.
  return { node: process.execPath, args: 'deno' in process.versions ? ['run', '-A', script] : [script] };
}

/** Creates a symbolic link at `path` that points to `target`. */
export function linkProgram(path: string, target: string): void {
  if (fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() && fs.readlinkSync(path) === target) return;
  makeDirectories(dirname(path));
  fs.rmSync(path, { force: true });
  fs.symlinkSync(target, path);
}

export interface OtherProcess {
  readonly pid: number;
  /** The command line, starting with the program. */
  readonly words: readonly string[];
}

/** Returns the current user's other processes. On Windows, only kts servers are found. */
export function ownProcesses(): OtherProcess[] {
  // A record follows the entry from `ps` for the same process, and so replaces it.
  const all = hasProc ? processesFromProc() : [...(isWindows ? [] : processesFromPs()), ...recordedProcesses()];
  const byPid = new Map(all.map((other) => [other.pid, other]));
  byPid.delete(process.pid);
  return [...byPid.values()];
}

/** Reads /proc, which preserves argument boundaries and also works in containers without `ps`. */
function processesFromProc(): OtherProcess[] {
  const user = process.geteuid?.();
  return fs.readdirSync('/proc').flatMap((name) => {
    if (!/^\d+$/.test(name)) return [];
    try {
      if (fs.statSync(`/proc/${name}`).uid !== user) return [];
      const args = parseCommandLine(fs.readFileSync(`/proc/${name}/cmdline`, 'utf8'));
      return args.length === 0 ? [] : [{ pid: Number(name), words: args }];
    } catch {
      // The process exited while it was being read.
      return [];
    }
  });
}

/** A process that has redacted its command line with `showAs` has all arguments in one space-separated string. */
function parseCommandLine(commandLine: string): string[] {
  const text = commandLine.replace(/\0+$/, '');
  if (text === '') return [];
  return text.includes('\0') ? text.split('\0') : text.split(' ');
}

/** `ps` does not preserve the boundaries of arguments that contain spaces. */
function processesFromPs(): OtherProcess[] {
  const user = String(process.geteuid?.());
  const text = execFileSync('ps', ['-ww', '-u', user, '-o', 'pid=,command='], { encoding: 'utf8' });
  return text.split('\n').flatMap((line) => {
    const [pid, ...args] = line.trim().split(/\s+/);
    return args.length === 0 ? [] : [{ pid: Number(pid), words: args }];
  });
}

/** Returns the working directory of a process, or null if the system does not expose it. */
function workingDirectoryOf(pid: number): string | null {
  if (hasProc) return tryOr(() => fs.readlinkSync(`/proc/${pid}/cwd`), null);
  return recordOf(pid)?.workingDirectory ?? (isWindows ? null : workingDirectoryFromLsof(pid));
}

/** A server has no record if it cannot write to its home directory, or was started with another one. */
function workingDirectoryFromLsof(pid: number): string | null {
  // macOS has lsof in /usr/sbin, which is not on cron's PATH.
  const env = { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin` };
  const { stdout } = spawnSync('lsof', ['-a', '-p', String(pid), '-d', 'cwd', '-Fn'], { env, encoding: 'utf8' });
  return /^n(\/.*)$/m.exec(stdout ?? '')?.[1] ?? null;
}

/** Resolves a path in another process's arguments. Returns undefined if that needs an unknown working directory. */
export function resolveArgument(pid: number, path: string): string | undefined {
  if (isAbsolute(path)) return resolve(path);
  const directory = workingDirectoryOf(pid);
  return directory === null ? undefined : resolve(directory, path);
}

/** The environment that a process was started with; undefined if the system does not expose it. */
export function environmentOf(pid: number): Record<string, string> | undefined {
  try {
    const entries = fs.readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
    const pairs = entries.map((entry) => /^([^=]+)=(.*)$/s.exec(entry)).filter((pair) => pair !== null);
    return pairs.length === 0 ? undefined : Object.fromEntries(pairs.map(([, name, value]) => [name, value]));
  } catch {
    return undefined;
  }
}

/** Requests a clean stop. Returns false if the process no longer exists. */
export function terminate(pid: number): boolean {
  // On Windows, SIGTERM ends a process immediately.
  return (isWindows && requestStop(pid)) || signal(pid, 'SIGTERM');
}

/** Sends SIGKILL. Returns false if the process no longer exists. */
export function kill(pid: number): boolean {
  return signal(pid, 'SIGKILL');
}

function signal(pid: number, name: 'SIGTERM' | 'SIGKILL'): boolean {
  return succeeds(() => process.kill(pid, name));
}

/** Returns the first executable with this name on `path` whose first bytes `accepts` approves. */
export function findProgram(name: string, path: string, accepts: (beginning: string) => boolean): string | null {
  // To a shell, an empty entry means the working directory. Programs there are never run.
  for (const directory of path.split(delimiter).filter((entry) => entry !== '')) {
    const file = join(directory, isWindows ? `${name}.exe` : name);
    try {
      fs.accessSync(file, fs.constants.X_OK);
      if (accepts(readFirstBytes(file))) return file;
    } catch {
      // The program is not in this directory.
    }
  }
  return null;
}

function readFirstBytes(file: string): string {
  const start = Buffer.alloc(256);
  const descriptor = fs.openSync(file, 'r');
  try {
    return start.toString('latin1', 0, fs.readSync(descriptor, start, 0, start.length, 0));
  } finally {
    fs.closeSync(descriptor);
  }
}

/** Runs another program to completion with this process's stdin and stderr. */
export function runProgram(file: string, args: readonly string[]): { exitCode: number; stdout: string } {
  const { status, stdout } = spawnSync(file, args, {
    argv0: basename(file),
    stdio: ['inherit', 'pipe', 'inherit'],
    encoding: 'utf8',
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  return { exitCode: status ?? 1, stdout: stdout ?? '' };
}

/** Returns the standard output of a shell command; stderr is inherited. Throws if the command fails. */
export function shellOutput(line: string): string {
  return execFileSync('sh', ['-c', line], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
}

/**
 * Replaces this process with another program, like a shell's `exec`, keeping the pid and signals. A shell locates and
 * starts the program, because Node aborts if the kernel rejects the file, such as a script without a shebang. Where
 * exec is unavailable, runs a child process and returns its exit code.
 */
export function becomeProgram(name: string, args: readonly string[], env: NodeJS.ProcessEnv): number {
  const line = ['-c', 'exec "$0" "$@"', name, ...args];
  if (process.platform !== 'win32') process.execve?.('/bin/sh', ['sh', ...line], env);
  return spawnSync('sh', line, { env, stdio: 'inherit' }).status ?? 1;
}
