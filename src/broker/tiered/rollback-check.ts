/**
 * Reports a leader that was restored from an old copy together with its controllers, and is therefore elected as if it
 * were complete. Only the store shows the loss. The leader cannot continue after the later segments, because it repeats
 * their leader epochs, so the check runs in the background and delays no healthy start.
 */
import { isMissingOrCorrupt } from '../../object-store/object-store.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import { epochAt } from '../../storage/remote/remote-segments.ts';
import { objectKey } from '../../storage/remote/segment-objects.ts';
import { listStoredSegments, readStoredSegment } from '../../storage/remote/stored-segments.ts';
import type { TieredLog } from './tiered-log.ts';

interface Election {
  readonly logEndOffset: number;
  /** The log's last epoch before the election. */
  readonly latestEpoch: number;
  readonly leaderEpoch: number;
  readonly atMs: number;
}

/** Must be called before the new leader appends a record. */
export async function warnOfRollback(tiered: TieredLog): Promise<void> {
  const { context, partition } = tiered;
  const { runtime, config } = context.services;
  const { logEndOffset, latestEpoch } = tiered.log;
  const election = { logEndOffset, latestEpoch, leaderEpoch: partition.leaderEpoch, atMs: runtime.clock.nowMs() };
  for (let delayMs = 0; ; delayMs = config['remote.log.manager.task.interval.ms']) {
    await pause(runtime, delayMs, { unref: true });
    if (!tiered.isActive) return;
    // The periodic tasks report an outage of the store or of the metadata.
    const lastOffset = await context.deletions.run(() => lastEarlierOffset(tiered, election)).catch(() => null);
    if (lastOffset === null) continue;
    if (lastOffset < logEndOffset) return;
    return context.logger.warn(
      `The log of ${partition.name} ended at offset ${logEndOffset}, but remote storage has segments up to offset ${lastOffset}, as after a restore from an old copy. New records reuse those offsets; copy the remote ones to a new topic with kts tiered restore`,
    );
  }
}

/**
 * Returns the last offset that was uploaded before the election, or -1. An upload is recorded before its first byte is sent,
 * so a segment that the metadata lacks after the listing predates a rollback. If the metadata has survived, the time decides.
 */
async function lastEarlierOffset(tiered: TieredLog, election: Election): Promise<number> {
  const { context, owner } = tiered;
  await context.checkStore();
  await context.metadata.sync(owner);
  // The listing starts one segment early, because another replica's segments have other boundaries.
  const known = tiered.segments.finished.filter(({ endOffset }) => endOffset < election.logEndOffset).at(-2);
  const names = await Array.fromAsync(listStoredSegments(context.store, owner, known?.startOffset));
  await context.metadata.sync(owner);
  const { segments } = tiered;
  const last = names.findLast(({ id, startOffset }) => {
    const recorded = segments.get(id);
    if (recorded === undefined) return startOffset >= segments.deletedEnd;
    // A later leader has another clock, and a segment of an older epoch may be left from an unclean election.
    const isLeading = tiered.partition.leaderEpoch === election.leaderEpoch;
    const { endOffset } = recorded;
    return isLeading && endOffset >= election.logEndOffset && epochAt(recorded, endOffset) >= election.latestEpoch;
  });
  if (last === undefined) return -1;
  const isRecorded = segments.get(last.id) !== undefined;
  return readStoredSegment(context.store, objectKey(last, ''), last).then(
    ({ segment, uploadedMs }) => (isRecorded && uploadedMs >= election.atMs ? -1 : segment.endOffset),
    (error) => {
      if (!isMissingOrCorrupt(error)) throw error;
      return isRecorded ? -1 : last.startOffset;
    },
  );
}
