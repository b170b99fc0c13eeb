/**
 * Handles a member's acknowledgements, sent with ShareFetch or ShareAcknowledge, and returns a result per partition.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { BrokerServices } from '../../services.ts';
import type { AcknowledgementBatch } from '../../share/in-flight.ts';
import { AcknowledgeType } from '../../share/record-state.ts';
import type { TopicIdPartition } from '../../share/share-sessions.ts';
import type { LedPartitions, ShareRequester } from './share-requests.ts';

export interface PartitionAcknowledgements extends TopicIdPartition {
  readonly batches: readonly AcknowledgementBatch[];
}

export interface AcknowledgementOutcome extends TopicIdPartition {
  readonly errorCode: number;
  /** Null if the error code is sufficient. Clients have their own message for each code. */
  readonly errorMessage: string | null;
}

export interface AcknowledgementRequest extends ShareRequester {
  readonly partitions: readonly PartitionAcknowledgements[];
  readonly isRenewAck: boolean;
}

/** Resolves once the share coordinator has persisted or rejected all acknowledgements. */
export function acknowledgeAll(
  services: BrokerServices,
  led: LedPartitions,
  { groupId, memberId, partitions, isRenewAck }: AcknowledgementRequest,
): Promise<AcknowledgementOutcome[]> {
  const { shares } = services;
  const acknowledge = async ({ batches, ...one }: PartitionAcknowledgements): Promise<number> => {
    const found = led.find(one);
    if (found === ErrorCode.UNKNOWN_TOPIC_ID) return found;
    if (!areValid(batches, isRenewAck)) return ErrorCode.INVALID_REQUEST;
    if (typeof found === 'number') return found;
    if (batches.length === 0) return ErrorCode.NONE;
    const shared = shares.find(groupId, one);
    if (shared === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    await shared.acknowledge(memberId, batches);
    return ErrorCode.NONE;
  };
  return Promise.all(
    partitions.map(async ({ topicId, partition, batches }) => {
      try {
        const errorCode = await acknowledge({ topicId, partition, batches });
        return { topicId, partition, errorCode, errorMessage: null };
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
        return { topicId, partition, errorCode: error.code, errorMessage: error.message };
      }
    }),
  );
}

/** Batches must be in ascending order, with either one acknowledge type for all offsets or one per offset. */
function areValid(batches: readonly AcknowledgementBatch[], isRenewAck: boolean): boolean {
  const most = isRenewAck ? AcknowledgeType.RENEW : AcknowledgeType.REJECT;
  let before = -1;
  return batches.every(({ firstOffset, lastOffset, acknowledgeTypes: types }) => {
    const isAhead = firstOffset <= lastOffset && firstOffset >= before;
    const isCounted = types.length === 1 || types.length === lastOffset - firstOffset + 1;
    before = lastOffset;
    return (
      isAhead && types.length > 0 && isCounted && types.every((type) => type >= AcknowledgeType.GAP && type <= most)
    );
  });
}
