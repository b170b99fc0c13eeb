/**
 * The committed offsets of one coordinator partition, by group, topic and partition. Offsets whose records are not yet
 * committed are visible only to operations. Offsets of open transactions are kept separately until their marker is
 * replayed.
 */

import { PendingWrites, type Timeline, type TimelineState, type View } from '../../timeline.ts';
import { offsetBytes } from '../group-memory.ts';
import { type CommittedOffset, type OffsetAndMetadata, type OffsetKey, offsetKeyText } from './committed-offset.ts';
import { TransactionalOffsets } from './transactional-offsets.ts';

export type OffsetsByTopic = ReadonlyMap<string, ReadonlyMap<number, CommittedOffset>>;

const NONE: OffsetsByTopic = new Map();

interface OffsetWrite {
  readonly key: OffsetKey;
  /** Null for a removed offset. */
  readonly value: CommittedOffset | null;
}

export class OffsetStore implements TimelineState {
  readonly #timeline: Timeline;
  readonly #unpack: (group: string) => boolean;
  readonly #committed = new Map<string, Map<string, Map<number, CommittedOffset>>>();
  readonly #pending = new PendingWrites<OffsetWrite>();
  readonly transactional = new TransactionalOffsets();
  /** The memory that the committed offsets take. */
  estimatedBytes = 0;

  /** See `PackedGroups` for `unpack`. */
  constructor(timeline: Timeline, unpack: (group: string) => boolean) {
    this.#timeline = timeline;
    this.#unpack = unpack;
    timeline.register(this);
  }

  /** Applies the record at `offset`. Null removes the key. */
  put(key: OffsetKey, value: OffsetAndMetadata | null, offset: number): void {
    if (value === null) this.transactional.remove(key);
    this.#write(key, value === null ? null : { ...value, recordOffset: offset }, offset);
  }

  commit(offset: number): void {
    this.#pending.commit(offset, (_text, { key, value }) => this.#apply(key, value));
  }

  /** Ends a producer's transaction. On commit its offsets take effect, unless a newer commit exists. */
  endTransaction(offset: number, producerId: number, isCommit: boolean): void {
    for (const [key, value] of this.transactional.end(producerId)) {
      if (!isCommit) continue;
      const existing = this.get(key, 'latest');
      if (existing === undefined || value.recordOffset > existing.recordOffset) this.#write(key, value, offset);
    }
  }

  get(key: OffsetKey, view: View): CommittedOffset | undefined {
    if (view === 'latest' && !this.#pending.isEmpty) {
      const write = this.#pending.get(offsetKeyText(key));
      if (write !== undefined) return write.value.value ?? undefined;
    }
    return this.#topicsOf(key.group)?.get(key.topic)?.get(key.partition);
  }

  /** Returns all offsets of a group, possibly none. The result may be a live view and must be read immediately. */
  ofGroup(group: string, view: View): OffsetsByTopic {
    const committed = this.#topicsOf(group);
    if (view === 'committed' || this.#pending.isEmpty) return committed ?? NONE;
    const merged = new Map<string, Map<number, CommittedOffset>>();
    for (const [topic, partitions] of committed ?? []) merged.set(topic, new Map(partitions));
    for (const { value: write } of this.#pending.latest()) {
      if (write.key.group === group) applyTo(merged, write.key, write.value);
    }
    return merged;
  }

  /** Leaves out the packed groups. */
  groups(): Iterable<string> {
    return this.#committed.keys();
  }

  /** Moves a group's offsets into or out of the store without records. */
  replaceCommitted(group: string, topics: Map<string, Map<number, CommittedOffset>>): void {
    this.estimatedBytes += bytesOf(topics) - bytesOf(this.#committed.get(group) ?? NONE);
    if (topics.size === 0) this.#committed.delete(group);
    else this.#committed.set(group, topics);
  }

  #topicsOf(group: string): Map<string, Map<number, CommittedOffset>> | undefined {
    return this.#committed.get(group) ?? (this.#unpack(group) ? this.#committed.get(group) : undefined);
  }

  #write(key: OffsetKey, value: CommittedOffset | null, offset: number): void {
    if (offset <= this.#timeline.committedOffset) this.#apply(key, value);
    else this.#pending.put(offsetKeyText(key), { key, value }, offset);
  }

  #apply(key: OffsetKey, value: CommittedOffset | null): void {
    let topics = this.#topicsOf(key.group);
    if (topics === undefined) {
      if (value === null) return;
      topics = new Map();
      this.#committed.set(key.group, topics);
    }
    this.estimatedBytes +=
      offsetBytes(value?.metadata) - offsetBytes(topics.get(key.topic)?.get(key.partition)?.metadata);
    applyTo(topics, key, value);
    if (topics.size === 0) this.#committed.delete(key.group);
  }
}

function bytesOf(topics: OffsetsByTopic): number {
  let bytes = 0;
  for (const partitions of topics.values())
    for (const { metadata } of partitions.values()) bytes += offsetBytes(metadata);
  return bytes;
}

function applyTo(
  topics: Map<string, Map<number, CommittedOffset>>,
  key: OffsetKey,
  value: CommittedOffset | null,
): void {
  let partitions = topics.get(key.topic);
  if (value === null) {
    partitions?.delete(key.partition);
    if (partitions?.size === 0) topics.delete(key.topic);
    return;
  }
  if (partitions === undefined) {
    partitions = new Map();
    topics.set(key.topic, partitions);
  }
  partitions.set(key.partition, value);
}
