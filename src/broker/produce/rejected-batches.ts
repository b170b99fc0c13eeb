/**
 * Keeps a retriable error from causing OUT_OF_ORDER_SEQUENCE_NUMBER. If a partition becomes writable between the batches that a
 * producer has in flight, the later ones find a gap. librdkafka then bumps its epoch and renumbers all unacknowledged batches,
 * including those that were stored before an outage, which are stored twice. So the batches that directly follow a rejected one get
 * the same error, and the producer retries them all in order. (Kafka reports the gap.)
 *
 * Invariant: only the error of a batch that was not appended is replaced.
 */
import { BoundedMap } from '../../base/maps.ts';
import {
  addSequence,
  BATCH_HEADER_BYTES,
  baseSequenceAt,
  lastOffsetDeltaAt,
  MAGIC_V2,
  magicAt,
  producerEpochAt,
  producerIdAt,
} from '../../protocol/batch/batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ProduceRequest } from '../../protocol/messages/produce.ts';
import { type MutablePartitionResponse, rejection } from './produce-partition.ts';
import type { Response } from './produce-response.ts';

/** An idempotent producer has at most five batches in flight. */
const MAX_FOLLOWING_BATCHES = 4;
/** An entry is needed for one round trip. This many take about 2 MiB. */
const MAX_ENTRIES = 10_000;
const UNAVAILABLE: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);
/** No topic has a longer name. */
const MAX_NAME_LENGTH = 249;

interface Rejected {
  readonly errorCode: number;
  nextSequence: number;
  followingBatches: number;
}

export class RejectedBatches {
  /** The last rejection of each producer, epoch and partition. */
  readonly #entries = new BoundedMap<string, Rejected>(MAX_ENTRIES);

  /** Called with the final responses of a request in which a partition has failed. Replaces errors in place. */
  review({ transactionalId, topicData }: ProduceRequest, responses: Response['responses']): void {
    // A transactional producer aborts instead of renumbering its batches.
    if (transactionalId !== null) return;
    for (const [i, { name, topicId, partitionData }] of topicData.entries()) {
      for (const [j, { records }] of partitionData.entries()) {
        const result = responses[i]?.partitionResponses[j] as MutablePartitionResponse;
        if (result.errorCode !== ErrorCode.NONE && isIdempotent(records) && name.length <= MAX_NAME_LENGTH)
          this.#reviewBatch(name || topicId, records, result);
      }
    }
  }

  #reviewBatch(topic: string, batch: Buffer, result: MutablePartitionResponse): void {
    const { errorCode, index } = result;
    const key = [producerIdAt(batch, 0), producerEpochAt(batch, 0), topic, index].join();
    const sequence = baseSequenceAt(batch, 0);
    const nextSequence = addSequence(sequence, lastOffsetDeltaAt(batch, 0) + 1);
    if (UNAVAILABLE.has(errorCode)) {
      this.#entries.set(key, { errorCode, nextSequence, followingBatches: 0 });
      return;
    }
    const previous = this.#entries.get(key);
    if (errorCode !== ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER || previous?.nextSequence !== sequence) return;
    previous.nextSequence = nextSequence;
    if (++previous.followingBatches === MAX_FOLLOWING_BATCHES) this.#entries.delete(key);
    Object.assign(
      result,
      rejection(index, previous.errorCode, 'The previous batch of this producer must be retried first'),
    );
  }
}

function isIdempotent(records: Buffer | null): records is Buffer {
  if (records === null || records.length < BATCH_HEADER_BYTES) return false;
  return magicAt(records, 0) === MAGIC_V2 && producerIdAt(records, 0) >= 0;
}
