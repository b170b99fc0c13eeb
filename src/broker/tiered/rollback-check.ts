/**
 * Reports a leader that was restored from an old copy together with its controllers, and is therefore elected as if it
 * were complete. Only the store shows the loss. The leader cannot continue after the later segments, because it repeats
 * their leader epochs, so the check runs in the background and delays no healthy start.
 */
import { isMissingOrCorrupt } from '../../object-store/object-store.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import { objectKey } from '../../storage/remote/segment-objects.ts';
import { listStoredSegments, readStoredSegment } from '../../storage/remote/stored-segments.ts';
import type { TieredLog } from './tiered-log.ts';

/** Must be called before the new leader appends a record. */
export async function warnOfRollback(tiered: TieredLog): Promise<void> {
  const { context, partition } = tiered;
  const { runtime, config } = context.services;
  const { logEndOffset } = tiered.log;
  for (let delayMs = 0; ; delayMs = config['remote.log.manager.task.interval.ms']) {
    await pause(runtime, delayMs, { unref: true });
    if (!tiered.isActive) return;
    // The periodic tasks report an outage of the store or of the metadata.
    const lastOffset = await context.deletions.run(() => lastUnrecordedOffset(tiered)).catch(() => null);
    if (lastOffset === null) continue;
    if (lastOffset < logEndOffset) return;
    return context.logger.warn(
      `The log of ${partition.name} ended at offset ${logEndOffset}, but remote storage has unrecorded segments up to offset ${lastOffset}, as after a restore from an old copy. New records reuse those offsets; copy the remote ones to a new topic with kts tiered restore`,
    );
  }
}

/** An upload is recorded before its first byte is sent, so metadata that is read after the listing has every segment. */
async function lastUnrecordedOffset(tiered: TieredLog): Promise<number> {
  const { context, owner } = tiered;
  await context.checkStore();
  const names = await Array.fromAsync(listStoredSegments(context.store, owner));
  await context.metadata.sync(owner);
  const { segments } = tiered;
  const last = names.findLast(({ id, startOffset }) => startOffset >= segments.deletedEnd && !segments.get(id));
  if (last === undefined) return -1;
  return readStoredSegment(context.store, objectKey(last, ''), last).then(
    ({ segment }) => segment.endOffset,
    (error) => (isMissingOrCorrupt(error) ? last.startOffset : Promise.reject(error)),
  );
}
