/** Applies Fetch responses to the state of the assigned partitions, and handles each partition's error. */
import { BATCH_INCOMPLETE, wholeBatchSize } from '../../../protocol/batch/batch.ts';
import { ErrorCode, errorRow } from '../../../protocol/error-codes.ts';
import type { FetchResponse } from '../../../protocol/messages/fetch.ts';
import type { ClusterClient } from '../../cluster/cluster-client.ts';
import { toKafkaError } from '../../error-text.ts';
import { partitionKey, type TopicPartition } from '../../offsets.ts';
import { isUnreadable } from '../../unreadable.ts';
import type { TopicPartitionState } from '../topic-partition-state.ts';
import type { Chunk } from './fetch-buffer.ts';
import type { FetchOwner } from './fetch-owner.ts';
import type { BrokerSession } from './fetch-sessions.ts';
import { endOf, type FetchedPartition } from './fetched-partition.ts';
import type { Retries } from './retries.ts';

/** The number of failed reads of one offset after which the failure is reported. */
const UNREADABLE_AFTER = 3;

type PartitionData = FetchResponse['responses'][number]['partitions'][number];

export interface AppliedResponse {
  readonly chunks: Chunk[];
  /** Every partition is still to be fetched from the same broker, at the offset that its session now has. */
  readonly keepsRoutes: boolean;
}

export class FetchResponses {
  readonly #owner: FetchOwner;
  readonly #cluster: ClusterClient;
  readonly #retries: Retries;

  constructor(owner: FetchOwner, retries: Retries) {
    this.#owner = owner;
    this.#cluster = owner.cluster;
    this.#retries = retries;
  }

  /** Returns the response's records, and moves the session past them. */
  apply(response: FetchResponse, session: BrokerSession): AppliedResponse {
    const chunks: Chunk[] = [];
    let keepsRoutes = true;
    for (const topic of response.responses) {
      const name = topic.topic !== '' ? topic.topic : (this.#cluster.metadata.topicName(topic.topicId) ?? '');
      for (const data of topic.partitions) {
        const key = partitionKey(name, data.partitionIndex);
        const state = this.#owner.states().get(key);
        const asked = session.find(key);
        // Ignore the data if the partition was revoked or repositioned while the request was in flight.
        if (state === undefined || asked === undefined || state.isValidating || state.fetchOffset !== asked.offset) {
          keepsRoutes = false;
        } else if (data.errorCode !== ErrorCode.NONE) {
          this.#partitionError(state, data);
          keepsRoutes = false;
        } else {
          state.topicId = asked.topicId;
          const fetched = this.#fetched(state, data);
          if (data.preferredReadReplica >= 0 || state.failures > 0) keepsRoutes = false;
          if (fetched === undefined) continue;
          chunks.push({ state, fetched });
          session.advance(key, { ...asked, offset: fetched.nextOffset });
        }
      }
    }
    return { chunks, keepsRoutes };
  }

  /** Returns undefined if the response has no records for the partition. */
  #fetched(state: TopicPartitionState, data: PartitionData): FetchedPartition | undefined {
    if (state.failures > 0) this.#cluster.reporter.topic(state.topic, 0, state.partition);
    state.failures = 0;
    state.highWatermark = data.highWatermark;
    state.lastStableOffset = data.lastStableOffset;
    if (data.preferredReadReplica >= 0) {
      const untilMs = this.#cluster.runtime.clock.monotonicMs() + this.#cluster.settings.metadataMaxAgeMs;
      state.replica = { node: data.preferredReadReplica, untilMs };
      return undefined;
    }
    const { records } = data;
    if (records === null || records.length === 0) return undefined;
    const offset = state.fetchOffset as number;
    const end = endOf(records, offset);
    if (end.offset === offset && wholeBatchSize(records, 0, records.length) === BATCH_INCOMPLETE) {
      this.#owner.fail(tooLarge(state, offset));
      this.#retries.postpone(state);
      return undefined;
    }
    state.fetchOffset = end.offset;
    if (state.unreadable !== undefined) this.#cluster.reporter.readable(state);
    state.unreadable = undefined;
    const { topic, partition } = state;
    const lag = Math.max(0, data.highWatermark - end.offset);
    const { groupId } = this.#owner.settings;
    this.#cluster.reporter.fetched(groupId, { topic, partition, bytes: records.length, lag });
    return {
      topic: state.topic,
      partition: state.partition,
      offset,
      nextOffset: end.offset,
      highWatermark: data.highWatermark,
      records,
      leaderEpoch: end.leaderEpoch,
      aborted: this.#owner.settings.readCommitted ? (data.abortedTransactions ?? []) : [],
    };
  }

  #partitionError(state: TopicPartitionState, { errorCode, currentLeader }: PartitionData): void {
    const { replica } = state;
    state.replica = undefined;
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      // A lagging follower is no reason to reset the position, and unread records are delivered before a reset.
      if (replica !== undefined) return;
      if (state.fetchOffset !== state.position?.offset) this.#retries.postpone(state);
      else this.#outOfRange(state);
      return;
    }
    this.#retries.postpone(state);
    // As in Kafka's consumer, corrupt records fail the poll, because no retry repairs them.
    if (errorCode === ErrorCode.CORRUPT_MESSAGE) {
      const { topic, partition, fetchOffset } = state;
      const text = `The broker cannot read offset ${fetchOffset} of ${topic}-${partition}, because a segment or a remote object is missing or corrupt; the broker's log names the file`;
      // The records before that offset are delivered first.
      if (fetchOffset === state.position?.offset) this.#owner.fail(toKafkaError(errorCode, text, { topic, partition }));
      return;
    }
    if (isUnreadable(errorCode)) this.#noteUnreadable(state, errorCode);
    else if (!errorRow(errorCode).retriable) {
      this.#owner.fail(toKafkaError(errorCode, null, { topic: state.topic, partition: state.partition }));
      return;
    }
    const hasNewLeader =
      currentLeader.leaderId >= 0 &&
      this.#cluster.metadata.learnLeader(
        state.topic,
        state.partition,
        currentLeader.leaderId,
        currentLeader.leaderEpoch,
      );
    if (!hasNewLeader) void this.#retries.update(state.topic);
  }

  /** A log directory that has just failed causes one such error before the leader moves, so only a repeat is reported. */
  #noteUnreadable(state: TopicPartitionState, errorCode: number): void {
    const { topic, partition, fetchOffset: offset, unreadable } = state;
    state.unreadable = {
      errorCode,
      offset,
      count: unreadable !== undefined && unreadable.offset === offset ? unreadable.count + 1 : 1,
    };
    if (state.unreadable.count >= UNREADABLE_AFTER) this.#cluster.reporter.unreadable({ topic, partition }, errorCode);
  }

  #outOfRange(state: TopicPartitionState): void {
    if (this.#owner.settings.offsetReset === 'none') {
      const where = `${state.topic}-${state.partition}=${state.position?.offset}`;
      const text = `Fetch position out of range with no reset policy for partitions: {${where}}`;
      this.#retries.postpone(state);
      const { topic, partition } = state;
      this.#owner.fail(toKafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, text, { topic, partition }));
    } else state.forget(undefined);
  }
}

function tooLarge({ topic, partition }: TopicPartition, offset: number): Error {
  const text = `The batch of ${topic}-${partition} at offset ${offset} is larger than the fetch size, so the broker sent only part of it`;
  return toKafkaError(ErrorCode.MESSAGE_TOO_LARGE, text, { topic, partition });
}
