/**
 * Detects whether any process is still reading the stdout pipe. A write would fail if none is, but there may be nothing
 * to write for hours. On Linux, the other processes of the pipeline are visible in /proc: if a reader was found earlier
 * and none is found now, the readers are gone. Processes that cannot be inspected, such as those of another user, count
 * as readers. On macOS, even an empty write to a pipe without readers fails.
 */
import { readdirSync, readFileSync, readlinkSync, writeSync } from 'node:fs';
import { tryOr } from '../../base/try-or.ts';

const ACCESS_MODES = 3;

function linkOf(path: string): string | undefined {
  return tryOr(() => readlinkSync(path), undefined);
}

function processGroupOf(pid: string): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[2];
  } catch {
    return undefined;
  }
}

function isForReading(pid: string, descriptor: string): boolean {
  try {
    const flags = /^flags:\s*([0-7]+)/m.exec(readFileSync(`/proc/${pid}/fdinfo/${descriptor}`, 'latin1'))?.[1];
    return flags !== undefined && (Number.parseInt(flags, 8) & ACCESS_MODES) === 0;
  } catch {
    return false;
  }
}

/** Returns the /proc paths of the descriptors that read the pipe. */
function readersOf(pipe: string): string[] {
  const group = processGroupOf('self');
  const found: string[] = [];
  for (const pid of readdirSync('/proc')) {
    if (!/^\d+$/.test(pid) || processGroupOf(pid) !== group) continue;
    let descriptors: string[] = [];
    try {
      descriptors = readdirSync(`/proc/${pid}/fd`);
    } catch {
      // The process belongs to another user, or has ended.
    }
    for (const descriptor of descriptors) {
      const path = `/proc/${pid}/fd/${descriptor}`;
      if (linkOf(path) === pipe && isForReading(pid, descriptor)) found.push(path);
    }
  }
  return found;
}

function isBrokenPipe(): boolean {
  try {
    writeSync(1, '');
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPIPE';
  }
}

export class PipeReaders {
  #pipe: string | undefined;
  #seen: readonly string[] | undefined;

  /** Returns false until a reader has been seen, so the first call must come before anything is written. */
  areGone(): boolean {
    if (process.platform === 'darwin') return isBrokenPipe();
    if (this.#seen === undefined) {
      const link = linkOf('/proc/self/fd/1');
      this.#pipe = link?.startsWith('pipe:') ? link : undefined;
      this.#seen = this.#pipe === undefined ? [] : readersOf(this.#pipe);
      return false;
    }
    const pipe = this.#pipe;
    if (pipe === undefined || this.#seen.length === 0 || this.#seen.some((path) => linkOf(path) === pipe)) return false;
    this.#seen = readersOf(pipe);
    return this.#seen.length === 0;
  }
}
