/**
 * Bounds the number of open files. Thousands of partitions have tens of thousands of files, so a PooledFile opens on
 * first use and is closed again if the pool is full and the file has not been used recently (the clock algorithm, in
 * which a use only sets a flag).
 *
 * Callers must use a handle immediately and never retain it. Only a running thread pool operation outlives the call,
 * and FileHandle.close waits for that.
 */
import type { FileHandle, Files, OpenMode } from '../runtime/runtime.ts';

const MIN_POOL_SIZE = 16;
export const MAX_POOL_SIZE = 2000;
/** Descriptors that Node itself, the listeners, the locks and the metadata log need. */
const RESERVED_DESCRIPTORS = 64;
/** One flush for each thread of Node's default thread pool. */
const MIN_CONCURRENT_FLUSHES = 4;
const POOLED_FILES_PER_FLUSH = 8;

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
  #limit: number | undefined;
  readonly #open: PooledFile[] = [];
  /** The new paths of the files that a thread is renaming. Such a file may be found under either name. */
  readonly renaming = new Map<PooledFile, string>();
  #hand = 0;
  #runningFlushes = 0;
  readonly #queuedFlushes: (() => void)[] = [];

  /** Without a `limit`, the pool takes half of the process's spare descriptors and leaves the rest for connections. */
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
    while (this.#open.length >= (this.#limit ?? MIN_POOL_SIZE) && this.#open.length >= this.#size()) this.#evictOne();
    let handle: FileHandle;
    try {
      handle = this.#openFile(file);
    } catch (error) {
      if (!isTooManyFiles(error) || this.#open.length === 0) throw error;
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
  async runFlush(flush: () => Promise<void>): Promise<void> {
    const running = this.#runningFlushes;
    if (running < MIN_CONCURRENT_FLUSHES || running < this.#size() / POOLED_FILES_PER_FLUSH) this.#runningFlushes++;
    else await new Promise<void>((start) => this.#queuedFlushes.push(start));
    try {
      await flush();
    } finally {
      const next = this.#queuedFlushes.shift();
      if (next === undefined) this.#runningFlushes--;
      else next();
    }
  }

  /** Computed on first use, because reading the process's limit can be slow and a small node never needs it. */
  #size(): number {
    if (this.#limit === undefined) {
      const spare = (this.files.openFileLimit?.() ?? Number.POSITIVE_INFINITY) - RESERVED_DESCRIPTORS;
      this.#limit = Math.min(Math.max(Math.floor(spare / 2), MIN_POOL_SIZE), MAX_POOL_SIZE);
    }
    return this.#limit;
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

function isTooManyFiles(error: unknown): boolean {
  const code = (error as { code?: string }).code;
  return code === 'EMFILE' || code === 'ENFILE';
}
