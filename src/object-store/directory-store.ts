/**
 * An object store in a directory, with the paths of Aiven's FileSystemStorage: the root followed by the key. An object is
 * written under a temporary name, synced and renamed, so it is visible completely or not at all.
 */

import { dirname, join, resolve } from 'node:path';
import { asError } from '../base/as-error.ts';
import { randomHex } from '../base/random-hex.ts';
import type { FileHandle, Files, OpenMode, PooledFileCalls, Runtime } from '../runtime/runtime.ts';
import { type ObjectSource, type ObjectStore, ObjectStoreError, type StoredObject } from './object-store.ts';
import { asSource, checkedKey, closedError, endsEarlyError, tooLargeError } from './store-calls.ts';
import type { DirectoryLocation } from './store-location.ts';

const COPY_BYTES = 1024 * 1024;
/** Bounds the data that one sync has to write, so that a healthy disk always meets the timeout. */
const SYNC_BYTES = 64 * COPY_BYTES;
const TIMEOUT_MS = 30_000;
const CREATE_ATTEMPTS = 10;
const SURROGATE = /[\ud800-\udfff]/;
const UPLOAD_SUFFIX = /\.[0-9a-f]{16}\.kts-upload$/;
const NEEDS_OPERATOR: readonly unknown[] = ['EACCES', 'EPERM', 'EROFS', 'ENOTDIR', 'EISDIR', 'ENAMETOOLONG'];

const codeOf = (error: unknown) => (error as { code?: string } | null)?.code;
const isAbsent = (error: unknown) => codeOf(error) === 'ENOENT' || codeOf(error) === 'ENOTDIR';

export class DirectoryStore implements ObjectStore {
  readonly location: string;
  readonly #root: string;
  readonly #prefix: string;
  readonly #runtime: Runtime;
  readonly #calls: PooledFileCalls;
  readonly #removeDisk: (() => void) | undefined;
  readonly #inFlight = new Set<(error: Error) => void>();
  #isClosed = false;

  constructor({ path, prefix }: DirectoryLocation, runtime: Runtime) {
    this.#root = resolve(path);
    this.#prefix = prefix.replace(/\/+/g, '/');
    this.location = join(this.#root, prefix);
    this.#runtime = runtime;
    this.#calls = runtime.files.pooledCalls?.() ?? synchronousCalls(runtime.files);
    // A mount that hangs must not take the threads that the log directories need.
    this.#removeDisk = runtime.files.addDisk?.(this.#root);
  }

  /** Creates only the root's last component, because a missing parent suggests a disk that is not mounted. */
  async prepare(): Promise<void> {
    try {
      if ((await this.#stat(this.#root)) !== null || (await this.#stat(dirname(this.#root))) === null) return;
      await this.#makeDirectory(this.#root);
      await this.#syncDirectory(dirname(this.#root));
    } catch (error) {
      throw await this.#failure('create', this.#root, error);
    }
  }

  async put(key: string, content: ObjectSource | Uint8Array): Promise<void> {
    const path = this.#pathOf(key);
    const source = asSource(content);
    const temporary = `${path}.${randomHex(this.#runtime.random, 8)}.kts-upload`;
    let isSourceError = false;
    try {
      const file = await this.#create(temporary);
      try {
        const buffer = Buffer.allocUnsafeSlow(Math.min(source.size, COPY_BYTES));
        for (let position = 0; position < source.size; position += COPY_BYTES) {
          const chunk = buffer.subarray(0, source.size - position);
          isSourceError = true;
          await source.read(chunk, position);
          isSourceError = false;
          if (position > 0 && position % SYNC_BYTES === 0) await this.#bounded(() => file.sync());
          await this.#bounded(() => file.write(chunk, 0, chunk.length, position));
        }
        await this.#bounded(() => file.sync());
      } finally {
        file.close();
      }
      await this.#bounded(() => this.#calls.rename(temporary, path));
      // Another upload may have created a folder without having synced it yet.
      for (const folder of [...this.#foldersOf(path), this.#root]) await this.#syncDirectory(folder);
    } catch (error) {
      if (!(error instanceof ObjectStoreError) || isSourceError) await this.#unlink(temporary).catch(() => {});
      throw isSourceError ? error : await this.#failure('write', path, error);
    }
  }

  async read(key: string, target: Uint8Array, position: number): Promise<void> {
    // This call has no timeout, because the thread could still write to `target` after the caller has reused it.
    const size = await this.#withFile(key, (file) => file.read(target, 0, target.length, position));
    if (size < target.length) throw endsEarlyError(this.#pathOf(key), position + target.length);
  }

  get(key: string, maxBytes: number): Promise<Buffer> {
    return this.#withFile(key, async (file) => {
      const size = await this.#bounded(() => file.size());
      if (size > maxBytes) throw tooLargeError(file.path, maxBytes);
      const content = Buffer.allocUnsafeSlow(size);
      if ((await this.#bounded(() => file.read(content, 0, size, 0))) < size) throw endsEarlyError(file.path, size);
      return content;
    });
  }

  async sizeOf(key: string): Promise<number> {
    const path = this.#pathOf(key);
    const found = await this.#stat(path).catch(async (error) => {
      throw await this.#failure('read', path, error);
    });
    if (found === null || found.isDirectory) throw await this.#missing(path);
    return found.size;
  }

  async *list(prefix: string, startAfter?: string): AsyncIterable<StoredObject> {
    for await (const object of this.#filesWith(prefix, startAfter)) if (!UPLOAD_SUFFIX.test(object.key)) yield object;
  }

  async remove(key: string): Promise<void> {
    const path = this.#pathOf(key);
    try {
      await this.#unlink(path);
    } catch (error) {
      throw await this.#failure('remove', path, error);
    }
  }

  async abortUploads(prefix: string): Promise<void> {
    for await (const { key } of this.#filesWith(prefix)) {
      if (UPLOAD_SUFFIX.test(key) && key.replace(UPLOAD_SUFFIX, '').startsWith(prefix)) await this.remove(key);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#removeDisk?.();
    for (const reject of this.#inFlight) reject(closedError(this.location));
  }

  #pathOf(key: string): string {
    return join(this.#root, checkedKey(this.#prefix + key, this.location));
  }

  /** Returns the folders between a path and the root, innermost first. */
  #foldersOf(path: string): string[] {
    const folders: string[] = [];
    for (let at = dirname(path); at.length > this.#root.length; at = dirname(at)) folders.push(at);
    return folders;
  }

  /** A removal may delete an empty folder at any time until the file exists. */
  async #create(path: string): Promise<FileHandle> {
    for (let attempt = 1; ; attempt++) {
      try {
        if (attempt > 1) {
          await this.#checkRoot();
          for (const folder of this.#foldersOf(path).reverse()) await this.#makeDirectory(folder);
        }
        return await this.#open(path, 'new');
      } catch (error) {
        if (codeOf(error) !== 'ENOENT' || attempt === CREATE_ATTEMPTS) throw error;
      }
    }
  }

  async #makeDirectory(path: string): Promise<void> {
    await this.#bounded(() => this.#calls.makeDirectory(path)).catch((error) => {
      if (codeOf(error) !== 'EEXIST') throw error;
    });
  }

  async #syncDirectory(path: string): Promise<void> {
    const directory = await this.#open(path, 'r');
    await this.#bounded(() => directory.sync()).finally(() => directory.close());
  }

  /** Removes a file and the folders that become empty. The removal is durable, because callers record it. */
  async #unlink(path: string): Promise<void> {
    await this.#bounded(() => this.#calls.unlink(path)).catch(async (error) => {
      if (isAbsent(error)) await this.#checkRoot();
      else if (!(await this.#stat(path))?.isDirectory) throw error;
    });
    for (const folder of [...this.#foldersOf(path), this.#root]) {
      try {
        if (folder !== this.#root && (await this.#removeIfEmpty(folder))) continue;
        return await this.#syncDirectory(folder);
      } catch (error) {
        if (!isAbsent(error)) throw error;
      }
    }
  }

  #removeIfEmpty(folder: string): Promise<boolean> {
    const attempt = () => this.#calls.removeDirectory(folder).then(() => true, isAbsent);
    return this.#bounded(attempt);
  }

  async #withFile<T>(key: string, use: (file: FileHandle) => Promise<T>): Promise<T> {
    const path = this.#pathOf(key);
    try {
      const file = await this.#open(path, 'r');
      const result = await use(file).finally(() => file.close());
      if (this.#isClosed) throw closedError(this.location);
      return result;
    } catch (error) {
      const isMissing = isAbsent(error) || codeOf(error) === 'EISDIR';
      throw await (isMissing ? this.#missing(path) : this.#failure('read', path, error));
    }
  }

  async *#filesWith(prefix: string, startAfter = ''): AsyncIterable<StoredObject> {
    const start = this.#prefix + prefix;
    checkedKey(`${start}x`, this.location);
    try {
      yield* this.#walk(start.slice(0, start.lastIndexOf('/') + 1), start, this.#prefix + startAfter);
    } catch (error) {
      throw await this.#failure('list', join(this.#root, start), error);
    }
  }

  /** `folder` is empty or ends with a slash. It, `start` and `after` are relative to the root. */
  async *#walk(folder: string, start: string, after: string): AsyncIterable<StoredObject> {
    const names = await this.#bounded(() => this.#calls.list(join(this.#root, folder))).catch(async (error) => {
      if (!isAbsent(error)) throw error;
      await this.#checkRoot();
      return [];
    });
    const isWanted = (path: string): boolean =>
      path.startsWith(start) && (after.startsWith(path) || byUtf8(path, after) > 0);
    const sorted = names.filter((name) => isWanted(folder + name)).sort(byUtf8);
    // A folder's keys continue with a slash, so it comes after siblings such as `NAME.log`.
    const folders: string[] = [];
    for (const name of [...sorted, null]) {
      while (folders.length > 0 && (name === null || byUtf8(folders.at(-1) as string, name) < 0)) {
        yield* this.#walk(folder + folders.pop(), start, after);
      }
      // Files are inspected only on demand, because a caller may need just the first of very many.
      const found = name === null ? null : await this.#stat(join(this.#root, folder + name));
      if (found?.isDirectory) folders.push(`${name}/`);
      else if (found !== null) yield { key: (folder + name).slice(this.#prefix.length), size: found.size };
    }
  }

  #stat(path: string): ReturnType<PooledFileCalls['stat']> {
    return this.#bounded(() => this.#calls.stat(path));
  }

  #open(path: string, mode: OpenMode): Promise<FileHandle> {
    return this.#bounded(
      () => this.#calls.open(path, mode),
      (file) => file.close(),
    );
  }

  /** Stops waiting for a call at the timeout or when the store closes. `discard` receives a result that comes later. */
  #bounded<T>(call: () => Promise<T>, discard?: (late: T) => void): Promise<T> {
    if (this.#isClosed) return Promise.reject(closedError(this.location));
    return new Promise((succeed, reject) => {
      const result = call();
      const end = (): boolean => {
        timer.cancel();
        return this.#inFlight.delete(fail);
      };
      const fail = (error: Error): void => void (end() && reject(error));
      const timer = this.#runtime.timers.after(TIMEOUT_MS, () => {
        const message = `${this.#root} did not respond within ${TIMEOUT_MS / 1000} s; check its disk or mount`;
        fail(new ObjectStoreError('unavailable', message));
      });
      this.#inFlight.add(fail);
      result.then((value) => (end() ? succeed(value) : discard?.(value))).catch(fail);
    });
  }

  /** A disk that is not mounted must not look like an empty store. */
  async #checkRoot(): Promise<void> {
    const found = await this.#stat(this.#root);
    if (found?.isDirectory) return;
    const parent = dirname(this.#root);
    if (found === null && (await this.#stat(parent)) === null) {
      const message = `the store's directory ${this.#root} does not exist, nor does its parent ${parent}; mount its disk or create the parent`;
      throw new ObjectStoreError('rejected', message);
    }
    const problem = found === null ? 'does not exist; mount its disk or create it' : 'is not a directory';
    throw new ObjectStoreError('rejected', `the store's directory ${this.#root} ${problem}`);
  }

  #missing(path: string): Promise<ObjectStoreError> {
    return this.#checkRoot().then(
      () => new ObjectStoreError('missing', `${path} does not exist`),
      (error) => this.#failure('read', path, error),
    );
  }

  async #failure(action: string, path: string, error: unknown): Promise<ObjectStoreError> {
    if (error instanceof ObjectStoreError) return error;
    const rootError = isAbsent(error) && (await this.#checkRoot().catch((cause: unknown) => cause));
    if (rootError instanceof ObjectStoreError) return rootError;
    const code = codeOf(error);
    const reason = asError(error).message.replace(/, \w+ '.*/s, '');
    const hint = code === 'EACCES' || code === 'EPERM' ? `; give this user read and write access to ${this.#root}` : '';
    const failure = NEEDS_OPERATOR.includes(code) ? 'rejected' : 'unavailable';
    return new ObjectStoreError(failure, `cannot ${action} ${path}: ${reason}${hint}`, { cause: error });
  }
}

/** S3 orders keys by their UTF-8 bytes, which differs from the order of strings only if there are surrogates. */
function byUtf8(a: string, b: string): number {
  if (SURROGATE.test(a) || SURROGATE.test(b)) return Buffer.from(a).compare(Buffer.from(b));
  return a < b ? -1 : Number(a > b);
}

/** Empty folders stay, because `Files` can remove only a whole tree, to which another process may just have added. */
function synchronousCalls(files: Files): PooledFileCalls {
  return {
    open: async (path, mode) => files.openSync(path, mode),
    stat: async (path) => files.statSync(path),
    list: async (directory) => files.listSync(directory),
    rename: async (from, to) => files.renameSync(from, to),
    unlink: async (path) => files.removeSync(path),
    makeDirectory: async (path) => files.makeDirectorySync(path),
    removeDirectory: () => Promise.reject(new Error('not supported')),
  };
}
