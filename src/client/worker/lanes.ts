/**
 * The lanes of one partition that have unfinished jobs. It is a hash table of each lane's last job, chained through the
 * jobs themselves. A Map would allocate a new table every few records, and take a third of the time of an empty handler.
 */
import type { Job } from './job.ts';

/** The lane of records that wait for no other record. */
export const NO_LANE = -1;

const MIN_BUCKETS = 16;

/** Hashes a key (FNV-1a) to a small integer. Keys that collide merely wait for each other. */
export function laneOf(key: Uint8Array | null): number {
  if (key === null) return NO_LANE;
  let hash = 0x811c9dc5 | 0;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ (key[i] as number), 0x01000193);
  return (hash ^ (hash >>> 15)) & 0x3fff_ffff;
}

export class Lanes {
  size = 0;
  #buckets = emptyBuckets(MIN_BUCKETS);

  /** Adds a job to the end of its lane, and returns whether it is also the first. */
  enter(job: Job): boolean {
    if (job.lane === NO_LANE) return true;
    const last = this.#remove(job.lane);
    this.#insert(job);
    if (last !== undefined) last.nextInLane = job;
    else if (++this.size > this.#buckets.length / 2) this.#grow();
    return last === undefined;
  }

  /** Removes the first job of a lane, and returns the next one. */
  leave(job: Job): Job | undefined {
    const next = job.nextInLane;
    job.nextInLane = undefined;
    if (next === undefined && job.lane !== NO_LANE) {
      this.#remove(job.lane);
      this.size--;
    }
    return next;
  }

  #insert(job: Job): void {
    const index = job.lane & (this.#buckets.length - 1);
    job.nextInBucket = this.#buckets[index];
    this.#buckets[index] = job;
  }

  #remove(lane: number): Job | undefined {
    const index = lane & (this.#buckets.length - 1);
    let previous: Job | undefined;
    let job = this.#buckets[index];
    for (; job !== undefined && job.lane !== lane; job = job.nextInBucket) previous = job;
    if (job === undefined) return undefined;
    if (previous === undefined) this.#buckets[index] = job.nextInBucket;
    else previous.nextInBucket = job.nextInBucket;
    job.nextInBucket = undefined;
    return job;
  }

  #grow(): void {
    const jobs: Job[] = [];
    for (const first of this.#buckets) for (let job = first; job !== undefined; job = job.nextInBucket) jobs.push(job);
    this.#buckets = emptyBuckets(2 * this.#buckets.length);
    for (const job of jobs) this.#insert(job);
  }
}

function emptyBuckets(length: number): (Job | undefined)[] {
  return Array.from({ length });
}
