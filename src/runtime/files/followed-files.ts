/**
 * Read access to files that other programs write, rename and compress. Unlike `Files`, it reports a file's identity,
 * and changes to a directory. Methods throw Node's system errors.
 */
import fs from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { zlibModule } from '../modules/builtin-modules.ts';

export type Compression = 'gzip' | 'zstd';

export interface FollowedStat {
  /** In decimal, as a signed 64-bit number, which is how Java reports it. */
  readonly inode: string;
  /** The creation time, or 0 if it is not known. */
  readonly birthMs: number;
  readonly size: number;
  readonly modifiedMs: number;
  /** The time of the last change to the content or the permissions. */
  readonly changedMs: number;
}

export interface FollowedFile {
  stat(): FollowedStat;
  /** Fills `target`, and returns the number of bytes read, which is smaller only at the end of the file. */
  read(target: Uint8Array, position: number): number;
  /** Yields the decompressed content from its start. Throws if the file is incomplete or corrupt. */
  decompress(compression: Compression): AsyncIterableIterator<Buffer>;
  close(): void;
}

export interface FollowedFiles {
  /** Follows symbolic links. Returns undefined if the path is missing or is not a regular file. */
  stat(path: string): FollowedStat | undefined;
  /** Returns the path without symbolic links. Neither the path nor the target of a link has to exist. */
  realPath(path: string): string;
  /** Returns the names in a directory, or undefined if there is no such directory. */
  list(directory: string): string[] | undefined;
  /** Returns the names of the subdirectories, without symbolic links. */
  subdirectories(directory: string): string[];
  open(path: string): FollowedFile;
  /** Reports the names of changed entries, as far as the file system can. The returned function ends the reports. */
  watch(directory: string, changed: (name: string) => void): () => void;
}

const CHUNK_BYTES = 128 * 1024;
/** As many links as Linux follows in one path. */
const MAX_LINKS = 40;

/** The devices that record creation times. For the others, Node reports the change time in its place. */
const devicesWithBirthTime = new Set<number>();

function learnBirthTime(stat: fs.Stats): void {
  if (stat.birthtimeMs !== stat.ctimeMs) devicesWithBirthTime.add(stat.dev);
}

function toStat(stat: fs.Stats, exact: () => fs.BigIntStats): FollowedStat {
  learnBirthTime(stat);
  return {
    inode: String(Number.isSafeInteger(stat.ino) ? stat.ino : BigInt.asIntN(64, exact().ino)),
    birthMs: devicesWithBirthTime.has(stat.dev) ? stat.birthtimeMs : 0,
    size: stat.size,
    modifiedMs: stat.mtimeMs,
    changedMs: stat.ctimeMs,
  };
}

function unlessMissing<T>(call: () => T): T | undefined {
  try {
    return call();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR' || code === 'ELOOP') return undefined;
    throw error;
  }
}

function realPath(path: string, budget = { links: MAX_LINKS }): string {
  if (dirname(path) === path) return path;
  const real = join(realPath(dirname(path), budget), basename(path));
  // The text of a link such as /proc/PID/root is a path in another mount namespace.
  if (real.startsWith('/proc/') || budget.links === 0) return real;
  if (!unlessMissing(() => fs.lstatSync(real, { throwIfNoEntry: false }))?.isSymbolicLink()) return real;
  const target = unlessMissing(() => fs.readlinkSync(real));
  budget.links--;
  return target === undefined ? real : realPath(resolve(dirname(real), target), budget);
}

class NodeFollowedFile implements FollowedFile {
  #fd: number;

  constructor(path: string) {
    // Without O_NONBLOCK, a file that has just been replaced by a named pipe would block the process.
    this.#fd = fs.openSync(path, fs.constants.O_RDONLY | (fs.constants.O_NONBLOCK ?? 0));
  }

  stat(): FollowedStat {
    return toStat(fs.fstatSync(this.#fd), () => fs.fstatSync(this.#fd, { bigint: true }));
  }

  read(target: Uint8Array, position: number): number {
    let done = 0;
    for (let count = 1; count > 0 && done < target.length; done += count) {
      count = fs.readSync(this.#fd, target, done, target.length - done, position + done);
    }
    return done;
  }

  async *decompress(compression: Compression): AsyncIterableIterator<Buffer> {
    const { Readable } = process.getBuiltinModule('node:stream');
    const { createGunzip, createZstdDecompress } = zlibModule();
    const options = { chunkSize: CHUNK_BYTES };
    const output = compression === 'gzip' ? createGunzip(options) : createZstdDecompress(options);
    const input = Readable.from(this.#chunks(), { objectMode: false });
    input.on('error', (error) => output.destroy(error));
    try {
      yield* input.pipe(output);
    } finally {
      input.destroy();
    }
  }

  *#chunks(): Generator<Buffer> {
    for (let position = 0; this.#fd >= 0; position += CHUNK_BYTES) {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
      const count = this.read(chunk, position);
      if (count > 0) yield chunk.subarray(0, count);
      if (count < CHUNK_BYTES) return;
    }
  }

  close(): void {
    if (this.#fd >= 0) fs.closeSync(this.#fd);
    this.#fd = -1;
  }
}

export const nodeFollowedFiles: FollowedFiles = {
  stat: (path) =>
    unlessMissing(() => {
      const stat = fs.statSync(path, { throwIfNoEntry: false });
      return stat?.isFile() ? toStat(stat, () => fs.statSync(path, { bigint: true })) : undefined;
    }),
  realPath: (path) => realPath(path),
  list: (directory) =>
    unlessMissing(() => {
      learnBirthTime(fs.statSync(directory));
      return fs.readdirSync(directory);
    }),
  subdirectories: (directory) =>
    (unlessMissing(() => fs.readdirSync(directory, { withFileTypes: true })) ?? [])
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => name),
  open: (path) => new NodeFollowedFile(path),
  watch(directory, changed) {
    try {
      const watcher = fs.watch(directory, { persistent: false }, (_, name) => name !== null && changed(name));
      watcher.on('error', () => watcher.close());
      return () => watcher.close();
    } catch {
      // The system's limit on watches may be reached. Callers also poll.
      return () => undefined;
    }
  },
};
