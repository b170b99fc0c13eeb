/** Appends one topic's batches of a Produce request, at once or through the `AppendBacklog`, and collects their responses. */
import type { WriteMode } from '../../storage/log/log-writer.ts';
import type { Partition } from '../partition/partition.ts';
import type { BrokerServices } from '../services.ts';
import type { WaitingBatch } from './append-backlog.ts';
import type { PartitionData } from './produce-admission.ts';
import {
  appendPartition,
  type MutablePartitionResponse,
  type PendingAppend,
  rejection,
  type TopicAppend,
} from './produce-partition.ts';

export interface WideRequest {
  /** The number of the request's batches in the backlog. */
  waitingBatches: number;
  batchWritten(pending: PendingAppend | null, busyMs: number): void;
}

interface WaitingTopic {
  readonly services: BrokerServices;
  readonly request: WideRequest;
  readonly append: TopicAppend;
  readonly responses: MutablePartitionResponse[];
}

export function appendNow(
  services: BrokerServices,
  append: TopicAppend,
  partitions: readonly PartitionData[],
  mode: WriteMode,
): MutablePartitionResponse[] {
  return partitions.map((data) => {
    const partition = services.replicas.get(append.name, data.index);
    if (partition === undefined)
      return rejection(data.index, services.absentPartitionError(append.name, data.index), null);
    if (!services.backlog.isEmpty) services.backlog.flush(partition);
    const mayHold = partitions.length > 1 || services.appends.acceptsSingle(partition);
    return appendPartition(services, append, partition, data, mayHold ? mode : 'immediate');
  });
}

/** Returns the topic's responses, which are complete once the request has no more waiting batches. */
export function appendLater(
  services: BrokerServices,
  request: WideRequest,
  append: TopicAppend,
  partitions: readonly PartitionData[],
): MutablePartitionResponse[] {
  const responses = new Array<MutablePartitionResponse>(partitions.length);
  const topic = { services, request, append, responses };
  partitions.forEach(({ index }, position) => {
    const partition = services.replicas.get(append.name, index);
    if (partition === undefined) {
      responses[position] = rejection(index, services.absentPartitionError(append.name, index), null);
      return;
    }
    const waiting = new WaitingAppend(topic, partitions[position] as PartitionData, position);
    request.waitingBatches++;
    append.acceptedBytes += waiting.bytes;
    services.backlog.add(partition, waiting);
  });
  return responses;
}

/** Thousands of these survive each garbage collection, so they share everything that they can. */
class WaitingAppend implements WaitingBatch {
  readonly bytes: number;
  readonly #topic: WaitingTopic;
  readonly #data: PartitionData;
  readonly #position: number;

  constructor(topic: WaitingTopic, data: PartitionData, position: number) {
    this.bytes = data.records?.length ?? 0;
    this.#topic = topic;
    this.#data = data;
    this.#position = position;
  }

  append(partition: Partition, mode: WriteMode): PendingAppend | null {
    const { services, append, responses } = this.#topic;
    // The topic may have been deleted meanwhile, and a new one with its name must not get the batch.
    responses[this.#position] = partition.isClosed
      ? rejection(partition.id, partition.checkLeader(-1), null)
      : appendPartition(services, append, partition, this.#data, append.admissions === null ? mode : 'immediate');
    return append.pending.pop() ?? null;
  }

  written(pending: PendingAppend | null, busyMs: number): void {
    this.#topic.request.batchWritten(pending, busyMs);
  }
}
