/**
 * What the coordinator answers to a request, before anything is written. Decisions are pure: they see the committed
 * state of a transactional id, and whether a transition of it is under way.
 */
import { NO_PRODUCER_ID } from '../../protocol/batch/batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { NO_PRODUCER_EPOCH, type TransactionMetadata } from './transaction-metadata.ts';

/** A producer id with its epoch, or an error code without them. */
export interface ProducerAnswer {
  readonly errorCode: number;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface Decision {
  /** The state to be written; null when nothing changes. */
  readonly next: TransactionMetadata | null;
  readonly answer: ProducerAnswer;
}

/** The epochs are used up: the decision is made again with a fresh producer id. */
export const NEEDS_PRODUCER_ID = 'needs a producer id';

export interface KnownTransaction {
  /** The committed state; undefined when the id is unknown. */
  readonly metadata: TransactionMetadata | undefined;
  /** A transition is written but not committed, or the transaction is being ended. */
  readonly isPending: boolean;
}

/** What a decision takes from its surroundings. */
export interface DecisionContext {
  readonly nowMs: number;
  /** A fresh producer id; null unless the decision has asked for one. */
  readonly freshProducerId: number | null;
}

export function refused(errorCode: number): Decision {
  return { next: null, answer: errorAnswer(errorCode) };
}

export function errorAnswer(errorCode: number): ProducerAnswer {
  return { errorCode, producerId: NO_PRODUCER_ID, producerEpoch: NO_PRODUCER_EPOCH };
}

export function producerAnswer({
  producerId,
  producerEpoch,
}: Pick<TransactionMetadata, 'producerId' | 'producerEpoch'>): ProducerAnswer {
  return { errorCode: ErrorCode.NONE, producerId, producerEpoch };
}
