/**
 * What a partition's leader asks of the controller (AlterPartition, KIP-497), and what comes back. A leader has one
 * proposal under way for a partition; it stands until it is answered or newer metadata overtakes it.
 */
import type { Uuid } from '../../base/uuid.ts';

export interface IsrMember {
  readonly brokerId: number;
  /** -1 when the epoch is unknown; then the controller does not check it. */
  readonly brokerEpoch: number;
}

export interface IsrAnswer {
  /** A wire error code. The other fields are valid only when it is 0. */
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
  /** False once newer metadata has overtaken the proposal, which then need not be sent again. */
  isCurrent(): boolean;
  /** Takes the controller's answer. Returns true when the proposal is to be sent again. */
  answered(answer: IsrAnswer): boolean;
}
