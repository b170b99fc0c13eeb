/**
 * The quorum interface used by the controller, the metadata loader and the snapshot generator: an ordered log of opaque
 * record values, which they may append to while this node is the leader, and notifications of commits. `RaftNode`
 * implements it.
 */

/** Identifies a snapshot of everything before `endOffset`. `epoch` is the epoch of its last record. */
export interface SnapshotId {
  readonly endOffset: number;
  readonly epoch: number;
}

export interface LeaderAndEpoch {
  /** -1 while no leader is known. */
  readonly leaderId: number;
  readonly epoch: number;
}

/** A committed batch. Control batches are delivered without values, so that their offsets are still accounted for. */
export interface CommittedBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly epoch: number;
  readonly appendTimestampMs: number;
  readonly sizeInBytes: number;
  /** Views of a shared buffer. Copy anything that must outlive the call. */
  readonly values: readonly Uint8Array[];
}

export interface SnapshotReader {
  readonly id: SnapshotId;
  readonly lastContainedLogTimestampMs: number;
  /** The data records, batch by batch, as views that are valid until the next batch is read. */
  batches(): IterableIterator<readonly Uint8Array[]>;
}

/** Calls arrive one at a time in log order. They must not throw, because an exception stops the node. */
export interface RaftListener {
  /** Replaces all state with the snapshot's. Called before the first batch after the snapshot. */
  onSnapshot(snapshot: SnapshotReader): void;
  onCommit(batch: CommittedBatch): void;
  /** On the new leader itself, this is called only after `onCommit` has received every batch of earlier epochs. */
  onLeaderChange(leader: LeaderAndEpoch): void;
}

/** One row of DescribeQuorum. */
export interface ReplicaProgress {
  readonly replicaId: number;
  readonly directoryId: string;
  readonly logEndOffset: number;
  readonly lastFetchTimestampMs: number;
  readonly lastCaughtUpTimestampMs: number;
}

export interface VoterNode {
  readonly id: number;
  readonly listeners: readonly { readonly name: string; readonly host: string; readonly port: number }[];
}

export interface QuorumDescription {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  readonly voters: readonly ReplicaProgress[];
  readonly observers: readonly ReplicaProgress[];
  readonly nodes: readonly VoterNode[];
}

/** Thrown by `scheduleAppend` if this node is not the leader in the given epoch. */
export class NotLeaderError extends Error {
  override readonly name = 'NotLeaderError';
}

export interface RaftClient {
  readonly nodeId: number;
  readonly clusterId: string;
  leaderAndEpoch(): LeaderAndEpoch;
  /** The exclusive end of the committed log, or -1 if unknown. */
  highWatermark(): number;
  /** The offset that the next scheduled record will get. */
  nextOffset(): number;
  /** The finalised level of kraft.version. */
  kraftVersion(): number;
  /**
   * Schedules the values for appending as one batch and returns the last offset. They are committed once `onCommit`
   * delivers them. Throws a NotLeaderError if this node is not the leader in `epoch`, and a KafkaError if the values
   * exceed the maximum batch size. `epoch` must come from `onLeaderChange`, because followers take a value as proof
   * that the start of its epoch is committed.
   */
  scheduleAppend(epoch: number, values: readonly Uint8Array[]): number;
  /** Gives up leadership, because the caller's state cannot be trusted after a failed log operation. */
  resign(epoch: number): void;
  /**
   * Registers the listener and immediately brings it up to the high watermark: snapshot, batches, then leader. Returns
   * a function that unregisters it.
   */
  register(listener: RaftListener): () => void;
  /**
   * Writes a snapshot of committed state. Returns false if an equal or newer snapshot exists, or if `id` is not yet
   * committed.
   */
  createSnapshot(id: SnapshotId, lastContainedLogTimestampMs: number, values: Iterable<Uint8Array>): Promise<boolean>;
  latestSnapshotId(): SnapshotId | null;
  /** Returns null unless this node is the leader. */
  describeQuorum(): QuorumDescription | null;
  /**
   * Upgrades a static quorum to kraft.version 1 by writing the version and the voters. Throws a NotLeaderError like
   * `scheduleAppend`, and a KafkaError if the voters are not ready. With `validateOnly`, nothing is written.
   */
  upgradeKraftVersion(epoch: number, level: number, validateOnly?: boolean): number;
}
