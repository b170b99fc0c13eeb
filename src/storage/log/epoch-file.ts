/**
 * A log's `leader-epoch-checkpoint` file. It is written in the thread pool when the epochs change, by one writer at a
 * time.
 */
import { join } from 'node:path';
import type { Files } from '../../runtime/runtime.ts';
import { encodeEpochCheckpoint } from '../directories/checkpoint-file.ts';
import { LEADER_EPOCH_CHECKPOINT } from '../file-names.ts';
import { GroupCommit } from './group-commit.ts';
import type { LeaderEpochCache } from './leader-epoch-cache.ts';

export class EpochFile {
  readonly #files: Files;
  readonly #epochs: LeaderEpochCache;
  /** Returns null once the log is deleted or closed. */
  readonly #directory: () => string | null;
  // Concurrent writers would share the temporary file.
  readonly #writes = new GroupCommit(() => this.#writeNow());

  constructor(files: Files, epochs: LeaderEpochCache, directory: () => string | null) {
    this.#files = files;
    this.#epochs = epochs;
    this.#directory = directory;
  }

  /** Resolves when the file holds the current epochs. Concurrent calls share one write. */
  async write(): Promise<void> {
    if (this.#epochs.dirty || this.#writes.isRunning) await this.#writes.run();
  }

  async #writeNow(): Promise<void> {
    const directory = this.#directory();
    if (!this.#epochs.dirty || directory === null) return;
    this.#epochs.dirty = false;
    try {
      const content = encodeEpochCheckpoint(this.#epochs.entries);
      await this.#files.replaceFile(join(directory, LEADER_EPOCH_CHECKPOINT), content);
    } catch (error) {
      this.#epochs.dirty = true;
      // If the directory was renamed during the write, the error is not a disk failure.
      const current = this.#directory();
      if (current === directory) throw error;
      if (current !== null) await this.#writeNow();
    }
  }
}
