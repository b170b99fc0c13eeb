/** Tells the workers that read a worker's output which group has written it, and how far that group has come. */
import { BoundedMap, getOrCreate } from '../../base/maps.ts';
import { fetchOffsets } from '../admin/committed-offsets.ts';
import { Coordinators } from '../cluster/coordinator.ts';
import type { Consumer } from '../consumer/consumer.ts';
import { hashOf } from '../consumer/new-partitions.ts';
import type { Header, ProducerRecord } from '../producer/record.ts';
import { waitAtMost } from '../wait-at-most.ts';
import type { Job } from './job.ts';
import { writersAmong } from './migrate-notes.ts';
import type { PartitionWork } from './partition-work.ts';
import { decodeNote, encodeNote, NO_TIME, type ProgressNote } from './progress-note.ts';
import { Upstream, type UpstreamOptions } from './upstream.ts';
import { REQUEST_MS } from './upstream-group.ts';
import { writerHeader } from './writer-header.ts';

/** Keeps a note well below the default `offset.metadata.max.bytes`. */
const MAX_HASHES = 50;
const MAX_HEADERS = 1_000;

export interface ReporterOptions extends Omit<UpstreamOptions, 'needsTime' | 'shareWriters'> {
  /** Whether the worker has windows or timers. */
  readonly usesTime: boolean;
  readonly consumer: Consumer;
  /** Returns how often a record can pass through retry topics, or 0 if the topic is not one of them. */
  readonly retriesOf: (topic: string) => number;
  readonly commit: () => Promise<void>;
}

export class ProgressReporter {
  readonly upstream: Upstream;
  readonly #options: ReporterOptions;
  readonly #coordinators: Coordinators;
  /** The hashes of the topics that the group writes. */
  readonly #outputs = new Set<string>();
  readonly #announced = new Set<string>();
  readonly #headers = new BoundedMap<string, Header>(MAX_HEADERS);
  #announcing: Promise<unknown> | undefined;

  constructor(options: ReporterOptions) {
    this.#options = options;
    this.#coordinators = new Coordinators(options.cluster);
    this.upstream = new Upstream({
      ...options,
      needsTime: () => options.usesTime || this.#outputs.size > 0,
      shareWriters: async () => this.#addWriters(await this.#readNotes()),
    });
  }

  /** Call it before the first commit of newly assigned partitions, which replaces the notes of their previous owner. */
  async restore(): Promise<void> {
    const { cluster, upstreamGroups } = this.#options;
    const notes = await this.#readNotes();
    for (const hash of notes.flatMap(({ outputs }) => outputs)) this.#outputs.add(hash);
    if (upstreamGroups !== undefined) return;
    this.#addWriters(notes);
    const hashes = notes.flatMap(({ writers, ancestors }) => (writers === undefined ? ancestors : []));
    const topics = notes.map(({ topic }) => topic);
    if (hashes.length > 0) for (const id of await writersAmong(cluster, hashes, topics)) this.upstream.addWriter(id);
  }

  async #readNotes(): Promise<(ProgressNote & { readonly topic: string })[]> {
    const { cluster, groupId } = this.#options;
    return [...(await fetchOffsets(cluster, this.#coordinators, groupId)).values()].flatMap(({ topic, metadata }) => {
      const note = decodeNote(metadata);
      return note === undefined ? [] : { ...note, topic };
    });
  }

  #addWriters(notes: readonly ProgressNote[]): void {
    for (const id of notes.flatMap(({ writers }) => writers ?? [])) this.upstream.addWriter(id);
  }

  /** Returns the header that names this group in its output. */
  headerFor(topic: string): Header {
    return getOrCreate(this.#headers, topic, () => writerHeader(this.#options.groupId, topic));
  }

  /** Whether `announce` has nothing to do. */
  isAnnounced(output: readonly ProducerRecord[]): boolean {
    return this.#announced.size >= MAX_HASHES || output.every(({ topic }) => this.#announced.has(topic));
  }

  /** Commits before a topic gets its first output, because its readers would take a group without offsets for a deleted one. */
  async announce(output: readonly ProducerRecord[]): Promise<void> {
    const { cluster, commit } = this.#options;
    const known = this.#outputs.size;
    for (const { topic } of output) this.#outputs.add(hashOf(topic));
    this.upstream.update();
    if (this.#outputs.size > known) this.#announcing = waitAtMost(cluster.runtime.timers, REQUEST_MS, commit());
    const announcing = this.#announcing;
    await announcing;
    if (this.#announcing === announcing) this.#announcing = undefined;
    for (const { topic } of output) this.#announced.add(topic);
  }

  /** Called after each commit, and at the same interval if there is nothing to commit. */
  tick(assigned: readonly PartitionWork[]): void {
    this.upstream.tick();
    for (const work of assigned) work.applyMarks(this.#committedOffset(work));
  }

  /** Whether the partition needs a commit even if its offset is unchanged. */
  isOutdated(work: PartitionWork): boolean {
    if (!work.hasOwnTime && work.committedNote === undefined && this.#announcing === undefined) return false;
    return work.committedNote !== this.noteFor(work, this.#committedOffset(work), []);
  }

  /** Returns the note for a commit of `offset` that includes `jobs`. */
  noteFor(work: PartitionWork, offset: number, jobs: readonly Job[]): string {
    const { cluster, consumer, retriesOf } = this.#options;
    const { subscription = [] } = consumer;
    const topics = subscription instanceof RegExp ? [] : subscription;
    if (work.movedAtMs === undefined || offset !== this.#committedOffset(work))
      work.movedAtMs = cluster.runtime.clock.nowMs();
    const { timeMs, pendingMs } = work.timeAfter(jobs);
    const { watermark } = work;
    const isLimitStale = watermark?.isCurrentAt(offset) === false;
    return encodeNote({
      timeMs,
      pendingMs,
      upstreamMs: isLimitStale ? NO_TIME : (watermark?.limitMs ?? Number.POSITIVE_INFINITY),
      movedAtMs: work.movedAtMs,
      topics: topics.filter((topic) => cluster.metadata.partition(topic, 0) !== undefined).length,
      outputs: [...this.#outputs].slice(-MAX_HASHES),
      ancestors: this.upstream.ancestors.slice(0, MAX_HASHES),
      retries: retriesOf(work.topic),
      writers: this.upstream.writers,
    });
  }

  #committedOffset(work: PartitionWork): number {
    return this.#options.consumer.stateOf(work)?.committedOffset ?? -1;
  }
}
