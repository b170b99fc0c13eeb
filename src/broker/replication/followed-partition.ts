/**
 * A partition in its fetcher: which leader epoch it follows, what was last requested for it, and its recent failures.
 */
import type { Uuid } from '../../base/uuid.ts';
import { type UnifiedLog, wholeEnd } from '../../storage/log/unified-log.ts';
import type { Partition } from '../partition/partition.ts';

export class FollowedPartition {
  readonly partition: Partition;
  readonly topic: string;
  readonly topicId: Uuid;
  readonly id: number;
  /** The epoch of the leader that is followed. It changes when the same leader begins a new epoch. */
  leaderEpoch: number;
  /** The offset that was last requested. An answer to any other request is outdated. */
  askedOffset = -1;
  askedEpoch = -1;
  /** The log start offset that the leader was last told. */
  toldLogStart = -1;
  /** How far the leader's high watermark was ahead at the last answer; null before the first one. */
  lag: number | null = null;
  /** The number of refusals in a row. */
  failures = 0;
  /** The leader has a newer epoch than this broker knows: nothing is requested until the metadata brings it. */
  isFenced = false;
  /** The last problem that was logged. */
  #said = '';

  constructor(partition: Partition, leaderEpoch: number) {
    this.partition = partition;
    this.topic = partition.topic;
    this.topicId = partition.log.topicId;
    this.id = partition.id;
    this.leaderEpoch = leaderEpoch;
  }

  /** The current log, which may be replaced by one in another directory at any time. */
  get log(): UnifiedLog {
    return this.partition.log;
  }

  get name(): string {
    return this.partition.name;
  }

  /** The answer matches what this partition would request now. */
  get isAnswered(): boolean {
    return this.askedEpoch === this.leaderEpoch && this.askedOffset === wholeEnd(this.log);
  }

  followEpoch(leaderEpoch: number): void {
    this.leaderEpoch = leaderEpoch;
    this.isFenced = false;
    this.failures = 0;
    this.#said = '';
  }

  fared(lag: number): void {
    this.lag = Math.max(0, lag);
    this.failures = 0;
    this.#said = '';
  }

  /** True unless the same text was the last to be logged for this partition. */
  isNews(text: string): boolean {
    if (this.#said === text) return false;
    this.#said = text;
    return true;
  }
}
