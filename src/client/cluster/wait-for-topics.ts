/**
 * Waits until brokers know new topics. They hear of them a little later than the controller that has created them, and
 * until then they deny them: a pattern would pass over such a topic for minutes.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { MetadataResponse } from '../../protocol/messages/metadata.ts';
import type { ClusterClient } from './cluster-client.ts';
import { pauseBeforeRetry } from './retry.ts';

const PATIENCE_MS = 5_000;

/** Other errors, such as a missing right to describe the topic, do not pass with time. */
function isComing({ errorCode, partitions }: MetadataResponse['topics'][number]): boolean {
  const codes = [errorCode, ...partitions.map((partition) => partition.errorCode)];
  return codes.includes(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) || codes.includes(ErrorCode.LEADER_NOT_AVAILABLE);
}

/** Resolves when a broker names the leaders of these topics, and in any case after some seconds: the topics exist. */
export async function untilKnown(cluster: ClusterClient, names: readonly string[]): Promise<void> {
  const deadline = cluster.deadline(PATIENCE_MS);
  try {
    for (let attempt = 0; names.length > 0 && !deadline.passed; attempt++) {
      const { topics } = await cluster.refresh(names, { deadline });
      if (!topics.some(isComing)) return;
      await pauseBeforeRetry(cluster, attempt, deadline);
    }
  } catch {
    // The brokers went away behind the creation, which has succeeded nevertheless.
  }
}
