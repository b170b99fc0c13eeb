/** Writes the notes with which a worker tells the workers that read its output how far it has come. */
import type { Consumer } from '../consumer/consumer.ts';
import { hashOf } from '../consumer/new-partitions.ts';
import type { Job } from './job.ts';
import type { PartitionWork } from './partition-work.ts';
import { encodeNote, NO_TIME } from './progress-note.ts';
import type { Upstream } from './upstream.ts';

/** Keeps a note well below the default `offset.metadata.max.bytes`. */
const MAX_HASHES = 50;

export class ProgressReporter {
  readonly #consumer: Consumer;
  readonly #upstream: Upstream | undefined;

  constructor(consumer: Consumer, upstream: Upstream | undefined) {
    this.#consumer = consumer;
    this.#upstream = upstream;
  }

  /** Called after each commit, and at the same interval if there is nothing to commit. */
  tick(assigned: readonly PartitionWork[]): void {
    if (this.#upstream === undefined) return;
    this.#upstream.tick();
    const nowMs = this.#consumer.cluster.runtime.clock.nowMs();
    for (const work of assigned) work.applyMarks(this.#consumer.stateOf(work)?.committedOffset ?? -1, nowMs);
  }

  /** Whether the partition needs a commit even if its offset is unchanged. */
  isOutdated(work: PartitionWork): boolean {
    const offset = this.#consumer.stateOf(work)?.committedOffset ?? -1;
    return work.hasOwnTime && work.committedNote !== this.noteFor(work, offset, []);
  }

  /** Returns the note for a commit of `offset` that includes `jobs`. */
  noteFor(work: PartitionWork, offset: number, jobs: readonly Job[]): string {
    const { cluster, subscription = [] } = this.#consumer;
    const topics = subscription instanceof RegExp ? [] : subscription;
    const nowMs = cluster.runtime.clock.nowMs();
    if (work.movedAtMs === undefined || offset !== this.#consumer.stateOf(work)?.committedOffset)
      work.movedAtMs = nowMs;
    const { timeMs, pendingMs } = work.timeAfter(jobs, nowMs);
    const limitMs = work.watermark?.isCurrentAt(offset) ? work.watermark.limitMs : NO_TIME;
    return encodeNote({
      timeMs: this.#upstream !== undefined && work.watermark === undefined ? NO_TIME : timeMs,
      pendingMs,
      upstreamMs: this.#upstream === undefined ? Number.POSITIVE_INFINITY : limitMs,
      movedAtMs: work.movedAtMs,
      topics: topics.filter((topic) => cluster.metadata.partition(topic, 0) !== undefined).length,
      outputs: [...work.outputTopics].slice(0, MAX_HASHES).map(hashOf),
      ancestors: this.#upstream?.ancestors.slice(0, MAX_HASHES) ?? [],
    });
  }
}
