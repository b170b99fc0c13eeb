/**
 * What the two ways of writing appends have in common. `DirectWriter` writes on the event loop while the disk is fast,
 * and `ThreadedWriter` leaves the writes to a thread while it is slow. `LogAppender` chooses between them.
 */
import { baseOffsetAt, batchSizeAt, partitionLeaderEpochAt } from '../../protocol/batch/batch.ts';
import type { ProducerState } from '../producers/producer-state.ts';
import type { RollLimits } from '../segment/log-segment.ts';
import type { Completion } from './completion.ts';
import type { LeaderEpochCache } from './leader-epoch-cache.ts';
import type { LocalLog } from './local-log.ts';
import type { LogContext } from './log-context.ts';
import type { LogHealth } from './log-health.ts';
import type { LogRolls } from './log-rolls.ts';

/**
 * When a leader's append is written. An `immediate` append needs nothing more from its caller. A `held` append may
 * wait in memory, so that it shares a write with later appends: its caller lends the bytes to the log, and must call
 * `writePending` in the same event-loop turn. While the disk is slow, the log leaves both kinds to a thread.
 */
export type WriteMode = 'immediate' | 'held';

export interface LogWriter {
  /** Whether everything that the writer was given has been written or has failed. */
  readonly isEmpty: boolean;
  /** The offset after the last record, whether written or not. */
  readonly nextOffset: number;
  /** Reports whether a leader's record batch may be added. */
  accepts(bytes: Buffer, mode: WriteMode): boolean;
  /** Adds an accepted record batch whose offsets are assigned, and counts it in the producer state. */
  add(bytes: Buffer, nextOffset: number): Completion;
  /** Returns the completion of the record at `offset`, or null if the record is already written. */
  completionOf(offset: number): Completion | null;
  /** Blocks until the writer is empty. */
  finish(): void;
}

/** The parts of a log that an append changes. */
export interface WriterParts {
  readonly log: {
    readonly name: string;
    readonly logStartOffset: number;
    flushIfDue(): Promise<void> | null;
  };
  readonly context: LogContext;
  readonly local: LocalLog;
  readonly health: LogHealth;
  readonly epochs: LeaderEpochCache;
  readonly producers: ProducerState;
  readonly rolls: LogRolls;
  readonly rebuildProducers: () => void;
}

/** Applies batches that have just been written to the leader epochs, the producer state and the transaction index. */
export function applyWritten({ epochs, producers, local }: WriterParts, bytes: Buffer): void {
  for (let at = 0; at < bytes.length; at += batchSizeAt(bytes, at)) {
    const epoch = partitionLeaderEpochAt(bytes, at);
    if (epoch > epochs.latestEpoch) epochs.assign(epoch, baseOffsetAt(bytes, at));
    const ended = producers.apply(bytes, at);
    if (ended?.isAborted === true) local.activeSegment.transactionIndex.append(ended);
  }
}

/** Reports whether the active segment would exceed the limits. Finding out may read the segment, which can fail. */
export function wouldExceed(
  { local, health }: WriterParts,
  incoming: Parameters<LocalLog['shouldRoll']>[0],
  limits: RollLimits,
): boolean {
  try {
    return local.shouldRoll(incoming, limits);
  } catch (error) {
    throw health.appendError(error);
  }
}
