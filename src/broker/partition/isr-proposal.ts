/**
 * An ISR change that a partition leader requests from the controller (AlterPartition, KIP-497), and its result. A
 * leader has at most one proposal in flight per partition, until the response arrives or newer metadata supersedes it.
 */
import type { Uuid } from '../../base/uuid.ts';

export interface IsrMember {
  readonly brokerId: number;
  /** -1 if the epoch is unknown, in which case the controller does not check it. */
  readonly brokerEpoch: number;
}

export interface IsrResult {
  /** The other fields are valid only if the error code is 0. */
  readonly errorCode: number;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  readonly leaderRecoveryState: number;
  readonly partitionEpoch: number;
}

export interface IsrProposal {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly isr: readonly IsrMember[];
  readonly leaderRecoveryState: number;
  /** Returns false once newer metadata has superseded the proposal, which then need not be resent. */
  isCurrent(): boolean;
  /** Handles the controller's response. Returns true if the proposal should be resent. */
  onResult(result: IsrResult): boolean;
}
