/** Runs before a TxnOffsetCommit is written: joins the producer's transaction, and rejects a delayed request. */
import { CONSUMER_OFFSETS } from '../../coordinator/internal-topics.ts';
import { LateRequests } from '../../coordinator/transaction/late-requests.ts';
import type { RequestContext } from '../../network/server/handler.ts';
import type { VerificationGuard } from '../../protocol/batch/append-origin.ts';
import { NO_SEQUENCE } from '../../protocol/batch/batch.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { BrokerServices } from '../services.ts';
import { type Admission, joinTransaction, type Producer } from './join-transaction.ts';

/** From this version of TxnOffsetCommit on, the broker adds the group's partition to the transaction (KIP-890). */
const OFFSETS_ADDED_BY_BROKER_FROM = 5;
const ABORTABLE_KNOWN_FROM = 4;

export class OffsetAdmission {
  readonly #services: BrokerServices;
  readonly #lateRequests: LateRequests;

  constructor(services: BrokerServices) {
    this.#services = services;
    this.#lateRequests = new LateRequests(services.runtime.clock, services.logger);
  }

  /** Resolves with the guard for the group's partition of `__consumer_offsets`, or rejects with a KafkaError. */
  async join(producer: Producer, partition: number, context: RequestContext): Promise<VerificationGuard | null> {
    const [admission] = await joinTransaction(this.#services, {
      verifier: this.#services.transactions,
      producer,
      batches: [{ topic: CONSUMER_OFFSETS.name, partition, baseSequence: NO_SEQUENCE }],
      support: {
        addsPartitions: context.apiVersion >= OFFSETS_ADDED_BY_BROKER_FROM,
        knowsAbortable: context.apiVersion >= ABORTABLE_KNOWN_FROM,
      },
    });
    const { errorCode, guard } = admission as Admission;
    if (errorCode !== ErrorCode.NONE) {
      throw new KafkaError(errorCode, `the offsets cannot be added to the transaction: ${errorName(errorCode)}`);
    }
    // Offsets have no sequence numbers, so under either protocol a delayed request could overwrite newer offsets.
    const request = { ...producer, connection: context };
    if (this.#lateRequests.rejects('commit offsets', request)) {
      throw new KafkaError(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, 'the offsets may be outdated');
    }
    this.#lateRequests.accepted('commit offsets', request);
    return guard;
  }
}
