/** Converts batches to a Produce request, and its response to a result per batch. */
import { ZERO_UUID } from '../../../base/uuid.ts';
import { api } from '../../../network/api.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { type ProduceResponse, produceRequest, produceResponse } from '../../../protocol/messages/produce.ts';
import { toKafkaError } from '../../error-text.ts';
import { joinedFrame, ProduceFrame, type ProduceHead } from '../produce-frame.ts';
import type { Outgoing, PartitionQueue } from './partition-queue.ts';

export const PRODUCE = api(produceRequest, produceResponse);
/** From this version on requests contain topic ids instead of names. */
export const FIRST_VERSION_WITH_IDS = 13;

/** One batch of a request. */
export interface RequestBatch {
  readonly queue: PartitionQueue;
  readonly out: Outgoing;
  readonly topicId: string;
}

export function frameOf(head: ProduceHead, version: number, loads: readonly RequestBatch[]): Buffer {
  const [first] = loads;
  if (loads.length > 1 || first === undefined) {
    const parts = loads.map(({ queue, out, topicId }) => {
      const { buffer, start, end } = out.batch;
      return { topic: queue.topic, topicId, partition: queue.partition, buffer, start, end };
    });
    return joinedFrame(head, version, parts);
  }
  const { queue, out, topicId } = first;
  if (queue.frame?.version !== version || queue.frameTopicId !== topicId) {
    queue.frameTopicId = topicId;
    queue.frame = new ProduceFrame(head, { topic: queue.topic, topicId, partition: queue.partition }, version);
  }
  return queue.frame.wrap(out.batch.buffer, out.batch.start, out.batch.end);
}

export type PartitionResult = ProduceResponse['responses'][number]['partitionResponses'][number];
export type RecordErrors = PartitionResult['recordErrors'];
export type ResultLookup = (load: RequestBatch) => PartitionResult | undefined;

/** For requests with acks 0, which get no response. */
export const NO_RESULTS: ResultLookup = () => undefined;

/** Finds a batch's result by topic name or topic id, whichever the response contains. */
export function resultsOf(response: ProduceResponse): ResultLookup {
  return ({ queue, topicId }) => {
    for (const topic of response.responses) {
      if (topic.name !== queue.topic && (topic.topicId !== topicId || topicId === ZERO_UUID)) continue;
      const found = topic.partitionResponses.find((result) => result.index === queue.partition);
      if (found !== undefined) return found;
    }
    return undefined;
  };
}

/**
 * Returns the errors of individual records. Only these records are invalid; the others failed because they share the
 * batch.
 */
export function errorsOf(error: Error, faulty: RecordErrors): ReadonlyMap<number, Error> | undefined {
  if (faulty.length === 0) return undefined;
  const code = error instanceof KafkaError ? error.code : ErrorCode.INVALID_RECORD;
  return new Map(
    faulty.map(({ batchIndex, batchIndexErrorMessage }) => [
      batchIndex,
      toKafkaError(code, batchIndexErrorMessage ?? error.message),
    ]),
  );
}
