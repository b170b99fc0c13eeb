/** The share coordinator's validation errors, with Kafka's messages. */
import type { MetadataImage } from '../../metadata/image.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { SharePartitionKey } from './persister.ts';
import type { KnownSharePartition } from './share-partition-state.ts';

type Refusal = KafkaError | null;

interface Epochs {
  readonly leaderEpoch?: number;
  readonly stateEpoch?: number;
}

export function invalidNumbers({ partition }: SharePartitionKey, { leaderEpoch = 0, stateEpoch = 0 }: Epochs): Refusal {
  if (partition < 0) return invalid('The partition id cannot be a negative number.');
  if (leaderEpoch < 0) return invalid('The leader epoch cannot be a negative number.');
  return stateEpoch < 0 ? invalid('The state epoch cannot be a negative number.') : null;
}

export function uninitialized(operation: 'Read' | 'Write'): KafkaError {
  return invalid(`${operation} operation on uninitialized share partition not allowed.`);
}

function invalid(message: string): KafkaError {
  return new KafkaError(ErrorCode.INVALID_REQUEST, message);
}

export function fenced(known: KnownSharePartition | undefined, { leaderEpoch, stateEpoch }: Epochs): Refusal {
  if (known === undefined) return null;
  if (leaderEpoch !== undefined && leaderEpoch < known.leaderEpoch) {
    const message = 'The leader epoch in the request is older than the epoch on the broker.';
    return new KafkaError(ErrorCode.FENCED_LEADER_EPOCH, message);
  }
  if (stateEpoch !== undefined && stateEpoch < known.stateEpoch) {
    const message = 'The coordinator rejected the request because the state epoch did not match.';
    return new KafkaError(ErrorCode.FENCED_STATE_EPOCH, message);
  }
  return null;
}

export function unknownPartition(image: MetadataImage, { topicId, partition }: SharePartitionKey): Refusal {
  if (image.topics.byId(topicId)?.partitions[partition] !== undefined) return null;
  const message = 'This server does not host this topic-partition.';
  return new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
}
