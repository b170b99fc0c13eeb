/**
 * The consumer protocol embedded in the classic protocol: subscriptions and assignments by topic name, which members
 * exchange as bytes.
 */
import type { Uuid } from '../../../base/uuid.ts';
import type { MetadataImage } from '../../../metadata/image.ts';
import { int16At, setInt16At } from '../../../protocol/batch/batch.ts';
import { decodePrefix, encodeMessage } from '../../../protocol/codec.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError, ProtocolError } from '../../../protocol/kafka-error.ts';
import {
  type ConsumerProtocolSubscription,
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../../../protocol/messages/consumer-protocol.ts';
import type { AssignedPartitions, Assignment, TopicPartitions } from './assignment.ts';

/** Newer versions only add fields. */
const NEWEST = 3;

function versionOf(bytes: Uint8Array): number {
  if (bytes.length < 2) throw malformed();
  const version = int16At(bytes, 0);
  if (version < 0) throw malformed();
  return Math.min(version, NEWEST);
}

function malformed(cause?: Error): KafkaError {
  return new KafkaError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, 'Malformed embedded consumer protocol.', { cause });
}

/** Some clients declare a version but omit its fields. Their subscribed topics can still be read as version 0. */
export function readSubscription(
  metadata: Uint8Array,
  version: number = versionOf(metadata),
): ConsumerProtocolSubscription {
  try {
    return decodePrefix(consumerProtocolSubscription, version, metadata, 2).value;
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    if (version === 0) throw malformed(error);
    return readSubscription(metadata, 0);
  }
}

/** A member that has not synced has an empty assignment. */
export function readAssignment(image: MetadataImage, bytes: Uint8Array): TopicPartitions[] {
  return withIds(image, decodeAssignment(bytes).assignedPartitions);
}

/** Reports whether the client's assignor added its own data to an assignment. */
export function hasUserData(assignment: Uint8Array): boolean {
  return (decodeAssignment(assignment).userData?.length ?? 0) > 0;
}

function decodeAssignment(bytes: Uint8Array) {
  if (bytes.length === 0) return { assignedPartitions: [], userData: null };
  const version = versionOf(bytes);
  try {
    return decodePrefix(consumerProtocolAssignment, version, bytes, 2).value;
  } catch (error) {
    throw error instanceof ProtocolError ? malformed(error) : error;
  }
}

/** Deleted topics are omitted. */
export function withIds(
  image: MetadataImage,
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
): TopicPartitions[] {
  return topics.flatMap(({ topic, partitions }) => {
    const topicId: Uuid | undefined = image.topics.byName(topic)?.id;
    return topicId === undefined ? [] : [{ topicId, partitions }];
  });
}

/** Encodes the assignment in the version of the member's subscription. */
export function writeAssignment(
  image: MetadataImage,
  assigned: AssignedPartitions | Assignment,
  subscription: Uint8Array,
): Buffer {
  const version = versionOf(subscription);
  const assignedPartitions = [...assigned].flatMap(([topicId, partitions]) => {
    const topic = image.topics.byId(topicId)?.name;
    return topic === undefined ? [] : [{ topic, partitions: [...partitions.keys()].sort((a, b) => a - b) }];
  });
  const body = encodeMessage(consumerProtocolAssignment, version, { assignedPartitions, userData: null });
  const bytes = Buffer.allocUnsafe(2 + body.length);
  setInt16At(bytes, 0, version);
  body.copy(bytes, 2);
  return bytes;
}
