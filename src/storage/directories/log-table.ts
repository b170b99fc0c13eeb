/**
 * Records which log is each partition's current one, and which partitions have no usable log. A log leaves the table
 * when it is deleted, found to be stray, or lost with its directory.
 */
import { basename } from 'node:path';
import type { Logger } from '../../base/logger.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { UnifiedLog } from '../log/unified-log.ts';
import type { LogDirectory } from './log-directory.ts';
import type { LogRemoval } from './log-removal.ts';

interface LogTableOptions {
  readonly directories: readonly LogDirectory[];
  readonly removal: LogRemoval;
  readonly logger: Logger;
  /** Called when a log's directory has been renamed, so that the checkpoints must no longer list it. */
  readonly onRemoved: () => void;
  readonly failDirectory: (path: string, message: string, cause: unknown) => void;
}

export class LogTable {
  /**
   * Partitions whose directory is offline or whose log could not be opened, with the reason and the topic id if it is
   * known.
   */
  readonly unusable = new Map<string, { readonly reason: string; readonly topicId: Uuid | null }>();
  readonly #logs = new Map<string, UnifiedLog>();
  /**
   * Logs that have the same name as a log of a different topic. Only the metadata can tell which of the two is stray.
   */
  readonly #duplicates: UnifiedLog[] = [];
  readonly #options: LogTableOptions;

  constructor(options: LogTableOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#logs.size;
  }

  logs(): IterableIterator<UnifiedLog> {
    return this.#logs.values();
  }

  get(name: string): UnifiedLog | undefined {
    return this.#logs.get(name);
  }

  isCurrent(log: UnifiedLog): boolean {
    return this.#logs.get(log.name) === log;
  }

  /** Makes the log its partition's current log. */
  put(log: UnifiedLog): void {
    this.#logs.set(log.name, log);
    this.unusable.delete(log.name);
  }

  /** Like `put`, for a log that its directory does not list yet. */
  add(directory: LogDirectory, log: UnifiedLog): void {
    this.put(log);
    directory.logs.add(log);
  }

  addDuplicate(log: UnifiedLog): void {
    this.#duplicates.push(log);
  }

  markOffline(log: UnifiedLog, reason: string): void {
    if (!this.isCurrent(log)) return;
    this.#logs.delete(log.name);
    this.unusable.set(log.name, { reason, topicId: log.topicId });
  }

  deleteLog(log: UnifiedLog): void {
    const path = this.#moveOut(log, 'delete');
    if (path === null) return;
    this.#options.logger.info(`Log for partition ${log.name} is renamed to ${path} and is scheduled for deletion`);
    this.#options.removal.removeLater(path, log.config.fileDeleteDelayMs);
  }

  /** Renames a log that the cluster does not know, and keeps it so that an operator can inspect it. */
  renameToStray(log: UnifiedLog): void {
    const path = this.#moveOut(log, 'stray');
    if (path !== null) this.#options.logger.warn(`Log for partition ${log.name} is stray and is renamed to ${path}`);
  }

  renameStrays(isAssigned: (log: UnifiedLog) => boolean): number {
    const all = [...this.#logs.values(), ...this.#duplicates.splice(0)];
    const strays = all.filter((log) => !isAssigned(log));
    for (const log of strays) {
      this.#logs.set(log.name, log);
      this.renameToStray(log);
    }
    for (const log of all) if (isAssigned(log) && log.health.failure === null) this.#logs.set(log.name, log);
    return strays.length;
  }

  /**
   * Renames a live log's directory with a `-delete` or `-stray` suffix and forgets the log. Returns null if the rename
   * fails.
   */
  #moveOut(log: UnifiedLog, kind: 'delete' | 'stray'): string | null {
    const directory = this.#options.directories.find((d) => d.logs.has(log));
    if (directory === undefined || !this.isCurrent(log)) return null;
    const path = this.#options.removal.markedPath(directory, log, kind);
    this.#logs.delete(log.name);
    directory.logs.delete(log);
    try {
      log.abandon();
      log.rename(path);
      this.#options.onRemoved();
      return path;
    } catch (error) {
      const text = `Error while renaming dir for ${basename(log.path)} in log dir ${directory.path}`;
      this.#options.failDirectory(directory.path, text, error);
      return null;
    }
  }
}
