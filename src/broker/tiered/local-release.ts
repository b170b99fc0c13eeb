/**
 * Lets retention delete the local segments of a tiered log. Every replica decides this for itself.
 *
 * Invariant: a segment is released only if the metadata records a finished copy, this broker has just found that copy in
 * its store, and everything that the log would otherwise rebuild from the segment is durable.
 */

import { isMissingOrCorrupt } from '../../object-store/object-store.ts';
import { expiryTimeMs } from '../../runtime/scheduling/expiry-time.ts';
import { planRetention } from '../../storage/log/log-retention.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import { snapshotPath } from '../../storage/producers/producer-loading.ts';
import { readSnapshotBefore } from '../../storage/remote/boundary-snapshot.ts';
import { verifyObjects } from '../../storage/remote/segment-objects.ts';
import type { TieredLog } from './tiered-log.ts';

export async function releaseLocalSegments(tiered: TieredLog): Promise<void> {
  const { log, context } = tiered;
  log.offloadedEnd = Math.min(log.offloadedEnd, tiered.copiedEnd(log.offloadedEnd));
  const wantedEnd = expiredEnd(log, expiryTimeMs(context.services.runtime.clock));
  const start = Math.max(log.offloadedEnd, tiered.firstLocalOffset);
  let end = start;
  // This check and the one in `release` enclose the verification, because a mount may change at any time.
  if (start < wantedEnd && tiered.segments.find(start, log.leaderEpochCache) !== null) await context.checkStore();
  try {
    while (end < wantedEnd && tiered.isActive) {
      const segment = tiered.segments.find(end, log.leaderEpochCache);
      if (segment === null) break;
      // A broken copy counts as none, so the leader uploads another.
      await verifyObjects(context.store, segment).catch((error: unknown) => {
        segment.isBroken ||= isMissingOrCorrupt(error);
        throw error;
      });
      segment.isBroken = false;
      end = Math.min(segment.endOffset + 1, wantedEnd);
    }
  } finally {
    if (end > start) await release(tiered, log, start, end);
  }
}

/** Returns the offset up to which local retention would delete the log if everything had been copied. */
function expiredEnd(log: UnifiedLog, nowMs: number): number {
  const { name, config, segments, logStartOffset, logEndOffset, highWatermark, sizeInBytes } = log;
  const state = { name, config, segments, logStartOffset, logEndOffset, highWatermark, sizeInBytes };
  const { count } = planRetention({ ...state, offloadedEnd: logEndOffset }, nowMs);
  return segments[Math.min(count, segments.length - 1)]?.baseOffset ?? 0;
}

async function release(tiered: TieredLog, log: UnifiedLog, start: number, end: number): Promise<void> {
  const { metadata, services } = tiered.context;
  const { files } = services.runtime;
  const isCurrent = (): boolean => tiered.isActive && tiered.log === log;
  if (!isCurrent()) return;
  await Promise.all([tiered.context.checkStore(), metadata.flush(tiered.owner), log.flush(), log.writeEpochs()]);
  // Any of these may become the first segment. Its snapshot then knows where the transactions that it ends have begun.
  for (const segment of log.segments.filter(({ baseOffset }) => baseOffset > start && baseOffset <= end)) {
    const snapshot = isCurrent() ? await readSnapshotBefore(files, log, segment) : null;
    if (snapshot === null || !isCurrent()) return;
    // The existing file is not synced, and an earlier power failure may have torn it.
    await files.replaceFile(snapshotPath(log.path, segment.baseOffset), snapshot);
  }
  // With an older recovery point, recovery would take the deleted segments for lost ones.
  await tiered.context.checkpoint(log.directory);
  if (isCurrent()) log.offloadedEnd = Math.min(end, tiered.copiedEnd(end));
}
