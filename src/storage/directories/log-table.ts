/**
 * Records which log is each partition's current one, and which partitions have no usable log. A log leaves the table
 * when it is deleted, found to be stray, or lost with its directory.
 */
import { basename, join } from 'node:path';
import { KtsError } from '../../base/kts-error.ts';
import type { Logger } from '../../base/logger.ts';
import { MIGRATING_DIR, UNASSIGNED_DIR, type Uuid } from '../../base/uuid.ts';
import type { UnifiedLog } from '../log/unified-log.ts';
import type { LogDirectory } from './log-directory.ts';
import type { LogRemoval } from './log-removal.ts';

/** Returns the directory id that the metadata has for the log's replica, or null if this node has no such replica. */
export type AssignedDirectory = (log: UnifiedLog) => Uuid | null;

interface LogTableOptions {
  readonly directories: readonly LogDirectory[];
  readonly removal: LogRemoval;
  readonly logger: Logger;
  /** Whether the metadata proves that the topic was deleted. */
  readonly isDeleted: (topicId: Uuid) => boolean;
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
  /** Logs that have the same name as one in another directory. Only the metadata can tell which of them is stray. */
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

  /** Returns the current log with this name, and its duplicates. */
  copiesOf(name: string): UnifiedLog[] {
    return [this.#logs.get(name) ?? [], this.#duplicates.filter((log) => log.name === name)].flat();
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

  /** Renames a log that the cluster does not know, and keeps it for an operator, unless its topic was deleted. */
  renameToStray(log: UnifiedLog): void {
    if (this.#options.isDeleted(log.topicId)) {
      this.deleteLog(log);
      return;
    }
    const path = this.#moveOut(log, 'stray');
    if (path !== null) this.#options.logger.warn(`Log for partition ${log.name} is stray and is renamed to ${path}`);
  }

  renameStrays(assignedDirectory: AssignedDirectory): number {
    const all = [...this.#logs.values(), ...this.#duplicates];
    const assigned = all.filter((log) => assignedDirectory(log) !== null);
    const copies = this.#duplicates.length === 0 ? null : Map.groupBy(assigned, ({ name }) => name);
    const kept = new Set(copies?.values().map((logs) => chooseCopy(logs, assignedDirectory)) ?? assigned);
    for (const log of kept) this.#checkNoBrokenCopy(log, assignedDirectory(log));
    const strays = all.filter((log) => !kept.has(log));
    this.#duplicates.length = 0;
    for (const log of strays) {
      this.#logs.set(log.name, log);
      this.renameToStray(log);
    }
    for (const log of kept) if (log.health.failure === null) this.#logs.set(log.name, log);
    return strays.filter(({ topicId }) => !this.#options.isDeleted(topicId)).length;
  }

  /** The log may be an old copy, which must not be served in place of the assigned one. */
  #checkNoBrokenCopy(log: UnifiedLog, assigned: Uuid | null): void {
    const broken = this.#options.directories.find(({ unopened }) => unopened.has(log.name));
    if (broken !== undefined && (broken.id === assigned || log.directoryId !== assigned))
      throw duplicateError(log, join(broken.path, log.name));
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
    directory.noteRemoval(log);
    try {
      log.abandon();
      log.rename(path);
      if (kind === 'stray') directory.noteStray(path, log);
      this.#options.onRemoved();
      return path;
    } catch (error) {
      const text = `Error while renaming dir for ${basename(log.path)} in log dir ${directory.path}`;
      this.#options.failDirectory(directory.path, text, error);
      return null;
    }
  }
}

/**
 * A replica has two logs if a power failure has undone a part of a move, or if it was assigned again while its disk was
 * offline. The metadata names neither if the replica has been reported as lost since. If it has never named a directory,
 * the second log has another origin, such as a manual copy.
 */
function chooseCopy(logs: readonly UnifiedLog[], assignedDirectory: AssignedDirectory): UnifiedLog {
  const [first, second] = logs as [UnifiedLog, ...UnifiedLog[]];
  if (second === undefined) return first;
  const assigned = assignedDirectory(first);
  if (assigned === UNASSIGNED_DIR || assigned === MIGRATING_DIR) throw duplicateError(first, second.path);
  const named = logs.find(({ directoryId }) => directoryId === assigned);
  return named ?? logs.reduce((best, log) => (isAhead(log, best) ? log : best));
}

/** Compares two logs of one replica by their last leader epochs, then by their ends, and then by their starts. */
export function isAhead(log: UnifiedLog, other: UnifiedLog): boolean {
  const lastEpochOf = ({ leaderEpochCache, logEndOffset }: UnifiedLog) => leaderEpochCache.epochFor(logEndOffset - 1);
  const hasRecords = [log, other].every(({ logStartOffset, logEndOffset }) => logStartOffset < logEndOffset);
  const epochs = hasRecords ? lastEpochOf(log) - lastEpochOf(other) : 0;
  return (epochs || log.logEndOffset - other.logEndOffset || log.logStartOffset - other.logStartOffset) > 0;
}

function duplicateError({ name, path }: UnifiedLog, otherPath: string): KtsError {
  return new KtsError(
    `Duplicate log directories for ${name} are found in both ${path} and ${otherPath}. It is likely because log directory failure happened while broker was replacing current replica with future replica. Recover broker from this failure by manually deleting one of the two directories for this partition. It is recommended to delete the partition in the log directory that is known to have failed recently.`,
  );
}
