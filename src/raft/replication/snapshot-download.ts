/**
 * Downloads a snapshot from the leader in chunks into a `.part` file. The file is renamed only after it is complete,
 * verified and synced. A failed download leaves nothing on disk, and the next one starts over.
 */
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { bytesOfRecords } from '../../protocol/schema.ts';
import type { NodeAddress } from '../messages.ts';
import type { SnapshotId } from '../raft-client.ts';
import type { RaftActions, RaftState } from '../raft-state.ts';

const DEFAULT_MAX_BYTES = 1 << 20;

export interface DownloadOptions {
  readonly id: SnapshotId;
  readonly from: NodeAddress;
  readonly state: RaftState;
  readonly actions: Pick<RaftActions, 'take'>;
  /** Returns false once the epoch has ended or the node is stopping. */
  readonly isWanted: () => boolean;
}

/** Returns true when the snapshot is in place. */
export async function downloadSnapshot(options: DownloadOptions): Promise<boolean> {
  const { id, from, state, actions, isWanted } = options;
  const { snapshots, quorum } = state;
  const { clusterId, logger, snapshotMaxBytes = DEFAULT_MAX_BYTES } = state.options;
  if (snapshots.has(id)) return true;
  const part = snapshots.receive(id);
  try {
    for (;;) {
      const response = await state.send(from, {
        kind: 'snapshot',
        clusterId,
        replica: quorum.local,
        epoch: quorum.epoch,
        id,
        position: part.size,
        maxBytes: snapshotMaxBytes,
      });
      if (!isWanted()) return false;
      state.addresses.learn(response.nodes, from);
      const { slice } = response;
      if (response.errorCode !== ErrorCode.NONE || slice === undefined) {
        logger.info(`The leader returned ${errorName(response.errorCode)} for snapshot ${id.endOffset}-${id.epoch}`);
        state.guard(() => actions.take(quorum.discovered(response.leaderId, response.epoch, state.nowMs())));
        return false;
      }
      quorum.leaderResponded(state.nowMs());
      const bytes = bytesOfRecords(slice.bytes);
      if (slice.position !== part.size || bytes.length === 0) return false;
      await part.write(bytes);
      if (part.size >= slice.size) break;
    }
    await part.sync();
    // Once the snapshot has its final name, the log must restart after it. So do not rename one that is no longer
    // wanted.
    if (!isWanted()) return false;
    part.finish();
    return true;
  } finally {
    part.abandon();
  }
}
