/** A group's committed offset for one partition, and its key. */
import type { Uuid } from '../../../base/uuid.ts';

/** The value of an offset record. */
export interface OffsetAndMetadata {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly metadata: string;
  readonly commitTimestampMs: number;
  /** -1 means the broker's retention. Old clients could request a different one. */
  readonly expireTimestampMs: number;
  /** ZERO_UUID if the topic id is unknown. */
  readonly topicId: Uuid;
}

export interface CommittedOffset extends OffsetAndMetadata {
  /** The record's offset in the log, which orders transactional and non-transactional commits. */
  readonly recordOffset: number;
}

export interface OffsetKey {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
}

/** A topic name never contains a slash, so the key is unambiguous for any group id. */
export function offsetKeyText(key: OffsetKey): string {
  return `${key.topic}/${key.partition}/${key.group}`;
}
