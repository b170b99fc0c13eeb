/**
 * Ends one transaction, and gets the identity for the next one. After a timeout, the next call resumes at the same step.
 *
 * Invariants: an outcome is reported only if the coordinator's responses prove it. The next transaction does not share
 * an epoch with a request that may still arrive (KAFKA-17754), unless the brokers cannot renew epochs.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { KafkaError } from '../../../protocol/kafka-error.ts';
import type { Deadline } from '../../../runtime/scheduling/deadline.ts';
import type { ProducerIdentity } from '../sender/producer-ids.ts';
import { isFinal, TIMED_OUT } from './transaction-error.ts';
import type { TransactionRequests } from './transaction-requests.ts';

export interface EndingOptions {
  readonly requests: TransactionRequests;
  readonly owner: ProducerIdentity;
  readonly isCommit: boolean;
  /** Whether the coordinator may know about the transaction. */
  readonly hasBegun: boolean;
  /** Whether sequence numbers are missing from the log, so that the next transaction needs a new epoch. */
  readonly hasGap: boolean;
}

export type EndResult =
  /** The producer continues. If the coordinator rejected EndTxn, the transaction is aborted. */
  | { readonly next: ProducerIdentity; readonly rejection?: KafkaError }
  /** The producer has failed permanently. */
  | { readonly failure: KafkaError; readonly committed: 'yes' | 'no' | 'maybe' };

export class TransactionEnding {
  readonly #options: EndingOptions;
  readonly #bumpsEpoch: boolean;
  /** EndTxn is never repeated after a definite response, because a renewal makes the coordinator forget the outcome. */
  #response: ProducerIdentity | KafkaError | undefined;

  constructor(options: EndingOptions) {
    this.#options = options;
    this.#bumpsEpoch = options.requests.isAddedByBrokers;
  }

  /** Rejects if there is no definite result before the deadline. */
  async run(deadline: Deadline): Promise<EndResult> {
    const { requests, owner, isCommit, hasBegun, hasGap } = this.#options;
    this.#response ??= hasBegun ? await this.#end(deadline) : owner;
    const response = this.#response;
    if (response instanceof Error) return this.#recover(response, deadline);
    if (response !== owner || !(hasGap || requests.evidence.hasLostRequest)) return { next: response };
    const renewed = await this.#renew(deadline);
    if (!(renewed instanceof Error)) return { next: renewed };
    // Brokers before Kafka 2.5 cannot renew an epoch.
    if (renewed.code === ErrorCode.UNSUPPORTED_VERSION && !hasGap) return { next: owner };
    return { failure: renewed, committed: isCommit ? 'yes' : 'no' };
  }

  async #end(deadline: Deadline): Promise<ProducerIdentity | KafkaError> {
    const { requests, owner, isCommit } = this.#options;
    const response = await requests.end(owner, isCommit, deadline).catch(returnIfFinal);
    // The coordinator may have failed after it wrote the decision.
    if (isCommit && response instanceof Error && response.code === ErrorCode.UNKNOWN_SERVER_ERROR) throw response;
    return response;
  }

  /**
   * If the coordinator aborted the transaction after a timeout, it renews the identity. If another producer has taken
   * over, it rejects the renewal too.
   */
  async #recover(rejection: KafkaError, deadline: Deadline): Promise<EndResult> {
    const { requests, owner, isCommit } = this.#options;
    const { hasUncertainEnd, isRegistered } = requests.evidence;
    const inDoubt = { failure: rejection, committed: 'maybe' } as const;
    // A transaction that the coordinator has opened can be aborted in every state, unless it is committed.
    const isWrongState = rejection.code === ErrorCode.INVALID_TXN_STATE;
    if (!isCommit && isWrongState && (isRegistered || this.#bumpsEpoch)) return inDoubt;
    // The rejection of a retry says nothing about earlier attempts, unless the epoch identifies the transaction.
    const isRetry = isCommit && hasUncertainEnd;
    if (isRetry && !(this.#bumpsEpoch && TIMED_OUT.has(rejection.code))) return inDoubt;
    const renewed = await this.#renew(deadline);
    if (renewed instanceof Error) {
      const failure = renewed.code === ErrorCode.UNSUPPORTED_VERSION ? rejection : renewed;
      return { failure, committed: isRetry ? 'maybe' : 'no' };
    }
    // An expired transactional id accepts any renewal.
    return isRetry && renewed.id !== owner.id ? inDoubt : { next: renewed, rejection };
  }

  #renew(deadline: Deadline): Promise<ProducerIdentity | KafkaError> {
    return this.#options.requests.initialize(deadline, this.#options.owner).catch(returnIfFinal);
  }
}

function returnIfFinal(error: unknown): KafkaError {
  if (isFinal(error)) return error;
  throw error;
}
