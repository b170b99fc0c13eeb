/** A log's cleaner state: its cleaner checkpoint, and the callback that swaps its segments. */
import type { LogSegment } from '../segment/log-segment.ts';
import type { CleanedSegment } from './cleaner-job.ts';

/**
 * Replaces segments with the cleaned segment built from them. Returns false, changing nothing, if any of them is no
 * longer in the log.
 */
type ReplaceSegments = (replaced: readonly LogSegment[], cleaned: CleanedSegment) => boolean;

export class LogCleaning {
  /** Everything below this offset is clean. Null if the log has never been cleaned. */
  checkpoint: number | null = null;
  /** Counts truncations. A cleaning that started before a truncation may have read records that no longer exist. */
  truncations = 0;
  readonly replaceSegments: ReplaceSegments;
  /** For a future log, the state of the original log when copying started. */
  #original: Pick<LogCleaning, 'checkpoint' | 'truncations'> | null = null;

  constructor(replaceSegments: ReplaceSegments) {
    this.replaceSegments = replaceSegments;
  }

  /** Called when this log starts copying another log. */
  beginCopy({ checkpoint, truncations }: LogCleaning): void {
    this.#original = { checkpoint, truncations };
  }

  /**
   * Called when the copy replaces the original. Ranges cleaned in the original since copying started may have been
   * copied uncleaned, so they count as dirty. Otherwise a deleted key could reappear once its tombstone is removed.
   */
  takeOver({ truncations }: LogCleaning): void {
    this.checkpoint = this.#original?.truncations === truncations ? this.#original.checkpoint : null;
  }

  truncated(logEndOffset: number): void {
    this.truncations++;
    if (this.checkpoint !== null) this.checkpoint = Math.min(this.checkpoint, logEndOffset);
  }
}
