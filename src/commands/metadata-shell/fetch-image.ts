/** Builds a metadata image from the committed log of a running quorum's leader. */
import { describeQuorum } from '../../client/admin/cluster.ts';
import { fetchMetadataLog, fetchMetadataSnapshot } from '../../client/admin/metadata-log.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { ImageBuilder } from '../../metadata/image-builder.ts';
import { forEachBatch, lastOffsetAt, partitionLeaderEpochAt } from '../../protocol/batch/batch.ts';
import { SnapshotContent, snapshotFileName } from '../../raft/log/snapshot-files.ts';
import { LogReplay } from './read-image.ts';

const SOURCE = "the leader's log";

/** `leader` is a connection to the active controller. */
export async function fetchImage(leader: ClusterClient): Promise<MetadataImage> {
  const { leaderEpoch, highWatermark } = await describeQuorum(leader);
  const builder = new ImageBuilder();
  let at = { endOffset: 0, epoch: 0 };
  while (at.endOffset < highWatermark) {
    const { records, snapshotId } = await fetchMetadataLog(leader, leaderEpoch, at);
    if (snapshotId !== null) {
      const bytes = await fetchMetadataSnapshot(leader, leaderEpoch, snapshotId);
      builder.applySnapshot(new SnapshotContent(snapshotId, bytes, snapshotFileName(snapshotId)));
      at = snapshotId;
      continue;
    }
    const before = at.endOffset;
    const replay = new LogReplay(builder, SOURCE);
    forEachBatch(records, (bytes, start, size) => {
      // Uncommitted batches may still be truncated.
      if (lastOffsetAt(bytes, start) >= highWatermark) return false;
      replay.add({ bytes, at: start, size });
      at = { endOffset: lastOffsetAt(bytes, start) + 1, epoch: partitionLeaderEpochAt(bytes, start) };
      return true;
    });
    replay.finish();
    if (at.endOffset === before) break;
  }
  return builder.image;
}
