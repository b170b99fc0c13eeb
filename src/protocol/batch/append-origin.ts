/**
 * Who appends as the leader of a partition, and what is known of its transaction (Kafka's AppendOrigin). It decides which
 * checks the log makes beside those of the batch itself.
 */

/**
 * Proof that a partition was added to a producer's transaction before its first batch is appended (KIP-890). Guards are
 * told apart by identity: one that was made before a marker ended the transaction is not valid for the next one.
 */
export interface VerificationGuard {
  readonly producerId: number;
}

export interface AppendOrigin {
  /** Sequences and duplicates are checked. Coordinators write without sequences. */
  readonly isClient: boolean;
  /** Null where the transaction is open in the partition already, or where there is none. */
  readonly guard: VerificationGuard | null;
  /** `transaction.version` of the producer whose marker is appended. From 2 on each transaction has an epoch of its own. */
  readonly transactionVersion: number;
}

export const CLIENT_ORIGIN: AppendOrigin = { isClient: true, guard: null, transactionVersion: 0 };
export const COORDINATOR_ORIGIN: AppendOrigin = { isClient: false, guard: null, transactionVersion: 0 };
