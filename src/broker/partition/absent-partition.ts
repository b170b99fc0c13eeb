/** The wire error codes for what a broker does not have. */
import type { MetadataImage } from '../../metadata/image.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { topicNameProblem } from '../../protocol/topic-name.ts';

/** A topic that cannot exist is told from one that may still be created, because clients wait for the latter. */
export function absentTopicError(topic: string): number {
  return topicNameProblem(topic) === null ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.INVALID_TOPIC_EXCEPTION;
}

/** For a partition that this broker does not host. */
export function absentPartitionError(image: MetadataImage, nodeId: number, topic: string, partition: number): number {
  const known = image.topics.partition(topic, partition);
  if (!known) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  // The image is published only once everything that it assigns to this broker is hosted. An assigned partition that is
  // missing could not be opened.
  return known.replicas.includes(nodeId) ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}
