/** Inspects the header of each batch in a Produce request, for the checks that concern the whole request. */
import type { RequestContext } from '../../network/server/handler.ts';
import {
  BATCH_HEADER_BYTES,
  baseSequenceAt,
  isTransactionalAt,
  MAGIC_V2,
  magicAt,
  producerIdAt,
} from '../../protocol/batch/batch.ts';
import type { ProduceRequest } from '../../protocol/messages/produce.ts';
import { ENTRY_BYTES } from '../../storage/producers/producer-snapshot.ts';
import type { BrokerServices } from '../services.ts';
import { topicName } from './produce-response.ts';

export interface RequestSurvey {
  readonly hasTransactionalRecords: boolean;
  /** The number of partitions to which a producer writes for the first time. */
  readonly newProducerEntries: number;
}

export function surveyRequest(services: BrokerServices, request: ProduceRequest, apiVersion: number): RequestSurvey {
  let hasTransactionalRecords = false;
  let newProducerEntries = 0;
  for (const topic of request.topicData) {
    for (const { index, records } of topic.partitionData) {
      if (records === null || records.length < BATCH_HEADER_BYTES || magicAt(records, 0) !== MAGIC_V2) continue;
      hasTransactionalRecords ||= isTransactionalAt(records, 0);
      // Some clients send the sequence number 0 without a producer id too.
      if (baseSequenceAt(records, 0) !== 0 || producerIdAt(records, 0) < 0) continue;
      const partition = services.replicas.get(topicName(services, topic, apiVersion) ?? '', index);
      if (partition && partition.log.producers.get(producerIdAt(records, 0)) === undefined) newProducerEntries++;
    }
  }
  return { hasTransactionalRecords, newProducerEntries };
}

/**
 * See `StatePool.admit`. A request that waits gives up its records. Its connection ends after the response, because an unknown producer
 * may start at any sequence number, so its next batch would overtake the rejected one.
 */
export function admitProducers(
  { statePool }: BrokerServices,
  request: ProduceRequest,
  context: RequestContext,
  count: number,
): Promise<never> | null {
  const rejection = statePool?.admit(context, 'producers', { count, bytes: count * ENTRY_BYTES }) ?? null;
  if (rejection === null) return null;
  const topicData = request.topicData.map((topic) => {
    return { ...topic, partitionData: topic.partitionData.map(({ index }) => ({ index, records: null })) };
  });
  context.endConnection?.();
  context.park?.({ ...request, topicData });
  return rejection;
}
