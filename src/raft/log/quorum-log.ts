/** Loads the quorum state from the log and the snapshots, and checks that they are consistent. */
import { assert } from '../../base/assert.ts';
import { KtsError } from '../../base/kts-error.ts';
import { baseOffsetAt, forEachBatch, isControlAt, nextOffsetAt } from '../../protocol/batch/batch.ts';
import { VoterHistory } from '../voters/voter-history.ts';
import { SUPPORTED_KRAFT_VERSION, type Voter } from '../voters/voters.ts';
import { readControlBatch } from './control-records.ts';
import type { RaftLog } from './raft-log.ts';
import type { SnapshotFiles } from './snapshot-files.ts';

const READ_BYTES = 1 << 20;

/**
 * A log that ends before the latest snapshot is emptied and restarted at the snapshot. A log that starts after offset 0
 * needs a snapshot that covers its start.
 */
function fitLogToSnapshots(log: RaftLog, snapshots: SnapshotFiles): void {
  const latest = snapshots.latest();
  log.settleGaps(latest?.endOffset ?? 0);
  if (latest !== null) {
    const isPast =
      latest.epoch > log.lastEpoch() || (latest.epoch === log.lastEpoch() && latest.endOffset > log.endOffset());
    if (isPast && latest.endOffset > 0) log.truncateFully(latest);
  }
  const start = log.startOffset();
  // The log starts at a segment boundary, so it may contain batches from before the snapshot at which it was truncated.
  if (start > 0 && (latest === null || latest.endOffset < start)) {
    throw new KtsError(
      `The metadata log in ${snapshots.directory} begins at offset ${start}, and there is no snapshot up to it.`,
      { hint: 'Restore the directory from a backup or from another controller.' },
    );
  }
  for (const id of snapshots.ids) if (id.endOffset < start) snapshots.delete(id);
  // Only the snapshot records the epoch before the log start offset. That epoch matters if the log is truncated to its
  // start.
  const [earliest] = snapshots.ids;
  if (start > 0 && earliest?.endOffset === start) log.deleteBefore(earliest);
}

export function loadQuorumLog(
  log: RaftLog,
  snapshots: SnapshotFiles,
  staticVoters: readonly Voter[] | null,
): VoterHistory {
  fitLogToSnapshots(log, snapshots);
  const latest = snapshots.latest();
  const control = latest === null ? {} : snapshots.read(latest).control;
  const history = new VoterHistory({
    kraftVersion: control.kraftVersion ?? 0,
    voters: control.voters ?? staticVoters ?? [],
  });
  let offset = Math.max(log.startOffset(), latest?.endOffset ?? 0);
  while (offset < log.endOffset()) {
    const before = offset;
    forEachBatch(log.read(offset, READ_BYTES), (bytes, at) => {
      const isNew = nextOffsetAt(bytes, at) > offset;
      if (isNew && isControlAt(bytes, at)) history.take(baseOffsetAt(bytes, at), readControlBatch(bytes, at));
      if (isNew) offset = nextOffsetAt(bytes, at);
    });
    assert(offset > before, 'the metadata log can be read to its end');
  }
  checkKraftVersion(history);
  return history;
}

export function checkKraftVersion(history: VoterHistory): void {
  const { kraftVersion } = history.latest;
  if (kraftVersion <= SUPPORTED_KRAFT_VERSION.max) return;
  throw new KtsError(
    `The metadata log has kraft.version ${kraftVersion}, which this version of kts does not support.`,
    {
      hint: 'The log was written by a newer version. Start the node with that version.',
    },
  );
}
