/**
 * A minimal transaction coordinator for a FakeCluster: producer ids and epochs, the partitions of the open transaction,
 * and the view of a read_committed consumer. It throws if a client violates the protocol.
 */
import { isTransactionalAt, producerEpochAt, producerIdAt } from '../../../src/protocol/batch/batch.ts';
import { readRecords } from '../../../src/protocol/batch/record.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { FakeCluster, FakeRequest } from './fake-cluster.ts';

interface Known {
  producerId: number;
  epoch: number;
  partitions: Set<string>;
  /** The last completed transaction, for a client that retries EndTxn. */
  ended: { readonly epoch: number; readonly isCommit: boolean } | undefined;
  offsets: Map<string, number>;
}

export class FakeTransactions {
  /** `transaction.version`. */
  readonly level: number;
  /** The error codes for successive requests of each API. 0 means success. */
  readonly refusals = new Map<string, number[]>();
  readonly offsets = new Map<string, number>();
  /** Whether another producer has taken over, so that every renewal is rejected. */
  isFenced = false;
  readonly #cluster: FakeCluster;
  readonly #ids = new Map<string, Known>();
  readonly #ended = new Map<Buffer, boolean>();

  constructor(cluster: FakeCluster, level: number) {
    this.#cluster = cluster;
    this.level = level;
    const answer = (
      name: string,
      handle: (request: FakeRequest) => object,
      refuse: (code: number, request: FakeRequest) => object,
    ) =>
      cluster.answers.set(name, (request) => {
        const code = this.refusals.get(name)?.shift() ?? 0;
        return code === 0 ? handle(request) : refuse(code, request);
      });
    const plain = (errorCode: number) => ({ errorCode });
    answer('ApiVersions', () => this.#versions(), plain);
    answer('FindCoordinator', ({ body }) => this.#coordinator(body.coordinatorKeys[0] as string), plain);
    answer(
      'InitProducerId',
      ({ body }) => this.#initialize(body),
      (code) => ({ errorCode: code, producerEpoch: -1 }),
    );
    answer(
      'AddPartitionsToTxn',
      (request) => this.#added(request, 0),
      (code, request) => this.#added(request, code),
    );
    answer('AddOffsetsToTxn', ({ body }) => this.#addedOffsets(body), plain);
    answer(
      'TxnOffsetCommit',
      (request) => this.#committed(request, 0),
      (code, request) => this.#committed(request, code),
    );
    answer('EndTxn', ({ body }) => this.#end(body), plain);
  }

  /** Returns the values that a read_committed consumer sees in a topic. */
  visible(topic: string): string[] {
    const batches = this.#cluster.topics.get(topic)?.partitions.flatMap(({ log }) => log.batches) ?? [];
    return batches.flatMap(({ bytes }) =>
      this.#ended.get(bytes) ? readRecords(bytes).map(({ value }) => value?.toString() ?? '') : [],
    );
  }

  #versions(): object {
    const features =
      this.level === 0
        ? []
        : [{ name: 'transaction.version', maxVersionLevel: this.level, minVersionLevel: this.level }];
    return { errorCode: 0, apiKeys: [], supportedFeatures: [], finalizedFeatures: features, finalizedFeaturesEpoch: 1 };
  }

  #coordinator(key: string): object {
    const [nodeId = -1] = this.#cluster.brokers;
    return { coordinators: [{ key, nodeId, host: `b${nodeId}`, port: 9092, errorCode: 0, errorMessage: null }] };
  }

  #initialize(body: { transactionalId: string; producerId: number; producerEpoch: number }): object {
    const known = this.#ids.get(body.transactionalId);
    const isRenewal = body.producerId >= 0;
    if (isRenewal && this.isFenced) return { errorCode: ErrorCode.PRODUCER_FENCED, producerEpoch: -1 };
    if (known === undefined) {
      const producerId = this.#cluster.nextProducerId++;
      this.#ids.set(body.transactionalId, {
        producerId,
        epoch: 0,
        partitions: new Set(),
        ended: undefined,
        offsets: new Map(),
      });
      return { errorCode: 0, producerId, producerEpoch: 0 };
    }
    this.#finish(known, false);
    known.epoch++;
    return { errorCode: 0, producerId: known.producerId, producerEpoch: known.epoch };
  }

  #of(id: string, epoch: number): Known {
    const known = this.#ids.get(id);
    if (known === undefined || known.epoch !== epoch) throw new Error(`${id} is used in epoch ${epoch}`);
    return known;
  }

  #added({ body }: FakeRequest, code: number): object {
    const topics = body.v3AndBelowTopics as { name: string; partitions: number[] }[];
    if (this.level >= 2 || topics.length === 0) throw new Error('brokers add partitions here');
    const { partitions: open } = this.#of(body.v3AndBelowTransactionalId, body.v3AndBelowProducerEpoch);
    return {
      resultsByTopicV3AndBelow: topics.map(({ name, partitions }) => ({
        name,
        resultsByPartition: partitions.map((partitionIndex) => {
          if (code === 0) open.add(`${name}-${partitionIndex}`);
          return { partitionIndex, partitionErrorCode: code };
        }),
      })),
    };
  }

  #addedOffsets({
    transactionalId,
    producerEpoch,
    groupId,
  }: {
    transactionalId: string;
    producerEpoch: number;
    groupId: string;
  }): object {
    if (this.level >= 2) throw new Error('brokers add groups here');
    this.#of(transactionalId, producerEpoch).partitions.add(`group ${groupId}`);
    return { errorCode: 0 };
  }

  #committed({ body }: FakeRequest, code: number): object {
    const known = this.#of(body.transactionalId, body.producerEpoch);
    if (this.level < 2 && !known.partitions.has(`group ${body.groupId}`)) throw new Error('the group was not added');
    return {
      topics: body.topics.map(
        ({
          name,
          partitions,
        }: {
          name: string;
          partitions: { partitionIndex: number; committedOffset: number }[];
        }) => ({
          name,
          partitions: partitions.map(({ partitionIndex, committedOffset }) => {
            if (code === 0) known.offsets.set(`${name}-${partitionIndex}`, committedOffset);
            return { partitionIndex, errorCode: code };
          }),
        }),
      ),
    };
  }

  #end({
    transactionalId,
    producerEpoch,
    committed: isCommit,
  }: {
    transactionalId: string;
    producerEpoch: number;
    committed: boolean;
  }): object {
    const known = this.#ids.get(transactionalId) as Known;
    const isRepetition = known.ended?.epoch === producerEpoch && known.ended.isCommit === isCommit;
    if (!isRepetition || this.level < 2) {
      this.#finish(this.#of(transactionalId, producerEpoch), isCommit);
      known.ended = { epoch: producerEpoch, isCommit };
      if (this.level >= 2) known.epoch++;
    }
    return {
      errorCode: 0,
      producerId: this.level >= 2 ? known.producerId : -1,
      producerEpoch: this.level >= 2 ? known.epoch : -1,
    };
  }

  #finish(known: Known, isCommit: boolean): void {
    for (const { name, partitions } of this.#cluster.topics.values()) {
      for (const [index, { log }] of partitions.entries()) {
        for (const { bytes } of log.batches) {
          if (producerIdAt(bytes, 0) !== known.producerId || this.#ended.has(bytes)) continue;
          const isOurs = isTransactionalAt(bytes, 0) && producerEpochAt(bytes, 0) === known.epoch;
          if (!isOurs) throw new Error(`a batch of ${name}-${index} does not belong to the transaction`);
          if (this.level < 2 && !known.partitions.has(`${name}-${index}`))
            throw new Error(`${name}-${index} was not added`);
          this.#ended.set(bytes, isCommit);
        }
      }
    }
    if (isCommit) for (const [key, offset] of known.offsets) this.offsets.set(key, offset);
    known.offsets.clear();
    known.partitions.clear();
  }
}
