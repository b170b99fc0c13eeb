/**
 * A transactional producer's requests to its transaction coordinator and to group coordinators. Each is retried until
 * there is a definite result or its deadline passes. With `transaction.version` 2 (KIP-890), brokers take over most of
 * them.
 */
import { type Api, api } from '../../../network/api.ts';
import { API_VERSIONS, SOFTWARE } from '../../../network/client/client-link.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { addOffsetsToTxnRequest, addOffsetsToTxnResponse } from '../../../protocol/messages/add-offsets-to-txn.ts';
import {
  addPartitionsToTxnRequest,
  addPartitionsToTxnResponse,
} from '../../../protocol/messages/add-partitions-to-txn.ts';
import { endTxnRequest, endTxnResponse } from '../../../protocol/messages/end-txn.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../../../protocol/messages/init-producer-id.ts';
import { txnOffsetCommitRequest, txnOffsetCommitResponse } from '../../../protocol/messages/txn-offset-commit.ts';
import { type Deadline, pause } from '../../../runtime/scheduling/deadline.ts';
import { groupByTopic } from '../../admin/committed-offsets.ts';
import type { ClusterClient } from '../../cluster/cluster-client.ts';
import { Coordinators } from '../../cluster/coordinator.ts';
import type { OffsetToCommit } from '../../consumer/record.ts';
import type { GroupMetadata } from '../../consumer/transactional-offsets.ts';
import { toKafkaError } from '../../error-text.ts';
import type { TopicPartition } from '../../offsets.ts';
import type { ProducerIdentity } from '../sender/producer-ids.ts';
import { classifyErrorCode } from './transaction-error.ts';

const INIT_PRODUCER_ID = api(initProducerIdRequest, initProducerIdResponse);
const ADD_PARTITIONS = api(addPartitionsToTxnRequest, addPartitionsToTxnResponse);
const ADD_OFFSETS = api(addOffsetsToTxnRequest, addOffsetsToTxnResponse);
const COMMIT_OFFSETS = api(txnOffsetCommitRequest, txnOffsetCommitResponse);
const END = api(endTxnRequest, endTxnResponse);

/** The newest versions with which clients add partitions and offsets themselves. */
const LAST_CLASSIC = { addPartitions: 3, commitOffsets: 4, end: 4 };
/** Later versions name topics by their ids. */
const LAST_OFFSETS_WITH_NAMES = 5;
/** The backoff for CONCURRENT_TRANSACTIONS. It is short, because the previous transaction is about to complete. */
const BUSY_PAUSE_MS = 20;

export interface TransactionSettings {
  readonly transactionalId: string;
  readonly transactionTimeoutMs: number;
  readonly twoPhaseCommit: boolean;
}

/** What the requests of one transaction reveal about its state on the brokers. */
class TransactionEvidence {
  /** The coordinator has confirmed that the transaction is open. */
  isRegistered = false;
  /** A request got no response, and may still arrive. */
  hasLostRequest = false;
  /** An EndTxn attempt may have taken effect without reporting success. */
  hasUncertainEnd = false;
}

export class TransactionRequests {
  evidence = new TransactionEvidence();
  readonly #cluster: ClusterClient;
  readonly #settings: TransactionSettings;
  readonly #transactions: Coordinators;
  readonly #groups: Coordinators;
  #isAddedByBrokers = false;

  constructor(cluster: ClusterClient, settings: TransactionSettings) {
    this.#cluster = cluster;
    this.#settings = settings;
    this.#transactions = new Coordinators(cluster, 'transaction');
    this.#groups = new Coordinators(cluster);
  }

  /** Whether brokers add partitions to transactions, and every EndTxn starts a new epoch (`transaction.version` 2). */
  get isAddedByBrokers(): boolean {
    return this.#isAddedByBrokers;
  }

  /** Called when a transaction begins. */
  resetEvidence(): void {
    this.evidence = new TransactionEvidence();
  }

  /**
   * Gets the identity for the transactional id, which fences earlier producers and aborts their open transaction. With
   * `previous`, it only renews that identity, and fails if another producer has taken over (KIP-360).
   */
  async initialize(deadline: Deadline, previous?: ProducerIdentity): Promise<ProducerIdentity> {
    await this.#learnVersion(deadline);
    const { transactionalId, transactionTimeoutMs, twoPhaseCommit } = this.#settings;
    const request = {
      transactionalId,
      transactionTimeoutMs,
      ...(twoPhaseCommit && { enable2Pc: true }),
      ...(previous && { producerId: previous.id, producerEpoch: previous.epoch }),
    };
    const response = await this.#request(INIT_PRODUCER_ID, request, {
      codesOf: ({ errorCode }) => [errorCode],
      deadline,
      operation: 'initTransactions',
    });
    return { id: response.producerId, epoch: response.producerEpoch };
  }

  async #learnVersion(deadline: Deadline): Promise<void> {
    const { finalizedFeatures } = await this.#cluster.call(API_VERSIONS, SOFTWARE, {
      deadline,
      operation: 'initTransactions',
    });
    const level = finalizedFeatures.find(({ name }) => name === 'transaction.version')?.maxVersionLevel ?? 0;
    this.#isAddedByBrokers = level >= 2;
  }

  async addPartitions(
    by: ProducerIdentity,
    partitions: readonly TopicPartition[],
    deadline: Deadline,
    isCancelled: () => boolean,
  ): Promise<void> {
    const request = {
      v3AndBelowTransactionalId: this.#settings.transactionalId,
      v3AndBelowProducerId: by.id,
      v3AndBelowProducerEpoch: by.epoch,
      v3AndBelowTopics: groupByTopic(partitions).map(([name, list]) => ({
        name,
        partitions: list.map(({ partition }) => partition),
      })),
    };
    await this.#request(ADD_PARTITIONS, request, {
      codesOf: ({ resultsByTopicV3AndBelow: topics }) =>
        topics.flatMap(({ resultsByPartition }) =>
          resultsByPartition.map(({ partitionErrorCode }) => partitionErrorCode),
        ),
      maxVersion: LAST_CLASSIC.addPartitions,
      deadline,
      operation: 'addPartitionsToTransaction',
      isCancelled,
    });
    this.evidence.isRegistered = true;
  }

  async commitOffsets(
    by: ProducerIdentity,
    group: GroupMetadata,
    offsets: readonly OffsetToCommit[],
    deadline: Deadline,
  ): Promise<void> {
    const { transactionalId } = this.#settings;
    const producer = { transactionalId, producerId: by.id, producerEpoch: by.epoch, groupId: group.groupId };
    const operation = 'sendOffsetsToTransaction';
    if (!this.#isAddedByBrokers) {
      await this.#request(ADD_OFFSETS, producer, { codesOf: ({ errorCode }) => [errorCode], deadline, operation });
      this.evidence.isRegistered = true;
    }
    const { memberId = '', generation = -1, instanceId = null } = group;
    const request = {
      ...producer,
      memberId,
      generationIdOrMemberEpoch: generation,
      groupInstanceId: instanceId,
      topics: groupByTopic(offsets).map(([name, list]) => ({
        name,
        partitions: list.map(({ partition, offset, leaderEpoch = -1, metadata = '' }) => ({
          partitionIndex: partition,
          committedOffset: offset,
          committedLeaderEpoch: leaderEpoch,
          committedMetadata: metadata,
        })),
      })),
    };
    await this.#request(COMMIT_OFFSETS, request, {
      group: group.groupId,
      codesOf: ({ topics }) => topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode)),
      maxVersion: this.#isAddedByBrokers ? LAST_OFFSETS_WITH_NAMES : LAST_CLASSIC.commitOffsets,
      deadline,
      operation,
    });
  }

  /** Returns the identity for the next transaction, which is a new one with `transaction.version` 2. */
  async end(by: ProducerIdentity, isCommit: boolean, deadline: Deadline): Promise<ProducerIdentity> {
    const { transactionalId } = this.#settings;
    const request = { transactionalId, producerId: by.id, producerEpoch: by.epoch, committed: isCommit };
    const { producerId, producerEpoch } = await this.#request(END, request, {
      codesOf: ({ errorCode }) => [errorCode],
      ...(this.#isAddedByBrokers ? {} : { maxVersion: LAST_CLASSIC.end }),
      deadline,
      operation: isCommit ? 'commitTransaction' : 'abortTransaction',
      onUncertain: () => {
        this.evidence.hasUncertainEnd = true;
      },
    });
    return producerId < 0 ? by : { id: producerId, epoch: producerEpoch };
  }

  /** Rejects with the first error that is not retriable, or when the deadline passes. */
  async #request<In, Out>(
    which: Api<In, Out>,
    value: In,
    options: {
      readonly codesOf: (response: Out) => readonly number[];
      /** Sends the request to this group's coordinator instead of the transaction coordinator. */
      readonly group?: string;
      readonly maxVersion?: number;
      readonly deadline: Deadline;
      readonly operation: string;
      /** Stops the retries of a request that the coordinator has rejected. */
      readonly isCancelled?: () => boolean;
      /** Called for each failed attempt that may have taken effect. */
      readonly onUncertain?: () => void;
    },
  ): Promise<Out> {
    const { codesOf, group, deadline, isCancelled, onUncertain, ...rest } = options;
    const coordinators = group === undefined ? this.#transactions : this.#groups;
    const codeOf = (response: Out) => {
      const code = codesOf(response)[0] ?? ErrorCode.NONE;
      if (code === ErrorCode.UNKNOWN_SERVER_ERROR || classifyErrorCode(code) === 'retry') onUncertain?.();
      return code;
    };
    const onNoResponse = () => {
      this.evidence.hasLostRequest = true;
      onUncertain?.();
    };
    for (let attempt = 0; ; attempt++) {
      const key = group ?? this.#settings.transactionalId;
      const response = await coordinators.call(key, which, value, { ...rest, codeOf, onNoResponse, deadline });
      const codes = codesOf(response).filter((code) => code !== ErrorCode.NONE);
      const [first] = codes;
      if (first === undefined) return response;
      const final = codes.find((code) => classifyErrorCode(code) !== 'retry');
      if (final !== undefined || deadline.passed || isCancelled?.())
        throw toKafkaError(final ?? first, null, group === undefined ? {} : { group });
      if (first !== ErrorCode.CONCURRENT_TRANSACTIONS) await this.#cluster.pause(attempt, deadline);
      else await pause(this.#cluster.runtime, Math.min(2 ** attempt, BUSY_PAUSE_MS, deadline.leftMs));
    }
  }
}
