/**
 * The future logs whose current log is offline. Such a copy may lack records, so it is not served, but it may be all that
 * is left of the replica. It keeps its checkpoint entries, and a later start decides what becomes of it.
 */
import type { Logger } from '../../base/logger.ts';
import { UNASSIGNED_DIR, type Uuid } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { partitionDirectory } from '../file-names.ts';
import type { CurrentLogs } from './future-logs.ts';
import type { KeptFuture, LogDirectory } from './log-directory.ts';
import type { LogRemoval } from './log-removal.ts';

interface Replica {
  readonly topic: string;
  readonly partition: number;
}

export class KeptFutures {
  readonly #owner: CurrentLogs;
  readonly #removal: LogRemoval;
  readonly #logger: Logger;

  constructor(owner: CurrentLogs, removal: LogRemoval, logger: Logger) {
    this.#owner = owner;
    this.#removal = removal;
    this.#logger = logger;
  }

  /**
   * Throws if a copy of the requested replica is kept. The metadata may already name the copy's directory, where an empty
   * log would be created otherwise. A replica without a directory has been assigned again, and starts empty.
   */
  check(request: Replica & { readonly topicId: Uuid; readonly directoryId?: Uuid }): void {
    const kept = this.#copiesOf(request).find(([, { topicId }]) => topicId === request.topicId)?.[1];
    if (kept === undefined || request.directoryId === UNASSIGNED_DIR) {
      this.release(request);
      return;
    }
    throw new KafkaError(
      ErrorCode.KAFKA_STORAGE_ERROR,
      `The log for partition ${kept.name} is offline: its move was interrupted, and the copy in ${kept.path} may lack records. Repair or remove the failed log or directory, and restart the broker`,
    );
  }

  /** Renames the copies of a replica that this broker no longer has to `-stray`. */
  release(replica: Replica): void {
    for (const [directory, kept] of this.#copiesOf(replica)) this.#renameToStray(directory, kept);
  }

  /** Renames the copies of deleted topics to `-stray`, so that StrayLogs deletes them. */
  releaseDeleted(topicIds: ReadonlySet<Uuid>): void {
    for (const directory of this.#owner.directories) {
      for (const kept of directory.keptFutures.values())
        if (directory.isWritable && topicIds.has(kept.topicId)) this.#renameToStray(directory, kept);
    }
  }

  #renameToStray(directory: LogDirectory, kept: KeptFuture): void {
    directory.keptFutures.delete(kept.name);
    directory.noteRemoval(kept);
    try {
      const path = this.#removal.renameToStray(directory, kept.path, kept);
      this.#logger.warn(`${kept.path} is no longer needed by this broker and is renamed to ${path}`);
      void this.#owner.tasks.rewriteCheckpoints();
    } catch (error) {
      this.#owner.failDirectory(directory.path, `Error while renaming ${kept.path}`, error);
    }
  }

  #copiesOf({ topic, partition }: Replica): (readonly [LogDirectory, KeptFuture])[] {
    return this.#owner.directories.flatMap((directory) => {
      if (directory.keptFutures.size === 0 || directory.offline) return [];
      const kept = directory.keptFutures.get(partitionDirectory(topic, partition));
      return kept === undefined ? [] : [[directory, kept] as const];
    });
  }
}
