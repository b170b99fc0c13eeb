/**
 * Measures the `-stray` directories, and deletes those of deleted topics.
 *
 * Invariant: only the id of a deleted topic in a log's `partition.metadata` allows its deletion. Any other stray log may
 * be the last copy of its records.
 */
import { causeText, type Logger } from '../../base/logger.ts';
import type { PureSteps } from '../../base/steps.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { inSlices } from '../../runtime/scheduling/time-slicer.ts';
import { childPath } from '../file-names.ts';
import { GroupCommit } from '../log/group-commit.ts';
import { topicIdOfDirectory } from '../log/partition-metadata.ts';
import type { DeferredLogs } from './deferred-logs.ts';
import type { KeptFutures } from './kept-futures.ts';
import type { LogDirectory, StrayLog } from './log-directory.ts';
import type { LogRemoval } from './log-removal.ts';

/** The logs of any further topics that are deleted before the broker starts stay on the disk as stray. */
export const MAX_DELETED_TOPICS = 100_000;

interface StrayOwner {
  readonly liveDirectories: readonly LogDirectory[];
  readonly keptFutures: KeptFutures;
  readonly deferred: DeferredLogs;
}

type World = Pick<Runtime, 'files' | 'clock' | 'timers'>;

export class StrayLogs {
  readonly #owner: StrayOwner;
  readonly #world: World;
  readonly #removal: LogRemoval;
  readonly #logger: Logger;
  /** The deleted topics that may still have a log here. */
  readonly #deletedTopics = new Set<Uuid>();
  readonly #deletions = new GroupCommit(() => this.#deleteProven());
  readonly #measurements = new GroupCommit(async () => inSlices(this.#world, this.#measureAll(), () => {}));
  #hasStarted = false;

  constructor(owner: StrayOwner, world: World, removal: LogRemoval, logger: Logger) {
    this.#owner = owner;
    this.#world = world;
    this.#removal = removal;
    this.#logger = logger;
  }

  isDeleted(topicId: Uuid): boolean {
    return this.#deletedTopics.has(topicId);
  }

  /** The caller must have replayed the topic's RemoveTopicRecord. */
  onTopicDeleted(topicId: Uuid): void {
    if (this.#deletedTopics.size < MAX_DELETED_TOPICS) this.#deletedTopics.add(topicId);
    if (this.#hasStarted) void this.#deletions.run();
  }

  /** Controllers that were restored from an old copy can bring a deleted topic back. */
  onTopicRestored(topicId: Uuid): void {
    this.#deletedTopics.delete(topicId);
  }

  /** Starts deleting in the background. The metadata must have caught up. */
  start(): void {
    this.#hasStarted = true;
    if (this.#deletedTopics.size > 0) void this.#deletions.run();
  }

  /** Forgets the stray logs that an operator has removed, and measures the new ones. Concurrent calls share one pass. */
  measure(): Promise<void> {
    return this.#measurements.run();
  }

  async #deleteProven(): Promise<void> {
    const topicIds = [...this.#deletedTopics];
    this.#owner.keptFutures.releaseDeleted(this.#deletedTopics);
    for (const directory of this.#owner.liveDirectories) {
      const visit = (stray: StrayLog): Promise<void> | void => {
        if (directory.disk.mayBlock) return directory.disk.whenCallEnds().then(() => visit(stray));
        if (directory.isWritable) this.#deleteIfProven(directory, stray);
      };
      await inSlices(this.#world, directory.strays.values(), visit);
    }
    // A log that is not open yet may belong to an earlier topic with the same name.
    if (this.#owner.deferred.size === 0) for (const topicId of topicIds) this.#deletedTopics.delete(topicId);
  }

  #deleteIfProven(directory: LogDirectory, stray: StrayLog): void {
    try {
      if (stray.topicId === undefined) stray.topicId = topicIdOfDirectory(this.#world.files, stray.path);
      if (stray.topicId === null || !this.isDeleted(stray.topicId)) return;
      this.#removal.discard(directory, stray.path, stray);
      this.#logger.info(`Stray log ${stray.path} belongs to a deleted topic and is scheduled for deletion`);
      directory.strays.delete(stray.path);
    } catch (error) {
      if (isGone(error)) directory.strays.delete(stray.path);
      else this.#logger.warn(`Stray log ${stray.path} is kept: ${causeText(error)}`);
    }
  }

  *#measureAll(): PureSteps<void> {
    for (const { strays, disk } of this.#owner.liveDirectories) {
      for (const stray of strays.values()) {
        if (disk.mayBlock) break;
        try {
          if (this.#world.files.statSync(stray.path) === null) strays.delete(stray.path);
          else stray.sizeBytes ??= yield* this.#sizeOf(stray.path);
        } catch {
          // The log is reported without a size.
        }
        yield;
      }
    }
  }

  *#sizeOf(path: string): PureSteps<number> {
    const { files } = this.#world;
    let sizeBytes = 0;
    for (const name of files.listSync(path)) {
      sizeBytes += files.statSync(childPath(path, name))?.size ?? 0;
      yield;
    }
    return sizeBytes;
  }
}

function isGone(error: unknown): boolean {
  return (error as { code?: string }).code === 'ENOENT';
}
