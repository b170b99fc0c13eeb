/**
 * Waits until brokers know of a change to topics. Brokers learn of a new topic slightly later than the controller and
 * report it as unknown until then, so a pattern subscription would miss the topic for minutes.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { MetadataResponse } from '../../protocol/messages/metadata.ts';
import type { ClusterClient } from './cluster-client.ts';

const TIMEOUT_MS = 5_000;

type TopicMetadata = MetadataResponse['topics'][number];
type TopicCondition = (topic: TopicMetadata) => boolean;

export function isUnknownTopic({ errorCode }: TopicMetadata): boolean {
  return errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

/** Other errors, such as a missing Describe permission, do not resolve with time. */
function lacksLeaders({ errorCode, partitions }: TopicMetadata): boolean {
  const codes = [errorCode, ...partitions.map((partition) => partition.errorCode)];
  return codes.includes(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) || codes.includes(ErrorCode.LEADER_NOT_AVAILABLE);
}

/**
 * Requests the topics' metadata until none is pending, and returns false if the timeout passes first. With `create`,
 * the requests auto-create missing topics. With `limitsRequests`, the timeout also ends a request in flight.
 */
export async function pollTopics(
  cluster: ClusterClient,
  names: readonly string[],
  isPending: TopicCondition,
  options: { readonly timeoutMs: number; readonly create?: boolean; readonly limitsRequests?: boolean },
): Promise<boolean> {
  const { timeoutMs, create = false, limitsRequests = false } = options;
  const deadline = cluster.deadline(timeoutMs);
  for (let attempt = 0; ; attempt++) {
    const { topics } = await cluster.refresh(names, { create, ...(limitsRequests && { deadline }) });
    if (!topics.some(isPending)) return true;
    if (deadline.passed) return false;
    await cluster.pause(attempt, deadline);
  }
}

/**
 * Call after the controller has confirmed a change. Resolves when a broker reports the change, by default the leaders
 * of new topics, or after a few seconds in any case, since the change has been made.
 */
export async function waitForTopics(
  cluster: ClusterClient,
  names: readonly string[],
  isPending: TopicCondition = lacksLeaders,
): Promise<void> {
  if (names.length === 0) return;
  try {
    await pollTopics(cluster, names, isPending, { timeoutMs: TIMEOUT_MS, limitsRequests: true });
  } catch {
    // The brokers became unreachable, but the change has been made.
  }
}
