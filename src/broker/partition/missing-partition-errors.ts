/** Error codes for topics and partitions that a broker does not have. */
import type { MetadataImage } from '../../metadata/image.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { topicNameProblem } from '../../protocol/topic-name.ts';

/** Distinguishes an invalid topic name from a topic that may still be created, because clients wait for the latter. */
export function absentTopicError(topic: string): number {
  return topicNameProblem(topic) === null ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.INVALID_TOPIC_EXCEPTION;
}

/** Returns the error code for a partition that this broker does not host. */
export function absentPartitionError(image: MetadataImage, nodeId: number, topic: string, partition: number): number {
  const known = image.topics.partition(topic, partition);
  if (!known) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  // The image is published only after all replicas assigned to this broker are hosted, so an assigned partition that is
  // missing could not be opened.
  return known.replicas.includes(nodeId) ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}
