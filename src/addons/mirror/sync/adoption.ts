/**
 * Decides where the partitions of a topic continue. A target that has records which this mirror cannot account for is
 * left alone, because copying into it would repeat records or close a loop.
 */

import type { FoundOffsets } from '../../../admin/completeness/offset-lookup.ts';
import { KtsError } from '../../../base/kts-error.ts';
import type { TopicView } from '../../../client/cluster/metadata.ts';
import { partitionKey, type TopicPartition } from '../../../client/offsets.ts';
import { listed } from '../../../schemas/errors.ts';
import { isHeartbeats } from '../mirror-maker/policy.ts';
import { readPositions } from '../mirror-maker/takeover.ts';
import { WARNING } from '../problems.ts';
import { boundOf, firstRecord, offsetIn } from '../read-range.ts';
import { PartitionCopy } from '../run/partition-copy.ts';
import type { MirrorOptions } from '../settings.ts';
import { MirroredPartition } from '../state/mirrored-partition.ts';
import { OffsetMap } from '../state/offset-map.ts';
import type { MirrorState } from '../state/state.ts';
import { listMirrors, StateReader } from '../state/state-topic.ts';

export interface Adoption {
  readonly source: TopicView;
  readonly target: TopicView;
  /** Whether the mirror has just created the target topic. */
  readonly isCreated: boolean;
  /** The partitions that the session does not copy yet. */
  readonly places: readonly TopicPartition[];
  readonly sourceStarts: FoundOffsets;
  /** By the keys of the target's partitions. */
  readonly targetEnds: FoundOffsets;
}

const endOf = ({ target, targetEnds }: Adoption, { partition }: TopicPartition): number =>
  offsetIn(targetEnds, { topic: target.name, partition });

export class Adopter {
  readonly #options: MirrorOptions;
  readonly #state: MirrorState;
  /** Without transactions, a crash leaves records in the target that the state does not know. */
  readonly #isTransactional: boolean;
  #opposites: Promise<MirrorState[]> | undefined;
  #positions: Promise<ReadonlyMap<string, number>> | undefined;

  constructor(options: MirrorOptions, state: MirrorState, isTransactional: boolean) {
    this.#options = options;
    this.#state = state;
    this.#isTransactional = isTransactional;
  }

  /** Makes the next adoption read the mirrors in the source and MirrorMaker's positions again. */
  forgetReads(): void {
    this.#opposites = undefined;
    this.#positions = undefined;
  }

  /** Changes the state only if it succeeds. */
  async adopt(adoption: Adoption): Promise<PartitionCopy[]> {
    const { source, target, places } = adoption;
    const { name } = source;
    const state = this.#state;
    const opposites = await this.#findOpposites(adoption);
    const isKnown = !adoption.isCreated && state.get('topic', name)?.targetId === target.id;
    const loaded = places.map(({ partition }) =>
      isKnown ? MirroredPartition.load(state, name, partition) : undefined,
    );
    const stored = new Set(loaded);
    const inherited = await this.#inherit(adoption, loaded);
    let partitions = places.map((place, at) => inherited[at] ?? loaded[at] ?? this.#fresh(adoption, place));
    const checked = partitions.filter(
      (partition, at) =>
        !inherited[at] &&
        (this.#isTransactional || !stored.has(partition)) &&
        !this.#endsWithMarker(adoption, partition),
    );
    const foreign = await this.#findRecord(adoption, checked, (partition) =>
      stored.has(partition) ? partition.targetEnd : 0,
    );
    if (foreign !== undefined) {
      const reversed = await this.#reverse(adoption, opposites, isKnown);
      if (reversed === undefined && !this.#options.appends) {
        const way = 'delete the topic there, exclude it, or pass --append';
        throw new KtsError(`the target has a record at ${foreign} that this mirror has not written; ${way}`);
      }
      if (reversed !== undefined)
        this.#options.report(`${name} continues where the mirror in the opposite direction was cut over`);
      partitions = reversed ?? partitions;
    } else {
      const resumed = checked.filter((partition) => stored.has(partition));
      await this.#warnOfAborted(adoption, resumed, opposites);
    }
    if (!isKnown) for (const old of MirroredPartition.loadAll(state, name).slice(places.length)) old.delete();
    for (const partition of partitions) {
      const isAllowed = this.#options.appends === true && partition.stop?.reason === 'foreign';
      if (isAllowed) partition.stop = undefined;
      if (isAllowed || !stored.has(partition)) partition.save();
    }
    if (!isKnown)
      state.set('topic', [name], {
        sourceId: source.id,
        targetId: target.id,
        targetName: target.name === name ? undefined : target.name,
        partitions: source.partitions.length,
        configs: {},
      });
    if (partitions.some((partition, at) => partition === inherited[at]))
      this.#options.report(`${name} continues at the offsets that MirrorMaker has stored`);
    return partitions.map((partition) => this.#copyOf(partition, endOf(adoption, partition)));
  }

  /** No committed record follows the copied records of these partitions, so any record there belongs to an aborted transaction. */
  async #warnOfAborted(
    adoption: Adoption,
    partitions: readonly MirroredPartition[],
    opposites: readonly MirrorState[],
  ): Promise<void> {
    const { target, report } = this.#options;
    const keys: string[] = [];
    for (const stored of partitions) {
      // The records that a mirror in the opposite direction has passed are those of the applications.
      const passed = opposites.map((state) => state.get('partition', stored.topic, stored.partition)?.next ?? 0);
      const start = Math.max(stored.targetEnd, ...passed);
      const reading = firstRecord(target, stored.target, start, endOf(adoption, stored), { readCommitted: false });
      if ((await reading.catch(() => undefined)) !== undefined) keys.push(stored.target.key);
    }
    if (keys.length === 0) return;
    const effect = 'consumers of the target read them twice unless they set isolation.level=read_committed';
    report(`${WARNING}the records of an aborted transaction in ${listed(keys)} are copied again; ${effect}`);
  }

  #copyOf(stored: MirroredPartition, targetEnd: number): PartitionCopy {
    const { source, selection } = this.#options;
    const policy = this.#state.get('topic', stored.topic)?.configs['cleanup.policy'] ?? '';
    stored.hasGap ??= policy.includes('compact') && !isHeartbeats(selection.policy, stored.topic);
    const copy = new PartitionCopy(stored, targetEnd);
    if (targetEnd === 0) copy.wholeAtMs = source.runtime.clock.nowMs();
    return copy;
  }

  /**
   * Returns the partitions that MirrorMaker has copied further than this mirror. The mirror stores its own positions in the
   * same topic, so a position counts only if the target has records that the state does not explain.
   */
  async #inherit(
    adoption: Adoption,
    loaded: readonly (MirroredPartition | undefined)[],
  ): Promise<(MirroredPartition | undefined)[]> {
    const { flow, target } = this.#options;
    const entry = this.#state.get('topic', adoption.source.name);
    const isReplaced = entry !== undefined && entry.targetId !== adoption.target.id;
    if (flow === undefined || isReplaced || adoption.places.every((place) => endOf(adoption, place) === 0)) return [];
    this.#positions ??= readPositions(target, flow);
    const positions = await this.#positions;
    const all: (MirroredPartition | undefined)[] = [];
    for (const [at, place] of adoption.places.entries()) {
      const known = loaded[at];
      const end = endOf(adoption, place);
      const next = positions.get(partitionKey(place.topic, place.partition)) ?? 0;
      if (end === 0 || next <= (known?.next ?? 0)) continue;
      if (known && (await this.#findRecord(adoption, [place], () => known.targetEnd)) === undefined) continue;
      const partition = new MirroredPartition(
        this.#state,
        place,
        OffsetMap.startingAt(next, end),
        next,
        adoption.target.name,
      );
      all[at] = Object.assign(partition, { inherited: { source: next, target: end }, lost: known?.lost });
    }
    return all;
  }

  /** Saves a read for the usual case, in which only the marker of the last transaction follows the copied records. */
  #endsWithMarker(adoption: Adoption, partition: MirroredPartition): boolean {
    return partition.map.chunks[0]?.runs !== '' && endOf(adoption, partition) === partition.targetEnd + 1;
  }

  /** A partition that was added to a mirrored topic has started at offset 0, so the mirror has missed anything below. */
  #fresh(adoption: Adoption, place: TopicPartition): MirroredPartition {
    const { target, sourceStarts } = adoption;
    const start = offsetIn(sourceStarts, place);
    const map = OffsetMap.startingAt(start, endOf(adoption, place));
    const fresh = new MirroredPartition(this.#state, place, map, start, target.name);
    const entry = this.#state.get('topic', place.topic);
    if (start > 0 && entry?.targetId === target.id && place.partition >= entry.partitions)
      fresh.lost = { count: start, from: 0, to: start };
    return fresh;
  }

  /** Returns the place of the first committed record in the target at or after a partition's `startOf`. */
  async #findRecord<Place extends TopicPartition>(
    adoption: Adoption,
    places: readonly Place[],
    startOf: (place: Place) => number,
  ): Promise<string | undefined> {
    const { target } = this.#options;
    for (const original of places) {
      const place = { topic: adoption.target.name, partition: original.partition };
      const start = startOf(original);
      const end = endOf(adoption, place);
      if (end < start)
        throw new KtsError(
          `the target has lost records: ${place.topic}-${place.partition} ends at offset ${end} instead of ${start}; delete the topic there to copy it again`,
        );
      if (end === start) continue;
      const record = await firstRecord(target, place, start, await boundOf(target, place, 'stable'));
      if (record !== undefined) return `offset ${record.offset} of ${place.topic}-${place.partition}`;
    }
    return undefined;
  }

  /** Returns the mirrors that have copied the target into the source. One that still does would form a loop. */
  async #findOpposites({ source, target, isCreated }: Adoption): Promise<MirrorState[]> {
    if (isCreated || source.name !== target.name) return [];
    this.#opposites ??= this.#readOpposites();
    const opposites = (await this.#opposites).filter((state) => {
      const entry = state.get('topic', source.name);
      return entry?.sourceId === target.id && entry.targetId === source.id;
    });
    if (opposites.every((state) => state.get('status')?.phase === 'cut-over')) return opposites;
    const way = 'cut it over first, or delete the topic in the target';
    throw new KtsError(`it is a copy of the target, and that mirror has not been cut over; ${way}`);
  }

  /** If the source is a copy of the target that was cut over, only the records written since then are missing. */
  async #reverse(
    adoption: Adoption,
    opposites: readonly MirrorState[],
    isKnown: boolean,
  ): Promise<MirroredPartition[] | undefined> {
    const { source, places } = adoption;
    for (const opposite of opposites) {
      const earlier = MirroredPartition.loadAll(opposite, source.name);
      const grown = await this.#findRecord(adoption, places, ({ partition }) => earlier[partition]?.next ?? 0);
      if (grown !== undefined || opposite.get('status')?.appends) {
        // This mirror's own records are newer than that cutover.
        if (isKnown) continue;
        const what =
          grown === undefined
            ? 'that mirror allowed other producers in the copy, whose records cannot be told apart'
            : `the target has a later record at ${grown}`;
        throw new KtsError(
          `it was copied from the target, but ${what}; save what only the target has with kts export, and delete the topic there`,
        );
      }
      return places.map((place) => {
        const forward = earlier[place.partition];
        return forward === undefined
          ? this.#fresh(adoption, place)
          : new MirroredPartition(this.#state, place, forward.map.inverted(), forward.targetEnd);
      });
    }
    return undefined;
  }

  async #readOpposites(): Promise<MirrorState[]> {
    const { source } = this.#options;
    return Promise.all((await listMirrors(source)).map((name) => new StateReader(source, name).readAll()));
  }
}
