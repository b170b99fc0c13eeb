/** The result of an append to a log. */
import type { Completion } from './completion.ts';

export interface AppendResult {
  readonly baseOffset: number;
  readonly lastOffset: number;
  /** The batch's timestamp under LogAppendTime; otherwise -1. */
  readonly logAppendTimeMs: number;
  readonly logStartOffset: number;
  /** True if the batch was already in the log. Nothing was written, and the offsets are those of the original. */
  readonly duplicate: boolean;
  readonly completion: Completion;
}
