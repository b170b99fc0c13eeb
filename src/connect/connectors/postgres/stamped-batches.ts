/** Adds the history and the ledger to the offset of each batch. The worker never stores an offset from within a batch. */
import type { SourcePosition } from '../../data/record.ts';
import type { SourceBatch } from '../../plugin/plugin.ts';
import type { Snapshots } from './incremental/snapshots.ts';
import { resumePoint } from './offset.ts';
import type { Session } from './session.ts';

export async function* stampBatches(
  { coverage, history, settings }: Session,
  snapshots: Snapshots,
  batches: AsyncGenerator<SourceBatch>,
): AsyncGenerator<SourceBatch> {
  let position: SourcePosition | undefined;
  try {
    for await (const { records, offsets } of batches) {
      const reached = offsets?.at(-1)?.offset ?? records.at(-1)?.sourceOffset;
      if (reached !== undefined) position = { ...reached, ...snapshots.fields };
      if (position === undefined) continue;
      if (records.some(({ topic }) => topic !== settings.heartbeatTopic))
        history.noteRecords(resumePoint(position).lsn);
      const waiters = coverage.waiters.splice(0);
      yield { records, offsets: coverage.offsets(history.stamp(position, false)) };
      for (const resolve of waiters) resolve();
    }
  } catch (error) {
    // If a failover follows, this offset proves how far the topics go.
    if (position !== undefined) yield { records: [], offsets: coverage.offsets(history.stamp(position, true)) };
    throw error;
  }
}
