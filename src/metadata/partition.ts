/**
 * Replays the records of one partition. A Partition record creates it, and PartitionChange records, which carry no
 * epochs, modify it. Replay derives both epochs: every change increments the partition epoch, and a change that names a
 * leader increments the leader epoch, even if the leader stays the same.
 */
import { assert } from '../base/assert.ts';
import { LOST_DIR, MIGRATING_DIR, UNASSIGNED_DIR, type Uuid } from '../base/uuid.ts';
import type { PartitionChangeRecord, PartitionRecord } from '../protocol/records/metadata.ts';
import type { BrokerRegistration, PartitionImage } from './image.ts';
import { type MetadataRecord, partitionVersion } from './records.ts';
import { sharedBrokerIds, sharedDirectories } from './shared-lists.ts';

/** In a PartitionChange record, this value leaves the leader unchanged. */
export const NO_LEADER_CHANGE = -2;

const isMigrating = (id: Uuid): boolean => id === MIGRATING_DIR;

/** Records that predate directory ids have none, so every replica gets MIGRATING. */
function directoriesFor(replicas: readonly number[], directories: readonly Uuid[]): readonly Uuid[] {
  if (directories.every(isMigrating)) return sharedDirectories(replicas.map(() => MIGRATING_DIR));
  assert(directories.length === replicas.length, 'a partition has one directory for each replica, or none at all');
  return sharedDirectories(directories);
}

export function partitionFromRecord(record: PartitionRecord): PartitionImage {
  return {
    partitionId: record.partitionId,
    replicas: sharedBrokerIds(record.replicas),
    directories: directoriesFor(record.replicas, record.directories),
    isr: sharedBrokerIds(record.isr),
    elr: sharedBrokerIds(record.eligibleLeaderReplicas),
    lastKnownElr: sharedBrokerIds(record.lastKnownElr),
    adding: sharedBrokerIds(record.addingReplicas),
    removing: sharedBrokerIds(record.removingReplicas),
    leader: record.leader,
    leaderRecoveryState: record.leaderRecoveryState,
    leaderEpoch: record.leaderEpoch,
    partitionEpoch: record.partitionEpoch,
    isrExpansionEpoch: record.partitionEpoch,
  };
}

function changedIds(before: readonly number[], change: readonly number[] | null): readonly number[] {
  return change === null ? before : sharedBrokerIds(change);
}

/** Returns the partition after one change. */
export function applyPartitionChange(before: PartitionImage, change: PartitionChangeRecord): PartitionImage {
  const namesLeader = change.leader !== NO_LEADER_CHANGE;
  const expandsIsr = change.isr?.some((id) => !before.isr.includes(id)) === true;
  const replicas = changedIds(before.replicas, change.replicas);
  // If the record names no directories and the replica count is unchanged, keep the existing directories.
  const keepsDirectories = change.directories === null && before.directories.length === replicas.length;
  return {
    partitionId: before.partitionId,
    replicas,
    directories: keepsDirectories ? before.directories : directoriesFor(replicas, change.directories ?? []),
    isr: changedIds(before.isr, change.isr),
    elr: changedIds(before.elr, change.eligibleLeaderReplicas),
    lastKnownElr: changedIds(before.lastKnownElr, change.lastKnownElr),
    adding: changedIds(before.adding, change.addingReplicas),
    removing: changedIds(before.removing, change.removingReplicas),
    leader: namesLeader ? change.leader : before.leader,
    leaderRecoveryState: change.leaderRecoveryState === -1 ? before.leaderRecoveryState : change.leaderRecoveryState,
    leaderEpoch: before.leaderEpoch + (namesLeader ? 1 : 0),
    partitionEpoch: before.partitionEpoch + 1,
    isrExpansionEpoch: expandsIsr ? before.partitionEpoch + 1 : before.isrExpansionEpoch,
  };
}

/** Returns the Partition record that recreates this partition, for new partitions and for snapshots. */
export function partitionToRecord(topicId: Uuid, partition: PartitionImage, metadataVersion: number): MetadataRecord {
  const version = partitionVersion(metadataVersion);
  // Every field is set, so this skips `metadataRecord`, whose defaults are slow for thousands of partitions.
  const value: PartitionRecord = {
    partitionId: partition.partitionId,
    topicId,
    replicas: partition.replicas,
    isr: partition.isr,
    removingReplicas: partition.removing,
    addingReplicas: partition.adding,
    leader: partition.leader,
    leaderRecoveryState: partition.leaderRecoveryState,
    leaderEpoch: partition.leaderEpoch,
    partitionEpoch: partition.partitionEpoch,
    directories: version >= 1 ? partition.directories : [],
    eligibleLeaderReplicas: version >= 2 && partition.elr.length > 0 ? partition.elr : null,
    lastKnownElr: version >= 2 && partition.lastKnownElr.length > 0 ? partition.lastKnownElr : null,
  };
  return { type: 'partition', version, value };
}

export function isReassigning(partition: PartitionImage): boolean {
  return partition.adding.length > 0 || partition.removing.length > 0;
}

/**
 * A broker lists its online directories when it registers. A replica whose directory is UNASSIGNED or MIGRATING counts
 * as online.
 */
export function isOnlineDirectory(broker: BrokerRegistration | undefined, directory: Uuid): boolean {
  if (directory === UNASSIGNED_DIR || directory === MIGRATING_DIR) return true;
  if (broker === undefined || directory === LOST_DIR) return false;
  // Older brokers do not report their directories, which then count as online.
  return broker.logDirs.length === 0 || broker.logDirs.includes(directory);
}
