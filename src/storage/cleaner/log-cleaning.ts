/** What a log has to do with the cleaner: how far it is clean, and how its segments are replaced. */
import type { LogSegment } from '../segment/log-segment.ts';
import type { CleanedSegment } from './cleaner-job.ts';

/**
 * Puts a cleaned segment into the place of those that it was made of. False, and nothing is changed, when one of them has left the log
 * since.
 */
type ReplaceSegments = (replaced: readonly LogSegment[], cleaned: CleanedSegment) => boolean;

export class LogCleaning {
  /** Everything below is clean. Null: the log was never cleaned. */
  checkpoint: number | null = null;
  /** Counts truncations: a cleaning that began before one has read records that may be gone. */
  truncations = 0;
  readonly replaceSegments: ReplaceSegments;
  /** What was clean of the log that this one is a copy of, when the copying began. */
  #original: Pick<LogCleaning, 'checkpoint' | 'truncations'> | null = null;

  constructor(replaceSegments: ReplaceSegments) {
    this.replaceSegments = replaceSegments;
  }

  /** The log will have all records of another one. */
  beginCopy({ checkpoint, truncations }: LogCleaning): void {
    this.#original = { checkpoint, truncations };
  }

  /**
   * The copy takes the place of the other log. What was cleaned there meanwhile may have been copied before, and counts as dirty:
   * else a deleted key could come back once its tombstone is gone.
   */
  takeOver({ truncations }: LogCleaning): void {
    this.checkpoint = this.#original?.truncations === truncations ? this.#original.checkpoint : null;
  }

  truncated(logEndOffset: number): void {
    this.truncations++;
    if (this.checkpoint !== null) this.checkpoint = Math.min(this.checkpoint, logEndOffset);
  }
}
