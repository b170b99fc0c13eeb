/** A record on its way through a worker. */
import type { TimerHandle } from '../../runtime/runtime.ts';
import type { ConsumerRecord } from '../consumer/record.ts';
import type { Data, ProducerRecord, TopicRecord } from '../producer/record.ts';
import type { PartitionWork } from './partition-work.ts';

export const NO_OUTPUT: readonly ProducerRecord[] = [];

export class Job {
  readonly work: PartitionWork;
  /** Jobs with the same lane run one after another. */
  readonly lane: number;
  record: ConsumerRecord;
  readonly bytes: number;
  outputBytes = 0;
  /** Whether the job is queued for a handler. */
  isReady = false;
  /** The attempts since the record was fetched. */
  attempts = 0;
  /** Whether the record has already waited for the delay of its retry topic. */
  wasDelayed = false;
  /** Set for a finished job that waits for its transaction. */
  output: readonly ProducerRecord[] | undefined;
  /** Set when the partition was taken away or repositioned, so that the job's result no longer counts. */
  isDiscarded = false;
  timer: TimerHandle | undefined;
  /** The neighbours among the partition's jobs, in offset order. */
  previous: Job | undefined;
  next: Job | undefined;
  nextInLane: Job | undefined;
  nextInBucket: Job | undefined;
  nextReady: Job | undefined;

  constructor(work: PartitionWork, record: ConsumerRecord, lane: number) {
    this.work = work;
    this.record = record;
    this.lane = lane;
    this.bytes = sizeOf(record);
  }

  /** A small key or value shares 16 KB with its neighbours, which a record that they have overtaken must not keep in memory. */
  detach(): void {
    const { key, value } = this.record;
    this.record = { ...this.record, key: key && Buffer.from(key), value: value && Buffer.from(value) };
  }
}

export function sizeOf({ key, value, headers }: TopicRecord): number {
  let bytes = lengthOf(key) + lengthOf(value);
  if (headers?.length) for (const header of headers) bytes += lengthOf(header.key) + lengthOf(header.value);
  return bytes;
}

function lengthOf(data: Data | undefined): number {
  return typeof data === 'string' ? Buffer.byteLength(data) : (data?.length ?? 0);
}
