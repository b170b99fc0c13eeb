/**
 * A minimal transactional producer that sends one request at a time and does not use `src/client/producer`. It supports
 * the protocols from before and after KIP-890. Each call returns or throws, and the caller decides what an error means
 * for the transaction.
 */
import type { ClusterClient } from '../../src/client/cluster/cluster-client.ts';
import { Coordinators } from '../../src/client/cluster/coordinator.ts';
import { isUnreachable } from '../../src/client/unreachable-error.ts';
import { type Api, api } from '../../src/network/api.ts';
import { buildBatch } from '../../src/protocol/batch/batch-builder.ts';
import { ErrorCode, errorRow } from '../../src/protocol/error-codes.ts';
import { KafkaError } from '../../src/protocol/kafka-error.ts';
import { addOffsetsToTxnRequest, addOffsetsToTxnResponse } from '../../src/protocol/messages/add-offsets-to-txn.ts';
import {
  addPartitionsToTxnRequest,
  addPartitionsToTxnResponse,
} from '../../src/protocol/messages/add-partitions-to-txn.ts';
import { endTxnRequest, endTxnResponse } from '../../src/protocol/messages/end-txn.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../../src/protocol/messages/init-producer-id.ts';
import { produceRequest, produceResponse } from '../../src/protocol/messages/produce.ts';
import { txnOffsetCommitRequest, txnOffsetCommitResponse } from '../../src/protocol/messages/txn-offset-commit.ts';
import type { Deadline } from '../../src/runtime/scheduling/deadline.ts';

const INIT_PRODUCER_ID = api(initProducerIdRequest, initProducerIdResponse);
const ADD_PARTITIONS = api(addPartitionsToTxnRequest, addPartitionsToTxnResponse);
const ADD_OFFSETS = api(addOffsetsToTxnRequest, addOffsetsToTxnResponse);
const END_TXN = api(endTxnRequest, endTxnResponse);
const PRODUCE = api(produceRequest, produceResponse);
const OFFSET_COMMIT = api(txnOffsetCommitRequest, txnOffsetCommitResponse);

/** The newest versions of each protocol. Produce 12 is the last one with names. */
const VERSIONS = {
  1: { produce: 11, endTxn: 4, offsetCommit: 4 },
  2: { produce: 12, endTxn: 5, offsetCommit: 5 },
} as const;
const LAST_CLIENT_VERSION_OF_ADD_PARTITIONS = 3;
const ALL_REPLICAS = -1;

export interface TransactionClientOptions {
  readonly cluster: ClusterClient;
  readonly transactionalId: string;
  readonly timeoutMs: number;
  /** With 2, brokers add partitions themselves, and each transaction has an epoch of its own (KIP-890). */
  readonly protocol: 1 | 2;
}

export interface KeyedRecord {
  readonly key: string | null;
  readonly value: string | null;
}

export interface InputOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly leaderEpoch?: number;
}

export interface TransactionalClient {
  /** Aborts any open transaction of this id and fences its previous producer. */
  init(): Promise<void>;
  /** Appends the records as one batch; returns the offset of the first, or -1 where the broker does not know it. */
  send(topic: string, partition: number, records: readonly KeyedRecord[]): Promise<number>;
  commitOffsets(groupId: string, offsets: readonly InputOffset[]): Promise<void>;
  end(committed: boolean): Promise<void>;
}

export class TransactionClient implements TransactionalClient {
  readonly #options: TransactionClientOptions;
  readonly #coordinators: Coordinators;
  readonly #groups: Coordinators;
  readonly #sequences = new Map<string, number>();
  readonly #added = new Set<string>();
  #producerId = -1;
  #producerEpoch = -1;

  constructor(options: TransactionClientOptions) {
    this.#options = options;
    this.#coordinators = new Coordinators(options.cluster, 'transaction');
    this.#groups = new Coordinators(options.cluster);
  }

  get identity(): { readonly producerId: number; readonly producerEpoch: number } {
    return { producerId: this.#producerId, producerEpoch: this.#producerEpoch };
  }

  async init(): Promise<void> {
    const { transactionalId, timeoutMs } = this.#options;
    const request = { transactionalId, transactionTimeoutMs: timeoutMs };
    const answer = await this.#ask(INIT_PRODUCER_ID, request, ({ errorCode }) => errorCode);
    this.#adopt(answer.producerId, answer.producerEpoch);
  }

  async send(topic: string, partition: number, records: readonly KeyedRecord[]): Promise<number> {
    const key = `${topic}-${partition}`;
    if (this.#options.protocol === 1) await this.#addPartition(topic, partition);
    const baseSequence = this.#sequences.get(key) ?? 0;
    this.#sequences.set(key, baseSequence + records.length);
    const timestamp = this.#options.cluster.runtime.clock.nowMs();
    const bytes = (text: string | null) => (text === null ? null : Buffer.from(text));
    const batch = buildBatch(
      records.map(({ key, value }) => ({ key: bytes(key), value: bytes(value), timestamp })),
      { ...this.identity, baseSequence, isTransactional: true },
    );
    return this.#produce(topic, partition, batch);
  }

  async commitOffsets(groupId: string, offsets: readonly InputOffset[]): Promise<void> {
    const { protocol, transactionalId } = this.#options;
    if (protocol === 1 && !this.#added.has(`group ${groupId}`)) {
      await this.#ask(ADD_OFFSETS, { transactionalId, ...this.identity, groupId }, ({ errorCode }) => errorCode);
      this.#added.add(`group ${groupId}`);
    }
    const topics = [...new Set(offsets.map(({ topic }) => topic))].map((name) => ({
      name,
      partitions: offsets
        .filter(({ topic }) => topic === name)
        .map(({ partition: partitionIndex, offset: committedOffset, leaderEpoch: committedLeaderEpoch = -1 }) => {
          return { partitionIndex, committedOffset, committedLeaderEpoch, committedMetadata: '' };
        }),
    }));
    await this.#repeat(OFFSET_COMMIT, async (deadline) => {
      const response = await this.#groups.call(
        groupId,
        OFFSET_COMMIT,
        { transactionalId, groupId, ...this.identity, topics },
        { codeOf: offsetsCode, deadline, maxVersion: VERSIONS[protocol].offsetCommit, operation: 'txnOffsetCommit' },
      );
      return [offsetsCode(response), response];
    });
  }

  async end(committed: boolean): Promise<void> {
    const { protocol, transactionalId } = this.#options;
    const request = { transactionalId, ...this.identity, committed };
    const answer = await this.#ask(END_TXN, request, ({ errorCode }) => errorCode, VERSIONS[protocol].endTxn);
    this.#added.clear();
    if (protocol === 2) this.#adopt(answer.producerId, answer.producerEpoch);
  }

  #adopt(producerId: number, producerEpoch: number): void {
    this.#producerId = producerId;
    this.#producerEpoch = producerEpoch;
    this.#sequences.clear();
    this.#added.clear();
  }

  async #addPartition(topic: string, partition: number): Promise<void> {
    const key = `${topic}-${partition}`;
    if (this.#added.has(key)) return;
    const request = {
      v3AndBelowTransactionalId: this.#options.transactionalId,
      v3AndBelowProducerId: this.#producerId,
      v3AndBelowProducerEpoch: this.#producerEpoch,
      v3AndBelowTopics: [{ name: topic, partitions: [partition] }],
    };
    await this.#ask(
      ADD_PARTITIONS,
      request,
      ({ resultsByTopicV3AndBelow: [found] }) => found?.resultsByPartition[0]?.partitionErrorCode ?? -1,
      LAST_CLIENT_VERSION_OF_ADD_PARTITIONS,
    );
    this.#added.add(key);
  }

  async #produce(topic: string, partition: number, records: Buffer): Promise<number> {
    const { cluster, protocol, transactionalId } = this.#options;
    const request = {
      transactionalId,
      acks: ALL_REPLICAS,
      timeoutMs: cluster.settings.requestTimeoutMs,
      topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
    };
    const maxVersion = VERSIONS[protocol].produce;
    return this.#repeat(PRODUCE, async (deadline, attempt) => {
      const leaderOf = () => cluster.metadata.partition(topic, partition)?.leader ?? -1;
      if (attempt > 0 || leaderOf() < 0) await cluster.refresh([topic], { deadline });
      if (leaderOf() < 0) return [ErrorCode.LEADER_NOT_AVAILABLE, -1];
      const options = { node: leaderOf(), deadline, maxVersion, once: true, operation: 'produce' };
      const answer = (await cluster.call(PRODUCE, request, options)).responses[0]?.partitionResponses[0];
      // An earlier attempt wrote the batch, too long ago for the broker to know its offset.
      if (answer?.errorCode === ErrorCode.DUPLICATE_SEQUENCE_NUMBER) return [0, -1];
      return [answer?.errorCode ?? -1, answer?.baseOffset ?? -1];
    });
  }

  /** Asks the coordinator of the transactional id. */
  #ask<In, Out>(which: Api<In, Out>, value: In, codeOf: (answer: Out) => number, maxVersion?: number): Promise<Out> {
    const version = maxVersion === undefined ? {} : { maxVersion };
    return this.#repeat(which, async (deadline) => {
      const options = { codeOf, deadline, operation: which.request.name, ...version };
      const answer = await this.#coordinators.call(this.#options.transactionalId, which, value, options);
      return [codeOf(answer), answer];
    });
  }

  /** Retries until the response is final or the deadline passes. */
  async #repeat<Out>(
    { request }: { readonly request: { readonly name: string } },
    run: (deadline: Deadline, attempt: number) => Promise<readonly [number, Out]>,
  ): Promise<Out> {
    const { cluster } = this.#options;
    const deadline = cluster.deadline();
    for (let attempt = 0; ; attempt++) {
      let code: number = ErrorCode.NETWORK_EXCEPTION;
      try {
        const [answered, out] = await run(deadline, attempt);
        if (answered === 0) return out;
        code = answered;
      } catch (error) {
        if (!isUnreachable(error) || cluster.isClosed) throw error;
      }
      if (!errorRow(code).retriable || deadline.passed) {
        throw new KafkaError(code, `${request.name} of ${this.#options.transactionalId}: ${errorRow(code).name}`);
      }
      await cluster.pause(attempt, deadline);
    }
  }
}

function offsetsCode(response: {
  readonly topics: readonly { readonly partitions: readonly { readonly errorCode: number }[] }[];
}): number {
  for (const { partitions } of response.topics) {
    for (const { errorCode } of partitions) if (errorCode !== 0) return errorCode;
  }
  return 0;
}
