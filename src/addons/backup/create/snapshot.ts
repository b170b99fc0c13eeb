/**
 * Reads the records and group offsets of one moment. A round lists the topics, fetches the groups' offsets, takes a
 * moment and reads up to it. If the cluster has changed in a way that spoils the moment, another round takes a later
 * moment and reads only the records since. Rounds therefore get short, and a quiet cluster needs one.
 */
import type { Gap } from '../../../admin/completeness/gap.ts';
import { deletedRecords } from '../../../admin/records/deletion-watch.ts';
import { isRepartitionTopic, OFFSETS_TOPIC } from '../../../admin/topics/internal-topic.ts';
import { partitionText } from '../../../admin/topics/partition-list.ts';
import { partitionFor } from '../../../base/java/partition-for.ts';
import { mapTogether } from '../../../base/map-concurrently.ts';
import { compareNames } from '../../../base/sorted.ts';
import { fetchOffsets } from '../../../client/admin/committed-offsets.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { Coordinators } from '../../../client/cluster/coordinator.ts';
import type { TopicView } from '../../../client/cluster/metadata.ts';
import { partitionKey } from '../../../client/offsets.ts';
import { groupSelector, topicSelector } from '../../mirror/settings.ts';
import { viewTopics } from '../../mirror/view-topics.ts';
import { showsSkew } from '../moment/boundaries.ts';
import { Cut, groupsOf, positionsOf, timedWarning } from '../moment/cut.ts';
import { JournalWriter, type Part } from '../moment/events.ts';
import { isPurged } from '../moment/purging.ts';
import { Timeline } from '../moment/timeline.ts';
import type { Run } from '../run.ts';
import type { Clocks, GroupEntry, Omission, PartitionEntry, TopicEntry } from '../store/manifest.ts';
import type { RecordsWriter } from '../store/records-file.ts';
import { SourceState, type SourceTopic } from './cluster-state.ts';
import type { History } from './history.ts';
import type { EventSink } from './log-events.ts';
import { type Moment, MomentLookup, type Offsets } from './moment-lookup.ts';
import { PartitionRead, type ReadPlan } from './partition-read.ts';
import { RecordReader } from './record-reader.ts';

/** The successive margins. See `MomentLookup.take`. */
const MARGINS_MS = [0, 50, 100, 200, 400, 800, 800, 1_600];
/** Each round may move on to the next margin. */
const MAX_ROUNDS = MARGINS_MS.length;
/** The first rounds are repeated if their cut depends on the clocks of several brokers, or if a group is in doubt. */
const PROOF_ROUNDS = 3;
/** An older transaction cannot have overlapped with a round, even if the clocks differ. */
const RECENT_MS = 60_000;

type Views = ReadonlyMap<string, TopicView>;

interface Round {
  readonly state: SourceState;
  readonly sources: readonly SourceTopic[];
  readonly offsetsTopic: TopicView | undefined;
  readonly lookup: MomentLookup;
  readonly starts: Offsets;
  /** The groups' offsets before the moment. All output that they acknowledge is settled. */
  readonly fetched: readonly GroupEntry[];
  readonly moment: Moment;
  /** For these groups, `fetched` includes every transaction that has a marker before `ends`. */
  readonly awaited: { readonly groups: readonly string[]; readonly ends: Offsets };
}

const shapeOf = ({ name, id, partitions }: TopicView): string => `${name} ${id} ${partitions.length}`;

export class Snapshot {
  readonly #cluster: ClusterClient;
  readonly #run: Run;
  readonly #history: History;
  readonly #writer: RecordsWriter;
  readonly #journal: JournalWriter;
  readonly #sink: EventSink;
  readonly #isSelected: (topic: string) => boolean;
  readonly #previous: ReadonlyMap<string, TopicEntry>;
  readonly #reads = new Map<string, PartitionRead>();
  readonly #readGaps: Gap[] = [];
  readonly #expired = new Map<string, number>();
  #moment: Moment | undefined;
  /** The groups that `untracedMovers` has found in any round. */
  readonly #movers = new Set<string>();
  #clocks: Clocks = 'single';
  readonly #timeline = new Timeline(({ log, at }) => {
    if (at < (this.#moment?.settled.get(log) ?? Number.POSITIVE_INFINITY)) return 'settled';
    return at < (this.#moment?.highs.get(log) ?? 0) ? 'early' : 'late';
  });

  constructor(cluster: ClusterClient, run: Run, history: History, writer: RecordsWriter) {
    this.#cluster = cluster;
    this.#run = run;
    this.#history = history;
    this.#writer = writer;
    this.#journal = new JournalWriter(writer);
    this.#isSelected = topicSelector(run.selection);
    this.#previous = new Map(history.previous?.topics.map((topic) => [topic.name, topic]));
    const isSelectedGroup = groupSelector(run.selection);
    this.#sink = {
      wantsCommit: (group, topic) => isSelectedGroup(group) && this.#isSelected(topic),
      add: (event) => {
        this.#journal.add(event);
        this.#timeline.add(event);
      },
    };
  }

  async take(first: Views) {
    let step = 0;
    for (let attempt = 0, views = first; ; attempt++) {
      const round = await this.#readRound(views, MARGINS_MS[step] as number);
      const cut = this.#cutAt(round.moment, views);
      const { groups, inexact } = this.#groupsAt(round, cut);
      const later = await viewTopics(this.#cluster, this.#isSelected, () => this.#run.throwIfStopped());
      const shapes = new Set([...views.values()].map(shapeOf));
      const changed = this.#wanted(later).filter((view) => !shapes.has(shapeOf(view)));
      const compacted = await this.#compactionFlaws(round, cut);
      const flaws = this.#transactionFlaws(round, cut, changed);
      const isOvertaken = this.#readGaps.some(
        (gap) => gap.reason === 'records-deleted' && isRepartitionTopic(gap.topic ?? '') && !isPurged(gap, groups),
      );
      const movers = await this.#untracedMovers(round, cut);
      for (const group of movers) this.#movers.add(group);
      const seeksProof = attempt < PROOF_ROUNDS && cut.timedTopics.length + movers.length > 0;
      const isSpoiled = flaws.length + inexact.length + changed.length > 0 || isOvertaken || seeksProof;
      if ((!isSpoiled && compacted.length === 0) || attempt === MAX_ROUNDS - 1) {
        this.#journal.flush();
        round.state.omissions.push(...compacted, ...flaws);
        this.#run.warnOf(cut.timedTopics, 'topic', timedWarning);
        if (this.#clocks === 'skewed')
          this.#run.warn("the brokers' clocks differ, so a restore with --until may be inexact; synchronize them");
        const behind = [...new Set([...inexact, ...movers])];
        return { views, ...this.#describe(round, cut, groups, behind) };
      }
      views = later;
      // A longer round would only give the cleaner more time to overtake it again.
      if (isSpoiled) step++;
    }
  }

  #cutAt(moment: Moment, views: Views): Cut {
    const timeline = this.#timeline;
    const followsMoment = ({ log, last }: Part) => last >= (moment.written.get(log) ?? Number.POSITIVE_INFINITY);
    const brokers = this.#wanted(views).flatMap(({ partitions }) => partitions.flatMap(({ replicas }) => replicas));
    if (new Set(brokers).size > 1 && this.#clocks !== 'skewed') {
      const { parts } = timeline;
      const early = parts.filter((part) => !timeline.isLate(part));
      this.#clocks = showsSkew(early, parts.filter(followsMoment)) ? 'skewed' : 'several';
    }
    const unfinished = [...this.#reads.values()].flatMap(({ log, open }) =>
      [...open.values()].map((part) => ({ ...part, log, isCommitting: moment.stuck.has(log) })),
    );
    const unread = this.#readGaps.map(
      ({ topic = '', partition = 0, toOffset = 0 }) => [partitionKey(topic, partition), toOffset] as const,
    );
    return new Cut(timeline, [...unfinished, ...moment.open], new Map(unread), { clocks: this.#clocks, followsMoment });
  }

  #wanted(views: Views): TopicView[] {
    const hasGroups = this.#run.selection.groups.length > 0;
    return [...views.values()]
      .filter(({ name, isInternal }) => (name === OFFSETS_TOPIC ? hasGroups : !isInternal && this.#isSelected(name)))
      .sort((a, b) => compareNames(a.name, b.name));
  }

  async #readRound(views: Views, marginMs: number): Promise<Round> {
    const cluster = this.#cluster;
    const run = this.#run;
    const state = new SourceState(cluster, run);
    const wanted = this.#wanted(views);
    const offsetsTopic = wanted.find(({ name }) => name === OFFSETS_TOPIC);
    const sources = await mapTogether(
      wanted.filter((view) => view !== offsetsTopic),
      (view) => state.topic(view, this.#previous.get(view.name)),
    );
    const places = wanted.flatMap(({ name, partitions }) =>
      partitions.map((_, partition) => ({ topic: name, partition })),
    );
    const lookup = new MomentLookup(cluster, run, places, this.#expired);
    const starts = await lookup.starts();
    const beforeFetch = await lookup.stables(({ topic }) => topic === OFFSETS_TOPIC);
    const awaited = await this.#awaitMovers(lookup);
    const fetched = await state.groups(new Set(sources.map(({ name }) => name)), this.#history.previous);
    const compacted = new Set(sources.flatMap(({ name, tombstoneMs }) => (Number.isFinite(tombstoneMs) ? name : [])));
    const moment = await lookup.take(marginMs, ({ topic }) => compacted.has(topic));
    this.#moment = moment;
    const round = { state, sources, offsetsTopic, lookup, starts, fetched, moment, awaited };
    for (const { log, topic, topicId } of this.#reads.values()) {
      if (views.get(topic)?.id === topicId) continue;
      this.#reads.delete(log);
      this.#sink.add({ kind: 'reset', log });
    }
    for (const source of sources) this.#planTopic(round, source);
    if (offsetsTopic !== undefined) this.#planOffsetsLogs(round, offsetsTopic, beforeFetch);
    await new RecordReader(cluster, this.#writer, run, this.#readGaps, this.#sink).read([...this.#reads.values()]);
    return round;
  }

  /** Extends the read of a partition to the round's end. Returns the read if it is new. */
  #plan({ moment }: Round, plan: Omit<ReadPlan, 'backup' | 'end' | 'highWatermark' | 'leaderEpoch'>) {
    const log = partitionText(plan);
    const stable = moment.ends.get(log);
    const known = this.#reads.get(log);
    if (stable === undefined) return undefined;
    const end = Math.max(plan.start, stable);
    if (known !== undefined) {
      Object.assign(known, { start: plan.start, end, hasNewHoles: false });
      known.tombstoneMs = Math.min(known.tombstoneMs, plan.tombstoneMs);
      if (known.mayLackTombstones && !known.hasFailed) known.reread();
      return undefined;
    }
    const { metadata, runtime } = this.#cluster;
    const read = new PartitionRead({
      ...{ ...plan, end, highWatermark: Math.max(moment.highs.get(log) ?? 0, stable) },
      leaderEpoch: metadata.partition(plan.topic, plan.partition)?.leaderEpoch ?? -1,
      backup: {
        id: this.#history.index.last,
        bytes: () => this.#writer.bytes,
        nowMs: () => runtime.clock.monotonicMs(),
      },
    });
    this.#reads.set(log, read);
    return read;
  }

  #previousOf({ name, id }: SourceTopic, partition: number): PartitionEntry | undefined {
    const topic = this.#previous.get(name);
    return topic?.id === id ? (topic.partitions[partition] ?? undefined) : undefined;
  }

  #planTopic(round: Round, source: SourceTopic): void {
    const { name: topic, id: topicId, tombstoneMs } = source;
    const known = this.#previous.get(topic);
    for (let partition = 0; partition < source.partitionCount; partition++) {
      const previous = this.#previousOf(source, partition);
      // Format version 1 did not look for holes, so its chain may already lack tombstones.
      const isSuspect = Number.isFinite(tombstoneMs) && previous?.momentEnd === undefined;
      const rereads = this.#history.base === undefined || isSuspect || previous?.mayLackTombstones === true;
      const start = round.starts.get(partitionKey(topic, partition)) ?? 0;
      const read = this.#plan(round, { topic, partition, topicId, start, previous, rereads, tombstoneMs });
      const isNew = known !== undefined && (known.id !== topicId || partition >= known.partitions.length);
      if (read) this.#readGaps.push(...deletedRecords(read, isNew ? 0 : (previous?.end ?? start), start));
    }
  }

  /** The history of an offsets log is read only if a group there has offsets that the chain does not know yet. */
  #planOffsetsLogs(round: Round, { name: topic, id: topicId, partitions }: TopicView, beforeFetch: Offsets): void {
    const { base, previous: last } = this.#history;
    const known = positionsOf(base?.groups ?? []);
    const current = positionsOf(round.fetched);
    const partitionsOf = (ids: string[]) => new Set(ids.map((id) => partitionFor(id, partitions.length)));
    const used = partitionsOf([...round.fetched, ...(last?.groups ?? [])].map(({ id }) => id));
    const unknown = partitionsOf([...current].flatMap(([key, { group }]) => (known.has(key) ? [] : group)));
    for (const partition of partitions.keys()) {
      const start = (used.has(partition) ? round.starts : beforeFetch).get(partitionKey(topic, partition)) ?? 0;
      const previous = base?.moment?.offsetsLogs[partition] ?? undefined;
      this.#plan(round, {
        topic,
        partition,
        topicId,
        start,
        previous,
        rereads: unknown.has(partition),
        tombstoneMs: 0,
      });
    }
  }

  /** Returns the read of an offsets log, if it has seen every commit up to the moment. */
  #tracedLog({ lookup }: Round, partition: number): PartitionRead | undefined {
    const read = this.#reads.get(partitionKey(OFFSETS_TOPIC, partition));
    const hasGap = lookup.gaps.some((gap) => gap.topic === OFFSETS_TOPIC && gap.partition === partition);
    return read?.hasFailed || hasGap ? undefined : read;
  }

  #isTraced(round: Round, group: string): boolean {
    const count = round.offsetsTopic?.partitions.length;
    return count !== undefined && this.#tracedLog(round, partitionFor(group, count)) !== undefined;
  }

  #groupsAt(round: Round, cut: Cut): { groups: GroupEntry[]; inexact: string[] } {
    const positions = positionsOf(round.fetched);
    const topics = new Set(round.sources.map(({ name }) => name));
    const inexact: string[] = [];
    for (const [key, { events }] of this.#timeline.commits) {
      const [first] = events;
      if (first === undefined || !topics.has(first.topic) || !this.#isTraced(round, first.group)) continue;
      // A deleted consumer group may have had the id of a share group.
      if (positions.get(key)?.isShare) continue;
      const { commit, isExact } = cut.commitOf(key);
      if (commit !== undefined) positions.set(key, commit);
      if (!isExact) inexact.push(first.group);
    }
    return { groups: groupsOf(positions.values()), inexact };
  }

  /** A request for stable offsets waits for the group's transactions. A group whose request fails stays in doubt. */
  async #awaitMovers(lookup: MomentLookup): Promise<Round['awaited']> {
    const ends = await lookup.stables(() => this.#movers.size > 0);
    const coordinators = new Coordinators(this.#cluster);
    const groups = await mapTogether([...this.#movers], (id) =>
      fetchOffsets(this.#cluster, coordinators, id, { requireStable: true }).then(
        () => [id],
        () => [],
      ),
    );
    return { groups: groups.flat(), ends };
  }

  /** Without its commits, a group that has moved may belong to any transaction that committed during the round. */
  async #untracedMovers(round: Round, cut: Cut): Promise<string[]> {
    const isTraced = round.offsetsTopic?.partitions.every((_, partition) => this.#tracedLog(round, partition));
    if (isTraced || !cut.parts.restored?.some(({ atMs }) => atMs > round.moment.atMs - RECENT_MS)) return [];
    const topics = new Set(round.sources.map(({ name }) => name));
    const before = positionsOf(round.fetched);
    const after = positionsOf(await new SourceState(this.#cluster, this.#run).groups(topics, undefined));
    const moved = [...before, ...after].filter(([key]) => before.get(key)?.offset !== after.get(key)?.offset);
    const { groups, ends } = round.awaited;
    const cleared = cut.parts.restored.every(({ log, at }) => at < (ends.get(log) ?? 0)) ? groups : [];
    return moved.flatMap(([, { group, isShare }]) =>
      isShare || cleared.includes(group) || this.#isTraced(round, group) ? [] : group,
    );
  }

  /** Compaction removes a value only for a stable record, so the holes are harmless if all those are in the cut. */
  async #compactionFlaws({ lookup }: Round, cut: Cut): Promise<Omission[]> {
    const stables = await lookup.stables((place) => this.#reads.get(partitionText(place))?.hasNewHoles === true);
    const compacted = [...this.#reads.values()].filter(
      ({ log, end, hasFailed, mayLackTombstones }) =>
        !hasFailed && (mayLackTombstones || (stables.get(log) ?? 0) > Math.min(end, cut.firstWithheld(log))),
    );
    return compacted.map(({ topic, log }) => ({
      topic,
      text: `compaction kept overtaking the read of ${log}, so keys may be missing, outdated or undeleted; raise the topic's min.compaction.lag.ms and delete.retention.ms`,
    }));
  }

  #transactionFlaws({ moment }: Round, cut: Cut, changed: readonly TopicView[]): Omission[] {
    const hasTransactions = cut.parts.restored?.some(({ atMs }) => atMs > moment.atMs - RECENT_MS);
    const grown = changed.filter(({ name }) => name !== OFFSETS_TOPIC && hasTransactions);
    const cause =
      this.#clocks === 'skewed'
        ? "the brokers' clocks differ; synchronize them and"
        : "no boundary between its producer's transactions was found;";
    return [
      ...cut.unprovenTopics.map((topic) => ({
        topic,
        text: `${topic} may have only a part of a transaction, because ${cause} back up again`,
      })),
      ...grown.map(({ name }) => ({ topic: name, text: `the new partitions of ${name} were not read; back up again` })),
    ].map((flaw) => ({ ...flaw, kind: 'records' }));
  }

  #describe(round: Round, cut: Cut, groups: readonly GroupEntry[], behind: readonly string[]) {
    const { state, moment, lookup } = round;
    const entryOf = (read: PartitionRead): PartitionEntry => {
      const withheld = cut.withheldIn(read.log).filter(([, first]) => first < read.next);
      const momentEnd = Math.min(read.next, moment.highs.get(read.log) ?? read.next);
      const mayLackTombstones = read.mayLackTombstones || undefined;
      return { ...read.entry(), momentEnd, mayLackTombstones, withheld: withheld.length > 0 ? withheld : undefined };
    };
    const topics = round.sources.map((source): TopicEntry => {
      const { partitionCount, tombstoneMs: _, ...topic } = source;
      const partitions = Array.from({ length: partitionCount }, (_, partition) => {
        const read = this.#reads.get(partitionKey(topic.name, partition));
        // In an increment, a partition that is unavailable keeps the records of the previous backup.
        const kept = this.#history.base && this.#previousOf(source, partition);
        return read ? entryOf(read) : kept ? { ...kept, isTruncated: undefined, holes: undefined } : null;
      });
      return { ...topic, partitions };
    });
    const offsetsLogs = (round.offsetsTopic?.partitions ?? []).map((_, partition) => {
      const read = this.#tracedLog(round, partition);
      return read ? entryOf(read) : null;
    });
    for (const gap of [...lookup.gaps, ...this.#readGaps])
      if (gap.topic !== OFFSETS_TOPIC && !(gap.reason === 'records-deleted' && isPurged(gap, groups)))
        state.gaps.push(gap);
    const reads = [...this.#reads.values()].filter(({ isOffsetsLog }) => !isOffsetsLog);
    const reported = new Set(lookup.gaps.map(({ topic = '', partition = 0 }) => partitionKey(topic, partition)));
    return {
      ...{ state, topics, groups, atMs: moment.atMs },
      moment: { offsetsLogs, behind, clocks: this.#clocks, timed: cut.timedTopics },
      count: reads.reduce((sum, { records }) => sum + records, 0),
      truncated: reads.flatMap(({ log, isTruncated }) => (isTruncated ? log : [])),
      open: reads.flatMap(({ log }) => (moment.stuck.has(log) && !reported.has(log) ? log : [])),
    };
  }
}
