/**
 * The coordinator's decision on a request, made before anything is written. Decisions are pure: they depend only on a
 * transactional id's committed state and on whether a transition is in progress.
 */
import { NO_PRODUCER_ID } from '../../protocol/batch/batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { NO_PRODUCER_EPOCH, type TransactionMetadata } from './transaction-metadata.ts';

/** Either a producer id and epoch, or an error code. */
export interface ProducerResponse {
  readonly errorCode: number;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface Decision {
  /** The state to write, or null if nothing changes. */
  readonly next: TransactionMetadata | null;
  readonly response: ProducerResponse;
}

/** The epochs are exhausted, so the decision must be repeated with a new producer id. */
export const NEEDS_PRODUCER_ID = 'needs a producer id';

export interface KnownTransaction {
  /** The committed state, or undefined if the id is unknown. */
  readonly metadata: TransactionMetadata | undefined;
  /** A transition is written but not yet committed, or the transaction is being completed. */
  readonly isPending: boolean;
}

/** The external inputs of a decision. */
export interface DecisionContext {
  readonly nowMs: number;
  /** A new producer id, or null unless the decision has requested one. */
  readonly freshProducerId: number | null;
}

export function rejected(errorCode: number): Decision {
  return { next: null, response: errorResponse(errorCode) };
}

export function errorResponse(errorCode: number): ProducerResponse {
  return { errorCode, producerId: NO_PRODUCER_ID, producerEpoch: NO_PRODUCER_EPOCH };
}

export function producerResponse({
  producerId,
  producerEpoch,
}: Pick<TransactionMetadata, 'producerId' | 'producerEpoch'>): ProducerResponse {
  return { errorCode: ErrorCode.NONE, producerId, producerEpoch };
}
