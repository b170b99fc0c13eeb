/**
 * Syncs a whole file system with Linux's syncfs, which commits the journal and flushes the drive once instead of once
 * per file. Node has no call for it, so GNU `sync --file-system` makes the call. It is used only where it is known to
 * report write errors. Linux reports each error to the first syncfs only, so another program's call can hide it.
 */
import fs from 'node:fs';
import type { FileSystem } from '../runtime.ts';

/** syncfs also waits for the data of other programs, so fewer directories than this are synced file by file. */
const MIN_DIRECTORIES = 100;
/** Earlier kernels drop some errors. */
const MIN_KERNEL = [5, 17] as const;
/** The first version with `--file-system`. Other implementations of `sync` ignore the result of the call. */
const MIN_COREUTILS = [8, 24] as const;
const PROGRAM = '/bin/sync';
/** The statfs types of ext4, XFS and Btrfs. Network, FUSE and overlay file systems may not pass on the call or its result. */
const TYPES: readonly number[] = [0xef53, 0x58465342, 0x9123683e];

/**
 * The last sync of each device. Log directories may share a file system, and the error that one of them receives may
 * concern the files of another. Their syncs therefore run in turn, and all fail once one has.
 */
const lastSyncs = new Map<number, Promise<unknown>>();

export async function fileSystemOf(path: string, directories: number): Promise<FileSystem | null> {
  if (directories < MIN_DIRECTORIES || process.platform !== 'linux') return null;
  try {
    const kernel = process.getBuiltinModule('node:os').release();
    if (!isAtLeast(kernel, MIN_KERNEL) || !TYPES.includes(fs.statfsSync(path).type)) return null;
    const version = /\(GNU coreutils\) (\S+)/.exec(await run('--version'))?.[1] ?? '';
    if (!isAtLeast(version, MIN_COREUTILS)) return null;
    const { dev } = fs.statSync(path);
    await lastSyncs.get(dev);
    return {
      contains: (other) => fs.statSync(other, { throwIfNoEntry: false })?.dev === dev,
      retain,
      async sync() {
        const syncing = Promise.resolve(lastSyncs.get(dev)).then(() => run('--file-system', '--', path));
        lastSyncs.set(dev, syncing);
        await syncing;
      },
    };
  } catch {
    // The program is missing, this process may not start others, or a sync of the device has failed.
    return null;
  }
}

function retain(path: string, secondPath: string): void {
  try {
    fs.linkSync(path, secondPath);
  } catch {
    // The file is then freed when it is replaced.
  }
}

function isAtLeast(version: string, [minMajor, minMinor]: readonly [number, number]): boolean {
  const [major = 0, minor = 0] = version.split('.').map((part) => Number.parseInt(part, 10));
  return major > minMajor || (major === minMajor && minor >= minMinor);
}

function run(...args: string[]): Promise<string> {
  const { execFile } = process.getBuiltinModule('node:child_process');
  return new Promise((resolve, reject) => {
    execFile(PROGRAM, args, { env: {} }, (error, stdout) => (error === null ? resolve(stdout) : reject(error)));
  });
}
