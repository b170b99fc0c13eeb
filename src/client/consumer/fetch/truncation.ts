/**
 * Detects log truncation after a leader change (KIP-320). The new leader returns the end offset of the epoch that was
 * read last. If that is before the position, the records after it are gone and may be replaced by others.
 */

import { api } from '../../../network/api.ts';
import { ErrorCode, errorRow } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import {
  type OffsetForLeaderEpochResponse,
  offsetForLeaderEpochRequest,
  offsetForLeaderEpochResponse,
} from '../../../protocol/messages/offset-for-leader-epoch.ts';
import { groupByTopic } from '../../admin/committed-offsets.ts';
import type { ClusterClient } from '../../cluster/cluster-client.ts';
import { toKafkaError } from '../../error-text.ts';
import { partitionKey } from '../../offsets.ts';
import type { OffsetAndEpoch, TopicPartitionState } from '../topic-partition-state.ts';

const OFFSET_FOR_LEADER_EPOCH = api(offsetForLeaderEpochRequest, offsetForLeaderEpochResponse);
const CONSUMER = -1;

/** The result for a position: it is valid, it must be checked again, or the log was truncated before it. */
export type Verdict = 'valid' | 'again' | { readonly cutAt: OffsetAndEpoch | undefined };

/** Validates the positions of these partitions with their leader. `epoch` is the leader epoch that was used. */
export async function checkPositions(
  cluster: ClusterClient,
  node: number,
  states: readonly TopicPartitionState[],
): Promise<Map<TopicPartitionState, { readonly verdict: Verdict; readonly epoch: number }>> {
  const asked = new Map(
    states.map((state) => {
      const epoch = cluster.metadata.partition(state.topic, state.partition)?.leaderEpoch ?? -1;
      return [partitionKey(state.topic, state.partition), { state, epoch, position: state.position as OffsetAndEpoch }];
    }),
  );
  const topics = groupByTopic(
    [...asked.values()].map((entry) => ({ ...entry, topic: entry.state.topic, partition: entry.state.partition })),
  );
  const response = await cluster.call(
    OFFSET_FOR_LEADER_EPOCH,
    {
      replicaId: CONSUMER,
      topics: topics.map(([topic, list]) => ({
        topic,
        partitions: list.map(({ partition, epoch, position }) => {
          return { partition, currentLeaderEpoch: epoch, leaderEpoch: position.leaderEpoch };
        }),
      })),
    },
    { node, once: true, operation: 'offsetForLeaderEpoch' },
  );
  const verdicts = new Map<TopicPartitionState, { readonly verdict: Verdict; readonly epoch: number }>();
  for (const topic of response.topics) {
    for (const result of topic.partitions) {
      const entry = asked.get(partitionKey(topic.topic, result.partition));
      if (entry === undefined) continue;
      // The response is stale if the position has moved in the meantime.
      const verdict =
        entry.state.position === entry.position ? compareEndOffset(topic.topic, result, entry.position) : 'again';
      verdicts.set(entry.state, { verdict, epoch: entry.epoch });
    }
  }
  return verdicts;
}

type EpochEndOffset = OffsetForLeaderEpochResponse['topics'][number]['partitions'][number];

function compareEndOffset(topic: string, result: EpochEndOffset, position: OffsetAndEpoch): Verdict {
  if (result.errorCode !== 0) {
    if (errorRow(result.errorCode).retriable) return 'again';
    throw toKafkaError(result.errorCode, null, { topic, partition: result.partition });
  }
  if (result.endOffset < 0 || result.leaderEpoch < 0) return { cutAt: undefined };
  if (result.endOffset >= position.offset) return 'valid';
  return { cutAt: { offset: result.endOffset, leaderEpoch: result.leaderEpoch } };
}

/** The leader's epochs show that the log has diverged, even if it has grown past the position since. */
export class TruncationError extends KafkaError {}

export function truncated(state: TopicPartitionState, cutAt: OffsetAndEpoch | undefined): Error {
  const { topic, partition, position } = state;
  const where = cutAt === undefined ? 'an unknown offset' : `offset ${cutAt.offset}`;
  return new TruncationError(
    ErrorCode.OFFSET_OUT_OF_RANGE,
    `The log of ${topic}-${partition} was truncated at ${where}, and the position is ${position?.offset} of epoch ${position?.leaderEpoch}`,
    { topic, partition },
  );
}
