/**
 * The jobs of one partition: which may start, and up to which offset all have finished. A finished job leaves the list,
 * so the records that overtake a slow one cost no memory.
 *
 * Invariants: a job starts only after the earlier jobs of its lane have finished. After `clear`, no job starts until the
 * handlers of the discarded jobs have ended.
 */
import type { OffsetAndEpoch } from '../consumer/topic-partition-state.ts';
import type { TopicPartition } from '../offsets.ts';
import { ChunkQueue, type ChunkSource } from './chunk-queue.ts';
import { Job } from './job.ts';
import { Lanes, laneOf, NO_LANE } from './lanes.ts';
import type { WorkerSettings } from './settings.ts';

/** Unfinished records keep at most twice this much of finished ones in memory. */
const DETACH_BYTES = 256 * 1024;

/** The part of `maxBufferedRecords` and `maxBufferedBytes` that no partition is using. */
export interface FreeBuffer {
  records: number;
  bytes: number;
}

export class PartitionWork implements TopicPartition {
  readonly topic: string;
  readonly partition: number;
  chunks: ChunkQueue;
  isAssigned = false;
  isPaused = false;
  /** Whether fetching is paused, because enough chunks are queued. */
  isHeld = false;
  /** When a chunk last arrived that did not fill the queue. */
  keptUpAtMs = 0;
  /** Whether the partition is in the scheduler's rotation. */
  isScheduled = false;
  /** The jobs whose handler is running or whose output is being sent, including discarded ones. */
  active = 0;
  /** The jobs that wait for the delay of a retry topic. Later records are due even later, and so are not read. */
  delayed = 0;
  /** The highest offset whose handler was called. */
  startedOffset = -1;
  /** While the partition drains, only jobs below this offset start. */
  drainOffset: number | undefined;
  readonly #source: ChunkSource;
  readonly #ordering: WorkerSettings['ordering'];
  readonly #free: FreeBuffer;
  #lanes = new Lanes();
  #first: Job | undefined;
  #last: Job | undefined;
  #firstReady: Job | undefined;
  #lastReady: Job | undefined;
  #records = 0;
  #bytes = 0;
  #wasCleared = false;
  /** The size of the jobs removed since `#detachOvertaken`, and the offsets at its last two calls. */
  #removedBytes = 0;
  #overtakenTo = -1;
  #detachedTo = -1;

  constructor(of: TopicPartition, source: ChunkSource, ordering: WorkerSettings['ordering'], free: FreeBuffer) {
    this.topic = of.topic;
    this.partition = of.partition;
    this.chunks = new ChunkQueue(source);
    this.#source = source;
    this.#ordering = ordering;
    this.#free = free;
  }

  /** A partition may use as much of the buffer as remains free, so one that is stuck always leaves room for the others. */
  get isFull(): boolean {
    return this.#records > 0 && (this.#records >= this.#free.records || this.#bytes >= this.#free.bytes);
  }

  /** Returns the next job that may start now. */
  take(): Job | undefined {
    this.#wasCleared &&= this.active > 0;
    if (this.isPaused || this.#wasCleared) return undefined;
    for (let job = this.#shiftReady(); job !== undefined; job = this.#shiftReady()) {
      if (this.drainOffset === undefined || job.record.offset < this.drainOffset) return job;
    }
    if (this.drainOffset !== undefined || this.delayed > 0) return undefined;
    if (this.#ordering === 'partition' && this.#lanes.size > 0) return undefined;
    while (!this.isFull) {
      const record = this.chunks.next(this.#records > 0);
      if (record === undefined) return undefined;
      const lane = this.#ordering === 'key' ? laneOf(record.key) : this.#ordering === 'none' ? NO_LANE : 0;
      const job = new Job(this, record, lane);
      this.#append(job);
      if (this.#lanes.enter(job)) return job;
    }
    return undefined;
  }

  /** Queues a job that is the first of its lane. */
  makeReady(job: Job): void {
    if (this.#lastReady === undefined) this.#firstReady = job;
    else this.#lastReady.nextReady = job;
    this.#lastReady = job;
  }

  /** Lets the next job of a finished job's lane start. */
  leaveLane(job: Job): void {
    const next = this.#lanes.leave(job);
    if (next !== undefined) this.makeReady(next);
  }

  /** Counts a job's output against the buffer. */
  grow(job: Job, bytes: number): void {
    job.bytes += bytes;
    this.#count(0, bytes);
  }

  remove(job: Job): void {
    const { previous, next } = job;
    if (previous === undefined) this.#first = next;
    else previous.next = next;
    if (next === undefined) this.#last = previous;
    else next.previous = previous;
    // A job in V8's old space would otherwise keep every later job alive.
    job.previous = undefined;
    job.next = undefined;
    this.#count(-1, -job.bytes);
    this.#removedBytes += job.bytes;
  }

  /**
   * Returns the position below which every job has finished, and those of these jobs that wait for their transaction.
   * The offset is -1 if nothing was fetched yet.
   */
  progress(): { readonly position: OffsetAndEpoch; readonly jobs: readonly Job[] } {
    const jobs: Job[] = [];
    let job = this.#first;
    for (; job?.output !== undefined; job = job.next) jobs.push(job);
    const { offset, leaderEpoch } = job?.record ?? this.chunks;
    return { position: { offset, leaderEpoch }, jobs };
  }

  /** Discards all jobs and chunks. */
  clear(): void {
    for (let job = this.#first; job !== undefined; job = this.#first) {
      job.isDiscarded = true;
      job.nextInLane = undefined;
      job.nextInBucket = undefined;
      job.timer?.cancel();
      this.remove(job);
    }
    this.#lanes = new Lanes();
    this.#firstReady = undefined;
    this.#lastReady = undefined;
    this.#wasCleared = true;
    this.chunks = new ChunkQueue(this.#source);
    this.delayed = 0;
    this.startedOffset = -1;
  }

  #append(job: Job): void {
    job.previous = this.#last;
    if (this.#last === undefined) this.#first = job;
    else this.#last.next = job;
    this.#last = job;
    this.#count(1, job.bytes);
    if (this.#removedBytes > DETACH_BYTES) this.#detachOvertaken();
    // The log has started again at a lower offset.
    if (job.record.offset < this.startedOffset) this.startedOffset = -1;
  }

  /** Detaches the jobs that were already unfinished at the previous call. */
  #detachOvertaken(): void {
    let job = this.#last;
    while (job !== undefined && job.record.offset > this.#overtakenTo) job = job.previous;
    for (; job !== undefined && job.record.offset > this.#detachedTo; job = job.previous) job.detach();
    this.#detachedTo = this.#overtakenTo;
    this.#overtakenTo = this.chunks.offset;
    this.#removedBytes = 0;
  }

  #shiftReady(): Job | undefined {
    const job = this.#firstReady;
    if (job === undefined) return undefined;
    this.#firstReady = job.nextReady;
    if (job.nextReady === undefined) this.#lastReady = undefined;
    job.nextReady = undefined;
    return job;
  }

  #count(records: number, bytes: number): void {
    this.#records += records;
    this.#bytes += bytes;
    this.#free.records -= records;
    this.#free.bytes -= bytes;
  }
}
