/**
 * Parses subscriptions and assignments in the embedded consumer protocol, so that offsets of unsubscribed topics can
 * expire and unassigned partitions can be detected. They are parsed as version 0, which is a prefix of every later
 * version.
 */
import type { MetadataImage } from '../../../metadata/image.ts';
import { int16At } from '../../../protocol/batch/batch.ts';
import { decodePrefix } from '../../../protocol/codec.ts';
import { ProtocolError } from '../../../protocol/kafka-error.ts';
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../../../protocol/messages/consumer-protocol.ts';
import type { Message } from '../../../protocol/schema.ts';
import type { ClassicGroup } from './classic-group.ts';
import type { ClassicMember } from './classic-member.ts';

export const CONSUMER_PROTOCOL_TYPE = 'consumer';
const NO_TOPICS: ReadonlySet<string> = new Set();

/**
 * Returns null if the group is not a group of consumers, has no protocol yet, or has a subscription that cannot be
 * parsed.
 */
export function subscribedTopics(
  protocolType: string | null,
  protocolName: string | null,
  members: readonly ClassicMember[],
): ReadonlySet<string> | null {
  if (protocolType !== CONSUMER_PROTOCOL_TYPE) return null;
  if (members.length === 0) return NO_TOPICS;
  if (protocolName === null) return null;
  const topics = new Set<string>();
  for (const member of members) {
    const subscription = readTopics(member.metadata(protocolName));
    if (subscription === null) return null;
    for (const topic of subscription) topics.add(topic);
  }
  return topics;
}

function readTopics(metadata: Uint8Array | undefined): readonly string[] | null {
  return read(consumerProtocolSubscription, metadata)?.topics ?? null;
}

function read<T>(message: Message<T, unknown>, bytes: Uint8Array | undefined): T | null {
  // A negative version is invalid, as in Kafka.
  if (bytes === undefined || bytes.length < 2 || int16At(bytes, 0) < 0) return null;
  try {
    return decodePrefix(message, 0, bytes, 2).value;
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}

/**
 * Reports whether any partition of a subscribed topic is unassigned. Returns false if an assignment cannot be parsed.
 */
export function hasUnassignedPartitions({ topics }: MetadataImage, group: ClassicGroup): boolean {
  const assigned = new Set<string>();
  for (const { assignment } of group.members()) {
    // A member without partitions may have an empty assignment.
    const own = assignment.length === 0 ? [] : read(consumerProtocolAssignment, assignment)?.assignedPartitions;
    if (own === undefined) return false;
    for (const { topic, partitions } of own) for (const partition of partitions) assigned.add(`${topic}-${partition}`);
  }
  return [...(group.subscribedTopics ?? [])].some((topic) =>
    topics.byName(topic)?.partitions.some((_, partition) => !assigned.has(`${topic}-${partition}`)),
  );
}
