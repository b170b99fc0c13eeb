/**
 * The logs that start-up has found but not opened. A log keeps its files and checkpoint entries until it is needed. If
 * it was closed cleanly, it can stay closed through the next shutdown.
 */
import type { Uuid } from '../../base/uuid.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { inSlices } from '../../runtime/scheduling/time-slicer.ts';
import { partitionDirectory } from '../file-names.ts';
import type { FoundLog, LogDirectory } from './log-directory.ts';

/** Opens the log, records why it is unusable, or defers it again for lack of descriptors. `topicId` is null if the partition's topic id is unknown. */
type OpenDeferred = (directory: LogDirectory, found: FoundLog, topicId: Uuid | null) => void;

export class DeferredLogs {
  readonly #directories: readonly LogDirectory[];
  readonly #open: OpenDeferred;

  constructor(directories: readonly LogDirectory[], open: OpenDeferred) {
    this.#directories = directories;
    this.#open = open;
  }

  get size(): number {
    let size = 0;
    for (const { deferred } of this.#directories) size += deferred.size;
    return size;
  }

  has(topic: string, partition: number): boolean {
    if (this.size === 0) return false;
    const name = partitionDirectory(topic, partition);
    return this.#directories.some(({ deferred }) => deferred.has(name));
  }

  /** Logs may be opened during the iteration. A log that is deferred again is not visited twice. */
  *all(): Generator<FoundLog> {
    for (const { deferred } of this.#directories) {
      for (const found of [...deferred.values()]) if (deferred.has(found.name)) yield found;
    }
  }

  /** Opens the logs that were not closed cleanly, because a clean shutdown marker would vouch for them. */
  recoverAll(runtime: Pick<Runtime, 'clock' | 'timers'>): Promise<void> | undefined {
    return inSlices(runtime, this.all(), ({ name, needsRecovery }) => (needsRecovery ? this.open(name) : undefined));
  }

  /** Opens the log with this name, if it is deferred. */
  open(name: string, topicId: Uuid | null = null): void {
    for (const directory of this.#directories) {
      const found = directory.deferred.get(name);
      if (found === undefined) continue;
      directory.deferred.delete(name);
      this.#open(directory, found, topicId);
    }
  }
}
