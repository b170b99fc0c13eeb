/**
 * The real file system. Calls are synchronous by default, which measured at half the latency and CPU cost of the thread
 * pool. Only fsync and the methods that return a promise use the thread pool, and a file is not closed while they run.
 */
import fs from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { getOrCreate } from '../../base/maps.ts';
import { applyChanges } from '../files/file-changes.ts';
import { makeDirectories } from '../files/make-directories.ts';
import { openSqlite, type Sqlite } from '../files/sqlite.ts';
import { windowsFiles } from '../files/windows-files.ts';
import type {
  ChangesRequest,
  FileHandle,
  FileLock,
  FileStat,
  Files,
  OpenMode,
  PooledFileCalls,
  ThreadedWrite,
  WriteRequest,
} from '../runtime.ts';
import { type BlockingCall, runBlockingCall, syncDirectory } from './blocking-calls.ts';
import { addDisk, callOnDisk, mayThisThreadBlock } from './disk-calls.ts';
import { fileSystemOf } from './file-system-sync.ts';
import { libc } from './kernel/libc.ts';
import { isCached } from './kernel/page-cache.ts';
import { countTruncation } from './truncation-count.ts';
import { WriteThreads } from './write-threads.ts';

const { constants } = fs;
const FLAGS: Record<OpenMode, number> = {
  r: constants.O_RDONLY,
  rw: constants.O_RDWR,
  create: constants.O_RDWR | constants.O_CREAT,
  new: constants.O_RDWR | constants.O_CREAT | constants.O_EXCL,
};

const threadsByDisk = new WeakMap<object, WriteThreads>();

/** Two loads at a time keep a disk busy, because the kernel reads ahead of each. */
const LOAD_THREADS = 2;
/** A multiple of every page size, and large enough for an efficient write. */
const WRITE_BACK_BYTES = 256 * 1024;

function threadsOf(disk: object, maxThreads?: number): WriteThreads {
  return getOrCreate(threadsByDisk, disk, () => new WriteThreads(maxThreads));
}

class NodeFileHandle implements FileHandle {
  readonly path: string;
  readonly #fd: number;
  /** The number of operations in other threads, and of retainers, that are still using the descriptor. */
  #pending = 0;
  #closing = false;

  constructor(path: string, fd: number) {
    this.path = path;
    this.#fd = fd;
  }

  readSync(target: Uint8Array, offset: number, length: number, position: number): number {
    let done = 0;
    while (done < length) {
      const bytesRead = fs.readSync(this.#fd, target, offset + done, length - done, position + done);
      if (bytesRead === 0) break;
      done += bytesRead;
    }
    return done;
  }

  writeSync(source: Uint8Array, offset: number, length: number, position: number): void {
    let done = 0;
    while (done < length) {
      const wrote = fs.writeSync(this.#fd, source, offset + done, length - done, position + done);
      if (wrote === 0) throw noProgress(this.path);
      done += wrote;
    }
  }

  writevSync(sources: readonly Uint8Array[], position: number): void {
    let total = 0;
    for (const source of sources) total += source.length;
    const wrote = fs.writevSync(this.#fd, sources, position);
    if (wrote === total) return;
    // After a short write, write the remainder, which either completes or throws the underlying error.
    let before = 0;
    for (const source of sources) {
      const skip = Math.min(Math.max(0, wrote - before), source.length);
      if (skip < source.length) this.writeSync(source, skip, source.length - skip, position + before + skip);
      before += source.length;
    }
  }

  async read(target: Uint8Array, offset: number, length: number, position: number): Promise<number> {
    let done = 0;
    while (done < length) {
      const bytesRead = await this.#pooled<number>((end) =>
        fs.read(this.#fd, target, offset + done, length - done, position + done, end),
      );
      if (bytesRead === 0) break;
      done += bytesRead;
    }
    return done;
  }

  async write(source: Uint8Array, offset: number, length: number, position: number): Promise<void> {
    let done = 0;
    while (done < length) {
      const wrote = await this.#pooled<number>((end) =>
        fs.write(this.#fd, source, offset + done, length - done, position + done, end),
      );
      if (wrote === 0) throw noProgress(this.path);
      done += wrote;
    }
  }

  startWrite({ parts, position, disk, done }: WriteRequest): ThreadedWrite {
    this.#pending++;
    return threadsOf(disk).start({
      work: { fd: this.#fd, parts, position },
      runSync: () => {
        try {
          this.writevSync(parts, position);
          return { error: null, completed: 1 };
        } catch (error) {
          return { error: error as Error, completed: 0 };
        }
      },
      release: () => this.#release(),
      done: ({ error }, tookMs) => done(error, tookMs),
    });
  }

  sync(): Promise<void> {
    const fd = this.#fd;
    return this.#pooled<void>((end) => fs.fdatasync(fd, end as (error: Error | null) => void), {
      kind: 'fdatasync',
      fd,
    });
  }

  syncSync(): void {
    fs.fdatasyncSync(this.#fd);
  }

  truncateSync(size: number): void {
    countTruncation();
    fs.ftruncateSync(this.#fd, size);
  }

  sizeSync(): number {
    return fs.fstatSync(this.#fd).size;
  }

  async size(): Promise<number> {
    return (await this.#pooled<fs.Stats>((end) => fs.fstat(this.#fd, end))).size;
  }

  get descriptor(): number {
    return this.#closing && this.#pending === 0 ? -1 : this.#fd;
  }

  retain(): () => void {
    this.#pending++;
    let isReleased = false;
    return () => {
      if (isReleased) return;
      isReleased = true;
      this.#pending--;
      // The file may have been deleted meanwhile, and then its last close frees all of its blocks.
      if (this.#closing && this.#pending === 0) fs.close(this.#fd, () => {});
    };
  }

  isCached(position: number, length: number): boolean | null {
    return isCached(this.descriptor, position, length);
  }

  load(position: number, length: number, disk: object): Promise<void> | null {
    const threads = threadsOf(disk, LOAD_THREADS);
    if (!threads.areAvailable) return null;
    const release = this.retain();
    return threads.call({ kind: 'load', fd: this.#fd, position, length }).finally(release);
  }

  async writeBack(position: number, length: number, disk: object): Promise<void> {
    const calls = libc();
    if (typeof calls === 'string') throw new Error(`sync_file_range is not available, because ${calls}`);
    const call: BlockingCall = { kind: 'sync_file_range', fd: this.#fd, position, length };
    if (mayThisThreadBlock()) return runBlockingCall(call);
    const threads = threadsOf(disk, 1);
    if (!threads.areAvailable) throw new Error('no thread could be started for sync_file_range');
    const release = this.retain();
    await threads.call(call).finally(release);
  }

  close(): void {
    if (this.#closing) return;
    this.#closing = true;
    if (this.#pending === 0) fs.closeSync(this.#fd);
  }

  #release(): void {
    this.#pending--;
    if (this.#closing && this.#pending === 0) fs.closeSync(this.#fd);
  }

  async #pooled<T>(
    start: (end: (error: Error | null, result: T) => void) => void,
    blocking: BlockingCall | null = null,
  ): Promise<T> {
    const inPool = () =>
      new Promise<T>((resolve, reject) => start((error, result) => (error === null ? resolve(result) : reject(error))));
    this.#pending++;
    try {
      return await callOnDisk(this.path, inPool, blocking);
    } finally {
      this.#release();
    }
  }
}

function noProgress(path: string): Error {
  return Object.assign(new Error(`EIO: nothing more could be written to '${path}'`), { code: 'EIO', path });
}

function isMissing(error: unknown): boolean {
  const code = (error as NodeJS.ErrnoException).code;
  return code === 'ENOENT' || code === 'ENOTDIR';
}

/** Does without `fs.promises`, whose loading would delay the start of a node. */
async function replaceInPool(path: string, content: Uint8Array | string): Promise<void> {
  const temporary = `${path}.tmp`;
  await promisify(fs.writeFile)(temporary, content, { flush: true });
  await promisify(fs.rename)(temporary, path);
  const directory = await promisify(fs.open)(dirname(path), 'r');
  try {
    await promisify(fs.fsync)(directory);
  } finally {
    await promisify(fs.close)(directory);
  }
}

/**
 * Kafka locks a log directory with a POSIX record lock on the whole `.lock` file. Node has no API for that, but SQLite
 * takes record locks within that range. An exclusive transaction that writes nothing leaves the file empty, blocks
 * Java's lock, and fails if Java holds the lock. Nothing else in the process may open the file, because closing any
 * descriptor for it would release the lock.
 */
function lockThroughSqlite(path: string): FileLock | null {
  let database: Sqlite | null = null;
  try {
    database = openSqlite(path);
    database.exec('PRAGMA locking_mode=EXCLUSIVE; PRAGMA journal_mode=MEMORY; BEGIN EXCLUSIVE');
  } catch (error) {
    database?.close();
    const code = (error as { errcode?: number }).errcode ?? 0;
    if ((code & 0xff) === SQLITE_BUSY || (code & 0xff) === SQLITE_LOCKED) return null;
    throw Object.assign(new Error(`${path} could not be locked: ${(error as Error).message}`, { cause: error }), {
      path,
    });
  }
  const held = database;
  let released = false;
  return {
    release() {
      if (released) return;
      released = true;
      held.close();
    },
  };
}

const SQLITE_BUSY = 5;
const SQLITE_LOCKED = 6;

/** Node raises the soft limit to the hard limit at start-up, so this is the limit that applies. */
function readOpenFileLimit(): number | null {
  if (process.platform === 'win32') return null;
  let limit: unknown;
  try {
    limit = /^Max open files +(\S+)/m.exec(fs.readFileSync('/proc/self/limits', 'latin1'))?.[1];
  } catch {
    limit = reportedOpenFileLimit();
  }
  return Number(limit) > 0 ? Number(limit) : null;
}

/** Without /proc, as on macOS, the diagnostic report is Node's only access to getrlimit. */
function reportedOpenFileLimit(): unknown {
  const report = process.report as typeof process.report & { excludeNetwork: boolean };
  const { excludeNetwork } = report;
  // Otherwise the report does a blocking reverse DNS lookup for every open socket.
  report.excludeNetwork = true;
  try {
    return (report.getReport() as { userLimits?: { open_files?: { soft?: unknown } } }).userLimits?.open_files?.soft;
  } finally {
    report.excludeNetwork = excludeNetwork;
  }
}

function pooledCalls(): PooledFileCalls {
  const inPool =
    <Rest extends unknown[], T>(call: (path: string, ...rest: Rest) => Promise<T>) =>
    (path: string, ...rest: Rest) =>
      callOnDisk(path, () => call(path, ...rest), null);
  const open = (path: string, mode: OpenMode) =>
    new Promise<FileHandle>((resolve, reject) => {
      fs.open(path, FLAGS[mode], 0o644, (error, fd) => (error ? reject(error) : resolve(new NodeFileHandle(path, fd))));
    });
  const stat = (path: string) =>
    fs.promises.stat(path).then(
      (found) => ({ size: found.size, isDirectory: found.isDirectory() }),
      (error) => (isMissing(error) ? null : Promise.reject(error)),
    );
  return {
    open: inPool(open),
    stat: inPool(stat),
    list: inPool((path) => fs.promises.readdir(path)),
    rename: inPool(fs.promises.rename),
    unlink: inPool(fs.promises.unlink),
    makeDirectory: inPool((path) => fs.promises.mkdir(path)),
    removeDirectory: inPool(fs.promises.rmdir),
  };
}

class NodeFiles implements Files {
  readonly pooledCalls = pooledCalls;
  readonly fileSystemOf = fileSystemOf;
  readonly addDisk = addDisk;
  #openFileLimit: number | null | undefined;

  openSync(path: string, mode: OpenMode, permissions = 0o644): FileHandle {
    return new NodeFileHandle(path, fs.openSync(path, FLAGS[mode], permissions));
  }

  statSync(path: string): FileStat | null {
    const stat = fs.statSync(path, { throwIfNoEntry: false });
    if (stat === undefined) return null;
    const isDirectory = stat.isDirectory();
    const isSpecial = !isDirectory && !stat.isFile();
    return { size: stat.size, modifiedMs: Math.floor(stat.mtimeMs), isDirectory, isSpecial };
  }

  listSync(directory: string): string[] {
    return fs.readdirSync(directory);
  }

  readFileSync(path: string, maxBytes?: number): Buffer {
    if (maxBytes === undefined) return fs.readFileSync(path);
    const descriptor = fs.openSync(path, 'r');
    try {
      // The operating system commits only the pages that are written to.
      const content = Buffer.allocUnsafeSlow(maxBytes);
      let length = 0;
      for (let read = 1; read > 0 && length < maxBytes; length += read) {
        read = fs.readSync(descriptor, content, length, maxBytes - length, null);
      }
      return content.subarray(0, length);
    } finally {
      fs.closeSync(descriptor);
    }
  }

  writeFileSync(path: string, content: Uint8Array | string): void {
    fs.writeFileSync(path, content);
  }

  replaceFileSync(path: string, content: Uint8Array | string): void {
    runBlockingCall({ kind: 'replace', path, content });
  }

  replaceFile(path: string, content: Uint8Array | string): Promise<void> {
    return callOnDisk(path, () => replaceInPool(path, content), { kind: 'replace', path, content });
  }

  renameSync(from: string, to: string): void {
    fs.renameSync(from, to);
  }

  startChanges({ changes, disk, done }: ChangesRequest): ThreadedWrite {
    return threadsOf(disk).start({
      work: { changes },
      runSync: () => applyChanges(this, changes),
      done: ({ error, completed }) => done(error, completed),
    });
  }

  setModifiedSync(path: string, modifiedMs: number): void {
    // Fractional seconds are inexact. Adding half a millisecond makes the value read back as the same millisecond.
    const seconds = (modifiedMs + 0.5) / 1000;
    fs.utimesSync(path, seconds, seconds);
  }

  removeSync(path: string): void {
    // Node's error for a missing file costs more than checking first, and recovery removes many files that never
    // existed.
    if (fs.lstatSync(path, { throwIfNoEntry: false }) === undefined) return;
    try {
      fs.unlinkSync(path);
    } catch (error) {
      if (!isMissing(error)) throw error;
    }
  }

  removeTreeSync(path: string): void {
    runBlockingCall({ kind: 'remove', path });
  }

  removeTree(path: string): Promise<void> {
    // Most paths are files, for which `rm` would make three calls.
    const inPool = () => fs.promises.unlink(path).catch(() => fs.promises.rm(path, { recursive: true, force: true }));
    return callOnDisk(path, inPool, { kind: 'remove', path });
  }

  makeDirectorySync(path: string): void {
    makeDirectories(path);
  }

  syncDirectorySync(path: string): void {
    syncDirectory(path);
  }

  chmodSync(path: string, mode: number): void {
    fs.chmodSync(path, mode);
  }

  hasAccessLists(): boolean {
    return process.platform === 'win32';
  }

  freeBytesSync(path: string): { readonly totalBytes: number; readonly usableBytes: number } {
    // Blocks are counted in fragments. `bsize` is a transfer size, which is 256 times larger on Docker Desktop's bind mounts.
    const { blocks, bavail, frsize } = fs.statfsSync(path);
    return { totalBytes: blocks * frsize, usableBytes: bavail * frsize };
  }

  lockSync(path: string): FileLock | null {
    return lockThroughSqlite(path);
  }

  diskReadCount(): number {
    return process.resourceUsage().fsRead;
  }

  /** The other systems have no hint, and their syncs are too expensive: macOS flushes the drive, and Windows blocks. */
  writeBackBytes(): number | null {
    return process.platform === 'linux' ? WRITE_BACK_BYTES : null;
  }

  openFileLimit(): number | null {
    if (this.#openFileLimit === undefined) this.#openFileLimit = readOpenFileLimit();
    return this.#openFileLimit;
  }
}

function sleep(delayMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs);
}

export const nodeFiles: Files = process.platform === 'win32' ? windowsFiles(new NodeFiles(), sleep) : new NodeFiles();
