/**
 * The state of one assigned partition. `position` is the next record to return. `fetchOffset` is ahead of it by the
 * unread records. `consumed`, the offset that gets committed, trails it by the records that the application is still
 * processing.
 */
import { type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import type { TopicPartition } from '../offsets.ts';
import type { OffsetReset } from './settings.ts';

export interface OffsetAndEpoch {
  readonly offset: number;
  /** The leader epoch of the preceding batch, or -1 if unknown. It is used to detect log truncation. */
  readonly leaderEpoch: number;
}

export class TopicPartitionState implements TopicPartition {
  readonly topic: string;
  readonly partition: number;
  /** Undefined until it is determined from the group's offsets or by `reset`. */
  position: OffsetAndEpoch | undefined;
  fetchOffset: number | undefined;
  /**
   * The id of the topic that the position refers to, or ZERO_UUID if unknown. It is used to detect a recreated topic.
   */
  topicId: Uuid = ZERO_UUID;
  consumed: OffsetAndEpoch | undefined;
  /** The last known committed offset. */
  committedOffset: number | undefined;
  /** The group's offset was requested, or is not needed. */
  isCommittedKnown = true;
  /** A reset policy that replaces the configured one once. */
  reset: OffsetReset | undefined;
  /** While the position is looked up again, the offset that the log no longer has. Undefined after a seek. */
  invalidOffset: number | undefined;
  /** The offset of the last seek. If it is past the end, reading continues at the end. */
  soughtOffset: number | undefined;
  paused = false;
  /** Incremented on every seek or reset, which invalidates all data fetched before. */
  restarts = 0;
  /** Incremented when the position is set other than by reading, which also invalidates the delivered records. */
  moves = 0;
  /** The leader epoch in which `position` was found to be valid. */
  validEpoch = -1;
  isValidating = false;
  /** The preferred read replica that the leader named, and when that preference expires. */
  replica: { readonly node: number; readonly untilMs: number } | undefined;
  highWatermark = -1;
  lastStableOffset = -1;
  /** After an error, the partition is not retried before this time. */
  retryAtMs = 0;
  failures = 0;
  /** The latest error with which the leader failed to read records. It applies while `fetchOffset` is that offset. */
  unreadable: { readonly errorCode: number; readonly offset: number | undefined; readonly count: number } | undefined;

  constructor({ topic, partition }: TopicPartition) {
    this.topic = topic;
    this.partition = partition;
  }

  /**
   * Marks the records before `place` as consumed. The consumed offset never moves back, and never past the position:
   * after a backward seek, those records will be delivered again.
   */
  consumeTo(place: OffsetAndEpoch): void {
    if (this.position === undefined || place.offset > this.position.offset) return;
    if (this.consumed === undefined || place.offset >= this.consumed.offset) this.consumed = place;
  }

  /** Moves the position, which invalidates unread records. */
  moveTo(place: OffsetAndEpoch): void {
    this.moves++;
    this.restarts++;
    this.topicId = ZERO_UUID;
    this.position = place;
    this.fetchOffset = place.offset;
    this.consumed = place;
    this.reset = undefined;
    this.isCommittedKnown = true;
  }

  /** Clears the position, so that it is looked up again. */
  forget(reset: OffsetReset | undefined): void {
    this.invalidOffset = reset === undefined ? this.position?.offset : undefined;
    this.restarts++;
    this.topicId = ZERO_UUID;
    this.position = undefined;
    this.fetchOffset = undefined;
    this.consumed = undefined;
    this.reset = reset;
    this.isCommittedKnown = true;
  }
}
