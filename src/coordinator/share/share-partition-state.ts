/** A share partition's state: how it is rebuilt from records, and which snapshots and updates requests produce. */
import type { ShareSnapshotValue, ShareUpdateValue } from '../../protocol/records/share.ts';
import { combineBatches } from './combine-batches.ts';
import type { SharePartitionKey, SharePartitionState, ShareStateChange } from './persister.ts';
import type { ShareRecord } from './share-records.ts';

export interface KnownSharePartition {
  readonly key: SharePartitionKey;
  /** The state that a snapshot would contain now. */
  readonly state: ShareSnapshotValue;
  /** The highest epochs since the state was last deleted. Requests with lower ones are fenced. */
  readonly leaderEpoch: number;
  readonly stateEpoch: number;
  /** The number of updates since the last snapshot that was triggered by the update count. */
  readonly updateCount: number;
  /** The offset of the last snapshot: all older records of the share partition are redundant. */
  readonly snapshotOffset: number;
}

export interface ReplayContext {
  readonly offset: number;
  readonly updatesPerSnapshot: number;
}

/** Returns the state after replaying a record, or null after a tombstone. */
export function replayed(
  before: KnownSharePartition | undefined,
  record: ShareRecord,
  context: ReplayContext,
): KnownSharePartition | null {
  if ('update' in record) return withUpdate(before, record.key, record.update, context.offset);
  const { key, snapshot } = record;
  if (snapshot === null) return null;
  const updateCount = before?.updateCount ?? 0;
  return {
    key,
    state: snapshot,
    leaderEpoch: Math.max(before?.leaderEpoch ?? snapshot.leaderEpoch, snapshot.leaderEpoch),
    // The epoch decreases only after a deletion. If that tombstone is missing, the old epoch would fence every write.
    stateEpoch: snapshot.stateEpoch,
    // As in Kafka, snapshots written for other reasons do not reset the count.
    updateCount: updateCount >= context.updatesPerSnapshot ? 0 : updateCount,
    snapshotOffset: context.offset,
  };
}

function withUpdate(
  before: KnownSharePartition | undefined,
  key: SharePartitionKey,
  update: ShareUpdateValue,
  offset: number,
): KnownSharePartition {
  if (before === undefined) {
    // The log starts after the snapshot, for example because its first segment was lost.
    const state = { ...update, stateEpoch: 0, createTimestamp: 0, writeTimestamp: 0 };
    return { key, state, leaderEpoch: update.leaderEpoch, stateEpoch: 0, updateCount: 1, snapshotOffset: offset };
  }
  return {
    ...before,
    state: updated(before.state, update),
    leaderEpoch: Math.max(before.leaderEpoch, update.leaderEpoch),
    updateCount: before.updateCount + 1,
  };
}

function updated(state: ShareSnapshotValue, update: ShareUpdateValue): ShareSnapshotValue {
  const startOffset = update.startOffset === -1 ? state.startOffset : update.startOffset;
  return {
    ...state,
    startOffset,
    leaderEpoch: update.leaderEpoch === -1 ? state.leaderEpoch : update.leaderEpoch,
    deliveryCompleteCount: update.deliveryCompleteCount,
    stateBatches: combineBatches(state.stateBatches, update.stateBatches, startOffset),
  };
}

export function initialSnapshot(
  before: KnownSharePartition | undefined,
  { stateEpoch, startOffset }: Pick<SharePartitionState, 'stateEpoch' | 'startOffset'>,
  nowMs: number,
): ShareSnapshotValue {
  return {
    snapshotEpoch: before === undefined ? 0 : before.state.snapshotEpoch + 1,
    stateEpoch,
    leaderEpoch: 0,
    startOffset,
    deliveryCompleteCount: startOffset === -1 ? -1 : 0,
    createTimestamp: nowMs,
    writeTimestamp: nowMs,
    stateBatches: [],
  };
}

/** Builds the record for a write. The record uses `change.leaderEpoch`. */
export function changeRecord(
  { key, state, updateCount }: KnownSharePartition,
  change: ShareStateChange,
  { updatesPerSnapshot, nowMs }: { readonly updatesPerSnapshot: number; readonly nowMs: number },
): ShareRecord {
  const progress = furthest(state, change);
  const { leaderEpoch } = change;
  const { snapshotEpoch } = state;
  if (updateCount < updatesPerSnapshot) {
    const stateBatches = combineBatches([], change.stateBatches, progress.startOffset);
    return { key, update: { snapshotEpoch, leaderEpoch, ...progress, stateBatches } };
  }
  const snapshot = {
    snapshotEpoch: snapshotEpoch + 1,
    stateEpoch: state.stateEpoch,
    leaderEpoch,
    ...progress,
    createTimestamp: nowMs,
    writeTimestamp: nowMs,
    stateBatches: combineBatches(state.stateBatches, change.stateBatches, progress.startOffset),
  };
  return { key, snapshot };
}

type Progress = Pick<ShareStateChange, 'startOffset' | 'deliveryCompleteCount'>;

/** The start offset never decreases, and the delivery complete count is relative to it. */
function furthest(state: Progress, { startOffset, deliveryCompleteCount }: Progress): Progress {
  if (startOffset > state.startOffset) return { startOffset, deliveryCompleteCount };
  return {
    startOffset: state.startOffset,
    deliveryCompleteCount:
      startOffset === state.startOffset
        ? Math.max(deliveryCompleteCount, state.deliveryCompleteCount)
        : state.deliveryCompleteCount,
  };
}
