/**
 * Recognizes partitions that have appeared since the group started. `offsetReset` would skip their first records.
 *
 * A missing offset proves nothing, because other clients commit only partitions that they have read from, and a subscription
 * can change. The metadata of each commit therefore has a note on what existed at the start.
 */
import { crc32 } from 'node:zlib';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { type CommittedOffset, fetchOffsets } from '../admin/committed-offsets.ts';
import { Coordinators } from '../cluster/coordinator.ts';
import { partitionKey, type TopicPartition } from '../offsets.ts';
import { firstLatePartition, type GroupReader } from './late-partitions.ts';
import type { OffsetToCommit } from './record.ts';

/** The version, the topic's initial partition count, and a hash of the regex or of each listed topic that was missing. */
const NOTE = /^kts-worker\/1 (\d+)((?: \w+(?= |$))*)/;
/** Keeps a note well below the default `offset.metadata.max.bytes`. A hash of the whole list covers further topics. */
const MAX_AWAITED = 200;

export function hashOf(name: string | RegExp): string {
  return crc32(String(name)).toString(36);
}

export class NewPartitions {
  readonly #consumer: GroupReader;
  /** For each topic, the number of partitions to which `offsetReset` applies. */
  readonly #initial = new Map<string, number>();
  /** The note of each partition's last known commit. */
  readonly #stored = new Map<string, string>();
  #awaited: string[] = [];
  #isRegex = false;

  constructor(consumer: GroupReader) {
    this.#consumer = consumer;
  }

  /** Whether a partition that has no committed offset is new. */
  readonly has = ({ topic, partition }: TopicPartition): boolean => partition >= (this.#initial.get(topic) ?? 0);

  noteFor({ topic }: TopicPartition): string {
    return ['kts-worker/1', this.#initial.get(topic) ?? 0, ...this.#awaited].join(' ');
  }

  /** Adds the note, unless the program has its own metadata or the topic was not prepared. */
  withNote(offset: OffsetToCommit): OffsetToCommit {
    const isKnown = this.#isRegex || this.#initial.has(offset.topic);
    return offset.metadata || !isKnown ? offset : { ...offset, metadata: this.noteFor(offset) };
  }

  /** Returns the offset as the program has committed it. */
  withoutNote(offset: CommittedOffset): CommittedOffset {
    return NOTE.test(offset.metadata) ? { ...offset, metadata: '' } : offset;
  }

  /** Whether the partition needs a commit even if its offset is unchanged. */
  lacksNote(of: TopicPartition): boolean {
    return this.#stored.get(partitionKey(of.topic, of.partition)) !== this.noteFor(of);
  }

  committed(offsets: readonly OffsetToCommit[]): void {
    for (const { topic, partition, metadata = '' } of offsets)
      this.#stored.set(partitionKey(topic, partition), NOTE.exec(metadata)?.[0] ?? '');
  }

  /** Call it before subscribing. */
  async prepare(topics: readonly string[] | RegExp): Promise<void> {
    const { cluster, settings } = this.#consumer;
    const offsets = [...(await fetchOffsets(cluster, new Coordinators(cluster), settings.groupId as string)).values()];
    this.committed(offsets);
    const wasAwaited = new Set<string>();
    for (const { topic, metadata } of offsets) {
      const [, count, hashes = ''] = NOTE.exec(metadata) ?? [];
      if (count !== undefined) this.#initial.set(topic, Math.min(Number(count), this.#initial.get(topic) ?? Infinity));
      for (const hash of hashes.split(' ')) wasAwaited.add(hash);
    }
    const isRegex = topics instanceof RegExp;
    const subscription = hashOf(isRegex ? topics : topics.toSorted().join());
    const started = Map.groupBy(offsets, ({ topic }) => topic);
    for (const { name, partitions, errorCode } of (await cluster.refresh(isRegex ? null : topics)).topics) {
      if (name === null || this.#initial.has(name)) continue;
      if (wasAwaited.has(subscription) || wasAwaited.has(hashOf(name))) this.#initial.set(name, 0);
      // A topic that the consumer may not describe can have a history.
      else if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) this.#initial.set(name, Infinity);
      else
        this.#initial.set(name, await firstLatePartition(this.#consumer, name, partitions.length, started.get(name)));
    }
    this.#isRegex = isRegex;
    const awaited = isRegex ? [] : topics.filter((name) => this.#initial.get(name) === 0 && !started.has(name));
    this.#awaited = awaited.slice(0, MAX_AWAITED).map(hashOf);
    if (isRegex || awaited.length > MAX_AWAITED) this.#awaited.push(subscription);
  }
}
