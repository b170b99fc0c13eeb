/**
 * Deletes partition directories and obsolete files. A directory is renamed immediately, so that start-up recognizes it
 * as deleted, and its files are removed later, when no reader is using them.
 */
import { dirname, join } from 'node:path';
import type { Logger } from '../../base/logger.ts';
import { randomUuid, type Uuid, uuidToBytes } from '../../base/uuid.ts';
import type { Files, Random } from '../../runtime/runtime.ts';
import { markedPartitionDirectory, partitionDirectory } from '../file-names.ts';
import { topicIdOfDirectory } from '../log/partition-metadata.ts';
import type { LogDirectory } from './log-directory.ts';
import type { LogScheduler } from './log-scheduler.ts';

interface NamedPartition {
  readonly topic: string;
  readonly partition: number;
}

export class LogRemoval {
  readonly #files: Files;
  readonly #random: Random;
  readonly #scheduler: LogScheduler;
  readonly #logger: Logger;
  /** For each log directory, the paths that are due and whether each is a partition directory. The first is being removed. */
  readonly #due = new Map<string, Map<string, boolean>>();

  constructor(options: { readonly files: Files; readonly random: Random }, scheduler: LogScheduler, logger: Logger) {
    this.#files = options.files;
    this.#random = options.random;
    this.#scheduler = scheduler;
    this.#logger = logger;
  }

  /** Returns a unique path in the log directory with a `-delete`, `-stray` or `-future` suffix. */
  markedPath({ path }: LogDirectory, of: NamedPartition, kind: 'delete' | 'stray' | 'future'): string {
    const unique = Buffer.alloc(16);
    uuidToBytes(
      randomUuid((size) => this.#random.bytes(size)),
      unique,
    );
    return join(path, markedPartitionDirectory(of.topic, of.partition, kind, unique.toString('hex')));
  }

  /**
   * A log that could not be opened may belong to a deleted topic and block a new topic with the same name. Renames such
   * a log to stray. Returns false if there is none.
   */
  setAside(directories: readonly LogDirectory[], of: NamedPartition & { readonly topicId: Uuid }): boolean {
    for (const directory of directories) {
      const path = join(directory.path, partitionDirectory(of.topic, of.partition));
      const stored = topicIdOfDirectory(this.#files, path);
      if (stored === null || stored === of.topicId) continue;
      const aside = this.renameToStray(directory, path, of);
      this.#logger.warn(`${path} belongs to a different topic with the same name and is renamed to ${aside}`);
      return true;
    }
    return false;
  }

  /** Renames a partition directory that is not open, and returns its new path. */
  renameToStray(directory: LogDirectory, path: string, of: NamedPartition): string {
    const stray = this.markedPath(directory, of, 'stray');
    this.#files.renameSync(path, stray);
    directory.noteStray(stray, of);
    return stray;
  }

  removeLater(path: string, delayMs: number): void {
    this.#scheduler.after(delayMs, () => this.#enqueue(path, true));
  }

  removeFile(path: string): void {
    this.#enqueue(path, false);
  }

  #enqueue(path: string, isDirectory: boolean): void {
    const logDirectory = dirname(isDirectory ? path : dirname(path));
    const due = this.#due.get(logDirectory) ?? new Map<string, boolean>();
    if (due.has(path)) return;
    this.#due.set(logDirectory, due.set(path, isDirectory));
    if (due.size === 1) void this.#removeDue(due);
  }

  /** Removes one path per disk at a time, because thousands at once would flood the event loop and the thread pool. */
  async #removeDue(due: Map<string, boolean>): Promise<void> {
    for (const [path, isDirectory] of due) {
      if (this.#scheduler.isStopped) return;
      await this.#files.removeTree(path).then(
        () => isDirectory && this.#logger.info(`Deleted log for partition directory ${path}.`),
        (error: unknown) => this.#logger.error(`${path} could not be removed`, error),
      );
      due.delete(path);
    }
  }

  /** Renames the partition directory at `path` immediately, so that its name can be reused, and deletes it later. */
  discard(directory: LogDirectory, path: string, of: NamedPartition): void {
    const deleted = this.markedPath(directory, of, 'delete');
    this.#files.renameSync(path, deleted);
    this.removeLater(deleted, 0);
  }
}
