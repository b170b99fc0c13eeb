/** The committed offset of a group for one partition of a topic, and its key. */
import type { Uuid } from '../../../base/uuid.ts';

/** The content of an offset's record. */
export interface OffsetAndMetadata {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly metadata: string;
  readonly commitTimestampMs: number;
  /** -1 uses the broker's retention. Old clients could ask for another one. */
  readonly expireTimestampMs: number;
  /** ZERO_UUID when the topic's id is unknown. */
  readonly topicId: Uuid;
}

export interface CommittedOffset extends OffsetAndMetadata {
  /** The position of the record in the log, by which transactional and plain commits are ordered. */
  readonly recordOffset: number;
}

export interface OffsetKey {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
}

/** A topic's name never holds a slash, so this is unambiguous whatever the group is called. */
export function offsetKeyText(key: OffsetKey): string {
  return `${key.topic}/${key.partition}/${key.group}`;
}
