/** Writes a batch of the broker's own with acks=all: in process to a local partition, and over the network to others. */
import type { TopicImage } from '../../metadata/image.ts';
import { api } from '../../network/api.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { produceRequest, produceResponse } from '../../protocol/messages/produce.ts';
import { unlessLate } from '../../runtime/scheduling/deadline.ts';
import type { BrokerRequests } from '../broker-requests.ts';
import type { Partition } from '../partition/partition.ts';
import type { BrokerServices } from '../services.ts';
import { appendBatch } from './append-batch.ts';

const PRODUCE = { api: api(produceRequest, produceResponse), oldestVersion: 9 };

export interface InternalProducer {
  readonly services: Pick<BrokerServices, 'nodeId' | 'config' | 'replicas' | 'runtime'>;
  readonly requests: Pick<BrokerRequests, 'send'>;
}

/** Resolves to the batch's base offset once it is committed. After a KafkaError, it may or may not have been written. */
export async function produceInternally(
  { services, requests }: InternalProducer,
  { name, id, partitions }: TopicImage,
  index: number,
  batch: Buffer,
): Promise<number> {
  const { nodeId, replicas, config } = services;
  const leader = partitions[index]?.leader ?? -1;
  if (leader < 0) throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, `${name}-${index} has no leader`);
  const own = replicas.get(name, index);
  if (leader === nodeId && own !== undefined) return appendHere(services, own, batch);
  const topicData = [{ name, topicId: id, partitionData: [{ index, records: batch }] }];
  const request = { transactionalId: null, acks: -1, timeoutMs: config['request.timeout.ms'], topicData };
  const { responses } = await requests.send(leader, PRODUCE, request);
  const { errorCode = ErrorCode.UNKNOWN_SERVER_ERROR, baseOffset = -1 } = responses[0]?.partitionResponses[0] ?? {};
  if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, errorName(errorCode));
  return baseOffset;
}

async function appendHere(
  { runtime, config }: InternalProducer['services'],
  partition: Partition,
  batch: Buffer,
): Promise<number> {
  const nowMs = runtime.clock.nowMs();
  const appended = appendBatch(partition, batch, { allReplicas: true, allowZstd: true, nowMs });
  const committed = new Promise<number>((settle) => {
    if (appended.errorCode === ErrorCode.NONE) partition.onCommitted(appended.lastOffset, settle);
    else settle(appended.errorCode);
  });
  // Slow or failed followers must not block the caller. Remote brokers use the same timeout.
  const code = await unlessLate(runtime, config['request.timeout.ms'], committed, ErrorCode.REQUEST_TIMED_OUT);
  if (code !== ErrorCode.NONE) throw new KafkaError(code, errorName(code));
  return appended.baseOffset;
}
