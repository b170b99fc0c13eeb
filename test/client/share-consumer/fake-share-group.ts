/** A share group with one topic, in which the brokers of a FakeCluster lock records and free released ones. */

import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { FakeCluster, FakeRequest } from '../support/fake-cluster.ts';

const MAX_RECORDS = 3;

interface FakePartition {
  readonly states: ('free' | 'acquired' | 'gap' | number)[];
  readonly deliveries: number[];
}

interface AcknowledgementBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly acknowledgeTypes: readonly number[];
}

type Topics = readonly {
  readonly topicId: string;
  readonly partitions: readonly {
    readonly partitionIndex: number;
    readonly acknowledgementBatches: readonly AcknowledgementBatch[];
  }[];
}[];

export class FakeShareGroup {
  readonly #topicId: string;
  readonly partitions: FakePartition[];
  /** The epoch that a broker expects next. */
  readonly sessions = new Map<number, number>();
  readonly members = new Map<string, number>();
  readonly #cluster: FakeCluster;
  heartbeatIntervalMs = 1_000;

  constructor(cluster: FakeCluster, topic: string, records: readonly number[]) {
    this.#cluster = cluster;
    this.#topicId = cluster.topic(topic, records.length).id;
    this.partitions = records.map((count) => ({
      states: Array.from({ length: count }, () => 'free' as const),
      deliveries: Array.from({ length: count }, () => 0),
    }));
    const coordinator = { key: 'g', nodeId: 1, host: 'b1', port: 9092, errorCode: 0, errorMessage: null };
    cluster.answers.set('FindCoordinator', () => ({ coordinators: [coordinator] }));
    cluster.answers.set('ShareGroupHeartbeat', (request) => this.#heartbeat(request));
    cluster.answers.set('ShareFetch', (request) => this.#fetch(request));
    cluster.answers.set('ShareAcknowledge', (request) => this.#acknowledge(request));
  }

  #heartbeat({ body }: FakeRequest): object {
    const { memberId, memberEpoch } = body;
    const known = this.members.get(memberId);
    if (memberEpoch > 0 && known !== memberEpoch) return refusedHeartbeat(ErrorCode.UNKNOWN_MEMBER_ID);
    if (memberEpoch < 0) this.members.delete(memberId);
    else this.members.set(memberId, known ?? 1);
    const partitions = this.partitions.map((_, index) => index);
    const isFull = memberEpoch === 0 || body.subscribedTopicNames !== null;
    const assignment = isFull ? { topicPartitions: [{ topicId: this.#topicId, partitions }] } : null;
    return { errorCode: 0, memberId, memberEpoch: 1, heartbeatIntervalMs: this.heartbeatIntervalMs, assignment };
  }

  /** Returns undefined if the request has the expected epoch. */
  #session({ broker, body }: FakeRequest): object | undefined {
    const { shareSessionEpoch: epoch } = body;
    const expected = this.sessions.get(broker);
    if (epoch > 0 && expected === undefined) return { ...ANSWER, errorCode: ErrorCode.SHARE_SESSION_NOT_FOUND };
    if (epoch > 0 && epoch !== expected) return { ...ANSWER, errorCode: ErrorCode.INVALID_SHARE_SESSION_EPOCH };
    if (epoch < 0) this.sessions.delete(broker);
    else this.sessions.set(broker, epoch + 1);
    return undefined;
  }

  #take(topics: Topics): void {
    for (const { partitions } of topics) {
      for (const { partitionIndex, acknowledgementBatches } of partitions) {
        const { states } = this.partitions[partitionIndex] as FakePartition;
        for (const { firstOffset, lastOffset, acknowledgeTypes } of acknowledgementBatches) {
          for (let offset = firstOffset; offset <= lastOffset; offset++) {
            const type = acknowledgeTypes[offset - firstOffset] ?? (acknowledgeTypes[0] as number);
            if (type !== 4) states[offset] = type === 2 ? 'free' : type;
          }
        }
      }
    }
  }

  #acknowledge(request: FakeRequest): object {
    const refused = this.#session(request);
    if (refused !== undefined) return refused;
    const topics: Topics = request.body.topics;
    this.#take(topics);
    if (request.body.shareSessionEpoch < 0) this.#release(request.broker);
    return {
      ...ANSWER,
      responses: topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: 0, currentLeader: NOBODY })),
      })),
    };
  }

  #ledBy(broker: number): number[] {
    const topic = [...this.#cluster.topics.values()].find(({ id }) => id === this.#topicId);
    return this.partitions.flatMap((_, index) => (topic?.partitions[index]?.leader === broker ? [index] : []));
  }

  #release(broker: number): void {
    for (const index of this.#ledBy(broker)) {
      const { states } = this.partitions[index] as FakePartition;
      states.forEach((state, offset) => {
        if (state === 'acquired') states[offset] = 'free';
      });
    }
  }

  #fetch(request: FakeRequest): object {
    const refused = this.#session(request);
    if (refused !== undefined) return refused;
    this.#take(request.body.topics);
    const partitions = this.#ledBy(request.broker).flatMap((index) => this.#acquire(index));
    const waitMs = partitions.length > 0 ? 0 : request.body.maxWaitMs;
    const responses = partitions.length > 0 ? [{ topicId: this.#topicId, partitions }] : [];
    return { ...ANSWER, responses, waitMs };
  }

  #acquire(partitionIndex: number): object[] {
    const { states, deliveries } = this.partitions[partitionIndex] as FakePartition;
    const first = states.findIndex((state) => state === 'free' || state === 'gap');
    if (first < 0) return [];
    let last = first;
    while (last - first < MAX_RECORDS - 1 && (states[last + 1] === 'free' || states[last + 1] === 'gap')) last++;
    const records: Buffer[] = [];
    for (let offset = first; offset <= last; offset++) {
      deliveries[offset] = (deliveries[offset] as number) + 1;
      if (states[offset] !== 'gap') {
        records.push(buildBatch([{ value: Buffer.from(`v${offset}`), timestamp: 0 }], { baseOffset: offset }));
      }
      states[offset] = 'acquired';
    }
    const acquired = { firstOffset: first, lastOffset: last, deliveryCount: deliveries[first] };
    const codes = { errorCode: 0, acknowledgeErrorCode: 0, currentLeader: NOBODY };
    return [{ partitionIndex, ...codes, records: Buffer.concat(records), acquiredRecords: [acquired] }];
  }
}

export function refusedHeartbeat(errorCode: number): object {
  return { errorCode, memberEpoch: 0, heartbeatIntervalMs: 0 };
}

const NOBODY = { leaderId: -1, leaderEpoch: -1 };
const ANSWER = { errorCode: 0, acquisitionLockTimeoutMs: 30_000, responses: [], nodeEndpoints: [] };
