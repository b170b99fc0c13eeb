/**
 * Retention of the metadata log, which only snapshots make possible. The oldest snapshot is deleted if there is a newer
 * one and either the log is too large or the snapshot is too old. The log then starts at the end of the next snapshot.
 */

import type { SnapshotId } from './raft-client.ts';
import type { RaftNodeOptions } from './raft-options.ts';
import { BOOTSTRAP_SNAPSHOT, compareSnapshotIds, type SnapshotFiles } from './snapshot-files.ts';

type Retention = Pick<RaftNodeOptions, 'log' | 'clock' | 'retentionBytes' | 'retentionMs' | 'logger'>;

function totalBytes(snapshots: SnapshotFiles, options: Retention): number {
  let bytes = options.log.sizeInBytes();
  for (const id of snapshots.ids) bytes += snapshots.sizeInBytes(id);
  return bytes;
}

function isTooOld(snapshots: SnapshotFiles, id: SnapshotId, options: Retention): boolean {
  if (options.retentionMs < 0) return false;
  return options.clock.nowMs() - snapshots.lastContainedLogTimestampMs(id) > options.retentionMs;
}

export function cleanSnapshots(snapshots: SnapshotFiles, options: Retention): void {
  for (;;) {
    const [oldest, next] = snapshots.ids;
    if (oldest === undefined || next === undefined) return;
    const isTooLarge = options.retentionBytes >= 0 && totalBytes(snapshots, options) > options.retentionBytes;
    // Every later snapshot repeats the voters of the bootstrap snapshot.
    const isBootstrap = compareSnapshotIds(oldest, BOOTSTRAP_SNAPSHOT) === 0;
    if (!isTooLarge && !isBootstrap && !isTooOld(snapshots, oldest, options)) return;
    if (isBootstrap && !isTooLarge && !isTooOld(snapshots, next, options)) return;
    options.logger.info(
      `Deleting snapshot ${oldest.endOffset}-${oldest.epoch}: the metadata log now begins at ${next.endOffset}`,
    );
    snapshots.delete(oldest);
    if (next.endOffset > options.log.startOffset()) options.log.deleteBefore(next);
  }
}
