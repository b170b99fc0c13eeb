/**
 * The source of a leader append and what is known about its transaction (Kafka's AppendOrigin). It determines which
 * checks the log performs in addition to validating the batch.
 */

/**
 * Proof that a partition was added to a producer's transaction before its first batch is appended (KIP-890). Guards are
 * compared by identity: a guard created before a marker ended the transaction is not valid for the next transaction.
 */
export interface VerificationGuard {
  readonly producerId: number;
}

export interface AppendOrigin {
  /** If true, sequence numbers are checked and duplicates detected. Coordinators write without sequence numbers. */
  readonly isClient: boolean;
  /** Null if the transaction is already open in the partition, or if the batch is not transactional. */
  readonly guard: VerificationGuard | null;
  /**
   * The `transaction.version` of the producer whose marker is appended. From version 2, each transaction has its own
   * epoch.
   */
  readonly transactionVersion: number;
}

export const CLIENT_ORIGIN: AppendOrigin = { isClient: true, guard: null, transactionVersion: 0 };
export const COORDINATOR_ORIGIN: AppendOrigin = { isClient: false, guard: null, transactionVersion: 0 };
