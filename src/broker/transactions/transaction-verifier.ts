/**
 * Asks the coordinator of a transactional id whether partitions belong to the producer's transaction, or to add them
 * (Kafka's AddPartitionsToTxnManager, KIP-890). The log refuses the first transactional batch of a producer without it,
 * so that no late batch opens a transaction that nothing would end.
 *
 * A coordinator of this broker is asked directly. Another broker has one request under way at a time; what comes
 * meanwhile goes into the next one.
 */
import type { Logger } from '../../base/logger.ts';
import { api } from '../../network/api.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import {
  type AddPartitionsToTxnResponse,
  addPartitionsToTxnRequest,
  addPartitionsToTxnResponse,
} from '../../protocol/messages/add-partitions-to-txn.ts';
import type { BrokerRequests } from '../broker-requests.ts';

/** What the client of a transactional request can do; its version tells (Kafka's TransactionSupportedOperation). */
export interface TransactionSupport {
  /** The client has not added its partitions itself: the broker does (`transaction.version` 2). */
  readonly addsPartitions: boolean;
  /** The client knows TRANSACTION_ABORTABLE. */
  readonly knowsAbortable: boolean;
}

/** A producer's transaction, and partitions of it by topic. */
export interface TransactionPartitions {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly partitions: ReadonlyMap<string, ReadonlySet<number>>;
}

/** The error code of a partition. */
export type PartitionErrors = (topic: string, partition: number) => number;

/** The transaction coordinator of this broker, as the verifier uses it. */
export interface LocalTransactions {
  /** Resolves with the error code for all partitions. */
  addPartitions(transaction: TransactionPartitions, clientTransactionVersion: number): Promise<number>;
  verifyPartitions(transaction: TransactionPartitions): PartitionErrors;
}

export interface TransactionVerifierOptions {
  readonly nodeId: number;
  readonly coordinator: LocalTransactions;
  /** The broker that leads the id's partition of `__transaction_state`; undefined while none does. */
  readonly coordinatorOf: (transactionalId: string) => number | undefined;
  readonly requests: Pick<BrokerRequests, 'send'>;
  readonly logger: Logger;
}

interface Question extends TransactionPartitions {
  readonly verifyOnly: boolean;
  readonly answer: (errors: PartitionErrors) => void;
}

const ADD_PARTITIONS = { api: api(addPartitionsToTxnRequest, addPartitionsToTxnResponse), oldestVersion: 4 };
/** The coordinator counts brokers as clients of this `transaction.version`. */
const BROKER_TRANSACTION_VERSION = 2;

export class TransactionVerifier {
  readonly #options: TransactionVerifierOptions;
  /** Questions for the brokers that are being asked. */
  readonly #waiting = new Map<number, Question[]>();

  constructor(options: TransactionVerifierOptions) {
    this.#options = options;
  }

  /** Never rejects: all that can go wrong is an error of the partitions, as the client knows it. */
  async verifyOrAdd(transaction: TransactionPartitions, support: TransactionSupport): Promise<PartitionErrors> {
    const errors = await this.#ask(transaction, !support.addsPartitions);
    return (topic, partition) => clientError(errors(topic, partition), support);
  }

  #ask(transaction: TransactionPartitions, verifyOnly: boolean): Promise<PartitionErrors> {
    const { nodeId, coordinator, coordinatorOf } = this.#options;
    const broker = coordinatorOf(transaction.transactionalId);
    if (broker === undefined) return Promise.resolve(always(ErrorCode.COORDINATOR_NOT_AVAILABLE));
    if (broker !== nodeId) {
      return new Promise((answer) => this.#enqueue(broker, { ...transaction, verifyOnly, answer }));
    }
    if (verifyOnly) return Promise.resolve(coordinator.verifyPartitions(transaction));
    return coordinator.addPartitions(transaction, BROKER_TRANSACTION_VERSION).then(always);
  }

  #enqueue(broker: number, question: Question): void {
    const waiting = this.#waiting.get(broker);
    if (waiting !== undefined) {
      waiting.push(question);
      return;
    }
    this.#waiting.set(broker, [question]);
    void this.#askBroker(broker);
  }

  async #askBroker(broker: number): Promise<void> {
    for (;;) {
      const waiting = this.#waiting.get(broker) ?? [];
      if (waiting.length === 0) break;
      const { batch, rest } = split(waiting);
      this.#waiting.set(broker, rest);
      await this.#send(broker, batch);
    }
    this.#waiting.delete(broker);
  }

  async #send(broker: number, batch: readonly Question[]): Promise<void> {
    const transactions = batch.map(({ partitions, answer: _answer, ...transaction }) => ({
      ...transaction,
      topics: Array.from(partitions, ([name, indexes]) => ({ name, partitions: [...indexes] })),
    }));
    try {
      const response = await this.#options.requests.send(broker, ADD_PARTITIONS, { transactions });
      if (response.errorCode !== ErrorCode.NONE)
        throw new KafkaError(response.errorCode, errorName(response.errorCode));
      for (const question of batch) question.answer(resultsOf(response, question.transactionalId));
    } catch (error) {
      const code = this.#failure(broker, error);
      for (const question of batch) question.answer(always(code));
    }
  }

  #failure(broker: number, error: unknown): number {
    const { logger } = this.#options;
    if (!(error instanceof KafkaError)) {
      logger.error(`Asking broker ${broker} for partitions of transactions hit an unexpected error`, error);
      return ErrorCode.UNKNOWN_SERVER_ERROR;
    }
    // A broker before Kafka 3.5 cannot be asked: the transaction goes on without the verification, as in Kafka.
    if (error.code === ErrorCode.UNSUPPORTED_VERSION) return ErrorCode.NONE;
    logger.warn(`Broker ${broker} did not tell whether partitions belong to transactions: ${error.message}`);
    if (error.code === ErrorCode.BROKER_NOT_AVAILABLE) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    // That the brokers do not trust each other is nothing that a client can mend.
    return error.code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED ? ErrorCode.INVALID_TXN_STATE : error.code;
  }
}

/** An answer names its transactions by their id, so that a request has each of them only once. */
function split(waiting: readonly Question[]): { readonly batch: Question[]; readonly rest: Question[] } {
  const batch = new Map<string, Question>();
  const rest: Question[] = [];
  for (const question of waiting) {
    if (batch.has(question.transactionalId)) rest.push(question);
    else batch.set(question.transactionalId, question);
  }
  return { batch: [...batch.values()], rest };
}

function always(errorCode: number): PartitionErrors {
  return () => errorCode;
}

function resultsOf({ resultsByTransaction }: AddPartitionsToTxnResponse, transactionalId: string): PartitionErrors {
  const result = resultsByTransaction.find((each) => each.transactionalId === transactionalId);
  return (topic, partition) => {
    const ofTopic = result?.topicResults.find(({ name }) => name === topic);
    const found = ofTopic?.resultsByPartition.find(({ partitionIndex }) => partitionIndex === partition);
    return found?.partitionErrorCode ?? ErrorCode.INVALID_TXN_STATE;
  };
}

function clientError(code: number, { knowsAbortable }: TransactionSupport): number {
  if (code === ErrorCode.PRODUCER_FENCED) return ErrorCode.INVALID_PRODUCER_EPOCH;
  return code === ErrorCode.TRANSACTION_ABORTABLE && !knowsAbortable ? ErrorCode.INVALID_TXN_STATE : code;
}
