/**
 * Records of running servers, for systems without /proc. macOS's `ps` shows neither the boundaries of arguments nor the
 * working directory, and Windows has neither `ps` nor a signal that asks a process to stop. Each server therefore keeps
 * three files in a directory of its user:
 *
 *   PID.json  its command line and working directory
 *   PID.lock  locked while it runs, so that a record left by a killed process is not applied to a reused pid
 *   PID.stop  created by another process to request a clean stop
 */
import fs from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { tryOr } from '../../base/try-or.ts';
import { nodeFiles } from './node-files.ts';
import { nodeTimers } from './node-timers.ts';

const VERSION = 1;
const STOP_POLL_MS = 100;
/** How long a process may take from being spawned to taking its lock. */
const START_MS = 60_000;

export interface ProcessRecord {
  readonly pid: number;
  /** The command line, starting with the program. */
  readonly words: readonly string[];
  readonly workingDirectory: string;
  /** The process had not taken its lock when the record was written. */
  readonly isStarting: boolean;
}

function directory(): string {
  return join(process.env['XDG_STATE_HOME'] || join(homedir(), '.local', 'state'), 'kts', 'processes');
}

const fileOf = (pid: number, extension: 'json' | 'lock' | 'stop'): string => join(directory(), `${pid}.${extension}`);

function writeRecord(pid: number, args: readonly string[], isStarting: boolean): void {
  const words = ['node', 'kts', ...args];
  const record = { version: VERSION, pid, words, workingDirectory: process.cwd(), isStarting };
  const temporary = `${fileOf(pid, 'json')}.${process.pid}`;
  fs.writeFileSync(temporary, JSON.stringify(record), { mode: 0o600 });
  nodeFiles.renameSync(temporary, fileOf(pid, 'json'));
}

/** A killed process with the same pid may have left a stop request. */
function prepareFiles(pid: number): void {
  fs.mkdirSync(directory(), { recursive: true, mode: 0o700 });
  fs.rmSync(fileOf(pid, 'stop'), { force: true });
}

/** Records a child process, so that it can be found from the moment it exists. */
export function recordProcess(pid: number, args: readonly string[]): void {
  prepareFiles(pid);
  writeRecord(pid, args, true);
}

/** Records this process until it exits, and treats a stop request as SIGTERM. */
export function recordThisProcess(args: readonly string[]): void {
  const { pid } = process;
  // If the parent has recorded this process, a stop request may already be meant for it.
  if (recordOf(pid)?.isStarting !== true) prepareFiles(pid);
  // Another process may hold the lock for a moment while it checks this record.
  let lock = nodeFiles.lockSync(fileOf(pid, 'lock'));
  writeRecord(pid, args, lock === null);
  const poll = (): void => {
    lock ??= nodeFiles.lockSync(fileOf(pid, 'lock'));
    if (fs.existsSync(fileOf(pid, 'stop'))) process.emit('SIGTERM', 'SIGTERM');
    else nodeTimers.after(STOP_POLL_MS, poll, { unref: true });
  };
  nodeTimers.after(STOP_POLL_MS, poll, { unref: true });
  process.once('exit', () => {
    lock?.release();
    removeRecord(pid);
  });
}

function removeRecord(pid: number): void {
  try {
    for (const extension of ['json', 'stop', 'lock'] as const) fs.rmSync(fileOf(pid, extension), { force: true });
  } catch {
    // Another process is reading the files. The next listing removes them.
  }
}

function exists(pid: number): boolean {
  return tryOr(() => process.kill(pid, 0), false);
}

/** Returns the record of a running process, and removes the record of one that has ended. */
export function recordOf(pid: number): ProcessRecord | undefined {
  try {
    const file = fileOf(pid, 'json');
    const record = JSON.parse(fs.readFileSync(file, 'utf8')) as ProcessRecord & { readonly version: number };
    if (record.version !== VERSION) return undefined;
    const mayLockLater = record.isStarting && Date.now() - fs.statSync(file).mtimeMs < START_MS;
    if (exists(pid) && (pid === process.pid || mayLockLater || isLocked(pid))) return record;
    removeRecord(pid);
  } catch {
    // There is no record, or its process has just removed it.
  }
  return undefined;
}

function isLocked(pid: number): boolean {
  if (!fs.existsSync(fileOf(pid, 'lock'))) return false;
  const lock = nodeFiles.lockSync(fileOf(pid, 'lock'));
  lock?.release();
  return lock === null;
}

export function recordedProcesses(): ProcessRecord[] {
  const names = fs.existsSync(directory()) ? fs.readdirSync(directory()) : [];
  return names.filter((name) => /^\d+\.json$/.test(name)).flatMap((name) => recordOf(Number.parseInt(name, 10)) ?? []);
}

/** Returns false if the process has no record. */
export function requestStop(pid: number): boolean {
  if (recordOf(pid) === undefined) return false;
  fs.writeFileSync(fileOf(pid, 'stop'), String(Date.now()));
  return true;
}
