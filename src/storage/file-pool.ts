/**
 * Bounds the number of open files. Thousands of partitions have tens of thousands of files, so a PooledFile opens on
 * first use and is closed again if the pool is full and the file has not been used recently (the clock algorithm, in
 * which a use only sets a flag).
 *
 * Callers must use a handle immediately, or borrow it with `lend`. Otherwise only a running thread pool operation
 * outlives the call, and FileHandle.close waits for that.
 */
import type { FileHandle, Files, OpenMode } from '../runtime/runtime.ts';
import { isOutOfDescriptors } from './log/log-context.ts';

export const MIN_POOL_SIZE = 16;
/** The pool may hold this many files if they are at most half of the process's limit, or if that is unknown. */
const BASE_POOL_SIZE = 2000;
/**
 * If producers write to more files than the pool holds, each write reopens a file. So a pool grows further, but only to a
 * quarter of the limit, because one process may run several nodes.
 */
export const MAX_POOL_SIZE = 8000;
/** Descriptors that Node itself, the listeners, the locks and the metadata log need. */
const RESERVED_DESCRIPTORS = 64;
/** One flush for each thread of Node's default thread pool. */
const MIN_CONCURRENT_FLUSHES = 4;
const MAX_CONCURRENT_FLUSHES = 250;
const POOLED_FILES_PER_FLUSH = 8;

/** Returns the number of descriptors that connections and pooled files share. */
export function spareDescriptors(files: Pick<Files, 'openFileLimit'>): number {
  return (files.openFileLimit?.() ?? Number.POSITIVE_INFINITY) - RESERVED_DESCRIPTORS;
}

export interface LentHandle {
  readonly handle: FileHandle;
  /** Must be called once. */
  readonly release: () => void;
}

export class PooledFile {
  #path: string;
  readonly #pool: FilePool;
  /** Set while open. */
  handle: FileHandle | null = null;
  /** Whether the file was used since the pool's clock hand last passed it. */
  touched = false;
  /** The file's index among the pool's open files; -1 while it is closed. */
  slot = -1;
  /** How the file is opened the next time it is needed. */
  mode: OpenMode;
  /** Counts the truncations, after which a position no longer means the same bytes. */
  truncations = 0;

  constructor(pool: FilePool, path: string, mode: OpenMode) {
    this.#pool = pool;
    this.#path = path;
    this.mode = mode;
  }

  get path(): string {
    return this.#path;
  }

  get(): FileHandle {
    const handle = this.handle;
    if (handle !== null) {
      this.touched = true;
      return handle;
    }
    return this.#pool.open(this);
  }

  /** Returns a handle that stays open on this file until `release`, or null if the pool cannot lend one. */
  lend(): LentHandle | null {
    return this.#pool.lend(this);
  }

  truncate(size: number): void {
    this.truncations++;
    this.get().truncateSync(size);
  }

  close(): void {
    if (this.handle !== null) this.#pool.release(this);
  }

  /** Renames the file on disk. The handle is closed first, which some systems require. */
  rename(path: string): void {
    this.close();
    this.#pool.files.renameSync(this.#path, path);
    this.#path = path;
  }

  /** Updates the path after the file or its directory was renamed. */
  moved(path: string): void {
    this.close();
    this.#path = path;
  }

  remove(): void {
    this.close();
    this.#pool.files.removeSync(this.#path);
  }
}

export class FilePool {
  readonly files: Files;
  readonly #limit: number | undefined;
  readonly #open: PooledFile[] = [];
  /** The new paths of the files that a thread is renaming. Such a file may be found under either name. */
  readonly renaming = new Map<PooledFile, string>();
  #hand = 0;
  #connections = 0;
  /** The number of borrowers of each lent handle. */
  readonly #lent = new Map<FileHandle, number>();
  /** The flushes of each disk are limited separately, so that a disk that hangs cannot take every turn. */
  readonly #flushes = new Map<object, { running: number; readonly queued: (() => void)[] }>();

  /** Without a `limit`, the pool takes at most half of the process's spare descriptors, and fewer if connections need them. */
  constructor(files: Files, limit?: number) {
    this.files = files;
    this.#limit = limit === undefined ? undefined : Math.max(1, limit);
  }

  get openCount(): number {
    return this.#open.length;
  }

  file(path: string, mode: OpenMode = 'create'): PooledFile {
    return new PooledFile(this, path, mode);
  }

  open(file: PooledFile): FileHandle {
    while (this.#exceedsSize(this.#open.length + 1)) this.#evictOne();
    let handle: FileHandle;
    try {
      handle = this.#openFile(file);
    } catch (error) {
      if (!isOutOfDescriptors(error) || this.#open.length === 0) throw error;
      for (let left = Math.ceil(this.#open.length / 2); left > 0; left--) this.#evictOne();
      handle = this.#openFile(file);
    }
    // A file is created only once. If it vanishes later, opening it must fail.
    if (file.mode === 'create' || file.mode === 'new') file.mode = 'rw';
    file.handle = handle;
    file.touched = true;
    file.slot = this.#open.length;
    this.#open.push(file);
    return handle;
  }

  #openFile(file: PooledFile): FileHandle {
    try {
      return this.files.openSync(file.path, file.mode);
    } catch (error) {
      const renamed = this.renaming.get(file);
      if (renamed === undefined || (error as { code?: string }).code !== 'ENOENT') throw error;
      return this.files.openSync(renamed, file.mode);
    }
  }

  /** A lent handle keeps its descriptor even after the pool has evicted the file, so their number is limited too. */
  lend(file: PooledFile): LentHandle | null {
    const lent = this.#lent;
    const isLent = file.handle !== null && lent.has(file.handle);
    if (!isLent && lent.size >= MIN_POOL_SIZE / 2 && lent.size >= this.#size() / 2) return null;
    const handle = file.get();
    const letGo = handle.retain?.();
    if (letGo === undefined) return null;
    lent.set(handle, (lent.get(handle) ?? 0) + 1);
    const release = (): void => {
      const borrowers = (lent.get(handle) as number) - 1;
      if (borrowers === 0) lent.delete(handle);
      else lent.set(handle, borrowers);
      letGo();
    };
    return { handle, release };
  }

  release(file: PooledFile): void {
    const handle = file.handle as FileHandle;
    const last = this.#open.pop() as PooledFile;
    if (last !== file) {
      this.#open[file.slot] = last;
      last.slot = file.slot;
    }
    file.handle = null;
    file.slot = -1;
    handle.close();
  }

  /**
   * Runs `flush` now, or after earlier flushes if too many are in progress. A running fsync holds its descriptor even
   * after the pool has evicted the file, so flushing every partition at once could exceed the process's limit.
   */
  async runFlush(disk: object, flush: () => Promise<void>): Promise<void> {
    const flushes = this.#flushes.get(disk) ?? { running: 0, queued: [] };
    this.#flushes.set(disk, flushes);
    const { running } = flushes;
    const hasTurn =
      running < MIN_CONCURRENT_FLUSHES ||
      running < Math.min(this.#size() / POOLED_FILES_PER_FLUSH, MAX_CONCURRENT_FLUSHES) / this.#flushes.size;
    if (hasTurn) flushes.running++;
    else await new Promise<void>((start) => flushes.queued.push(start));
    try {
      await flush();
    } finally {
      const next = flushes.queued.shift();
      if (next === undefined) flushes.running--;
      else next();
    }
  }

  /** Closes files until this many connections fit into the process's limit beside the pool. */
  leaveRoomFor(connections: number): void {
    this.#connections = connections;
    while (this.#exceedsSize(this.#open.length)) this.#evictOne();
  }

  #exceedsSize(files: number): boolean {
    return files > (this.#limit ?? MIN_POOL_SIZE) && files > this.#size();
  }

  /** Reading the process's limit can be slow, so this is not called for the few files of a small node. */
  #size(): number {
    if (this.#limit !== undefined) return this.#limit;
    const spare = spareDescriptors(this.files);
    if (!Number.isFinite(spare)) return BASE_POOL_SIZE;
    const share = Math.max(Math.min(spare / 2, BASE_POOL_SIZE), Math.min(spare / 4, MAX_POOL_SIZE));
    return Math.max(Math.floor(Math.min(share, spare - this.#connections)), MIN_POOL_SIZE);
  }

  #evictOne(): void {
    for (;;) {
      if (this.#hand >= this.#open.length) this.#hand = 0;
      const file = this.#open[this.#hand] as PooledFile;
      if (!file.touched) {
        this.release(file);
        return;
      }
      file.touched = false;
      this.#hand++;
    }
  }
}
