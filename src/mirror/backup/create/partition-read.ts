/** The progress of one partition during a backup: where the read starts, and what the manifest will say about it. */
import type { TopicPartition } from '../../../client/offsets.ts';
import type { PartitionEntry } from '../store/manifest.ts';

type BatchMark = NonNullable<PartitionEntry['last']>;

export interface ReadPlan extends TopicPartition {
  readonly topicId: string;
  /** The id and the time of the backup that is being made. */
  readonly backup: { readonly id: number; readonly atMs: number };
  /** The log start offset, the last stable offset and the high watermark. */
  readonly start: number;
  readonly end: number;
  readonly highWatermark: number;
  /** The current leader epoch, or -1 if it is unknown. */
  readonly leaderEpoch: number;
  /** The partition in the previous backup, unless the topic has been recreated since. */
  readonly previous: PartitionEntry | undefined;
  /** Reads from the log start offset, even if the log continues the previous backup's. */
  readonly rereads: boolean;
  /** Compaction rewrites and removes batches, so only their leader epochs can be compared. */
  readonly mayBeCompacted: boolean;
}

export class PartitionRead implements TopicPartition {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string;
  readonly end: number;
  readonly #plan: ReadPlan;
  /** The entry that this read extends. */
  #base: PartitionEntry | undefined;
  #last: BatchMark | undefined;
  next: number;
  /** The last batch of the previous backup has not been compared with the log yet. */
  isUnchecked: boolean;
  isTruncated = false;

  constructor(plan: ReadPlan) {
    const { previous, rereads, start } = plan;
    ({ topic: this.topic, partition: this.partition, topicId: this.topicId, end: this.end } = plan);
    this.#plan = plan;
    this.#base = rereads ? undefined : previous;
    this.next = Math.max(start, this.#base?.end ?? 0);
    this.#last = this.next === this.#base?.end ? this.#base.last : undefined;
    this.isUnchecked = previous?.last !== undefined && start < previous.end && previous.end <= this.end;
    // The epoch goes back if the brokers were restored from a snapshot of their disks.
    const isEpochOlder = plan.leaderEpoch >= 0 && plan.leaderEpoch < (previous?.last?.epoch ?? -1);
    if (isEpochOlder || plan.highWatermark < (previous?.end ?? 0)) this.restart();
  }

  get isFinished(): boolean {
    return !this.isUnchecked && this.next >= this.end;
  }

  /** Where to fetch. */
  get position(): { readonly offset: number; readonly leaderEpoch?: number } {
    const { previous } = this.#plan;
    if (!this.isUnchecked || previous?.last === undefined) return { offset: this.next };
    return { offset: previous.end - 1, leaderEpoch: previous.last.epoch };
  }

  /** Takes the first batch at or after `position`. */
  check({ crc, epoch }: BatchMark, baseOffset: number): void {
    const { previous, mayBeCompacted } = this.#plan;
    const { end, last } = previous as PartitionEntry;
    this.isUnchecked = false;
    const isSame = mayBeCompacted ? baseOffset >= end || epoch === last?.epoch : crc === last?.crc;
    if (!isSame) this.restart();
  }

  /** Discards the previous backup's view of a log that was truncated. */
  restart(): void {
    this.isTruncated = true;
    this.isUnchecked = false;
    this.#base = undefined;
    this.advance(this.#plan.start, undefined);
  }

  advance(next: number, last: BatchMark | undefined): void {
    this.next = next;
    this.#last = last;
  }

  /** Call it when the log start offset has passed `position`. */
  skipTo(start: number): void {
    this.isUnchecked = false;
    if (start > this.next) this.advance(Math.min(start, this.end), undefined);
  }

  entry(): PartitionEntry {
    const { backup, start } = this.#plan;
    const readAtMs = this.isFinished ? backup.atMs : (this.#base?.readAtMs ?? backup.atMs);
    const since = this.#base?.since ?? backup.id;
    return { start, end: this.next, since, readAtMs, last: this.#last, isTruncated: this.isTruncated || undefined };
  }
}
