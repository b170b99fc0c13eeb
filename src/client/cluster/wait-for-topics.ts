/**
 * Waits until brokers know newly created topics. Brokers learn of a topic slightly later than the controller and report
 * it as unknown until then, so a pattern subscription would miss the topic for minutes.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { MetadataResponse } from '../../protocol/messages/metadata.ts';
import type { ClusterClient } from './cluster-client.ts';
import { pauseBeforeRetry } from './retry.ts';

const TIMEOUT_MS = 5_000;

/** Other errors, such as a missing Describe permission, do not resolve with time. */
function isPending({ errorCode, partitions }: MetadataResponse['topics'][number]): boolean {
  const codes = [errorCode, ...partitions.map((partition) => partition.errorCode)];
  return codes.includes(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) || codes.includes(ErrorCode.LEADER_NOT_AVAILABLE);
}

/**
 * Resolves when a broker reports the leaders of these topics, or after a few seconds in any case, since the topics do
 * exist.
 */
export async function waitForTopics(cluster: ClusterClient, names: readonly string[]): Promise<void> {
  const deadline = cluster.deadline(TIMEOUT_MS);
  try {
    for (let attempt = 0; names.length > 0 && !deadline.passed; attempt++) {
      const { topics } = await cluster.refresh(names, { deadline });
      if (!topics.some(isPending)) return;
      await pauseBeforeRetry(cluster, attempt, deadline);
    }
  } catch {
    // The brokers became unreachable, but the topics were created.
  }
}
