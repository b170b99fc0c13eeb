/**
 * The disk and network interfaces that Raft needs. `server` implements RaftLog on partition storage and RaftTransport
 * on connections. Snapshots and quorum-state are plain files (snapshot-files.ts, quorum-state.ts).
 */
import type { NodeAddress, RaftRequest, RaftResponse } from '../messages.ts';
import type { SnapshotId } from '../raft-client.ts';
import type { Voter } from '../voters/voters.ts';

export interface OffsetAndEpoch {
  readonly offset: number;
  readonly epoch: number;
}

/**
 * The segments of `__cluster_metadata-0`. All methods except `sync` are synchronous. An exception stops the node,
 * because a voter whose log has failed must not keep voting.
 */
export interface RaftLog {
  /** The first offset that can be read. */
  startOffset(): number;
  /** The offset that the next appended record will get. */
  endOffset(): number;
  /** The epoch of the last batch, the snapshot's epoch after `truncateFully`, or 0 for an empty log. */
  lastEpoch(): number;
  /**
   * Returns the largest epoch not greater than `epoch`, and its end offset. This is sent to a replica whose log
   * diverges.
   */
  endOffsetForEpoch(epoch: number): OffsetAndEpoch;
  /**
   * Appends complete batches that already have their base offset and leader epoch. The first must start at
   * `endOffset()`.
   */
  append(batches: Uint8Array): void;
  /** Makes everything appended so far durable. Never called again after it has failed. */
  sync(): Promise<void>;
  /** Whether the disk is full, in which case appended batches wait in memory and further appends are still accepted. */
  waitsForSpace(): boolean;
  /**
   * Reads complete batches, starting with the one that contains `offset`. Returns at least one unless the log ends
   * there.
   */
  read(offset: number, maxBytes: number): Uint8Array;
  /** Removes the record at `offset` and everything after it. */
  truncateTo(offset: number): void;
  /** Empties the log and restarts it at the snapshot's end offset. */
  truncateFully(to: SnapshotId): void;
  /**
   * Repairs a gap between two segments left by a crash. If a snapshot up to `covered` contains the lost records,
   * removes the segments before the gap; otherwise removes those after it.
   */
  settleGaps(covered: number): void;
  /** Removes the segments that a snapshot fully covers. The snapshot's end offset becomes the log start offset. */
  deleteBefore(snapshot: SnapshotId): void;
  sizeInBytes(): number;
}

/** Sends messages to other nodes over one connection each. A message may be lost, but is never delivered twice. */
export interface RaftTransport {
  /** Called once, before the first message. */
  start(events: RaftTransportEvents): void;
  /** Rejects if no response arrives. The request may still have been delivered. */
  send(to: NodeAddress, request: RaftRequest, timeoutMs: number): Promise<RaftResponse>;
  /** The range of kraft.version that a node reports in ApiVersions. */
  kraftVersionsOf(address: NodeAddress, timeoutMs: number, clusterId?: string): Promise<Voter['kraftVersion'] | null>;
  close(): void;
}

export interface RaftTransportEvents {
  /** Called when a node has stopped listening: its connection closed and the reconnect was refused. */
  refused(address: NodeAddress): void;
}
