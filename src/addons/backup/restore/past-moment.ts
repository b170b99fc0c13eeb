/** Computes the transactions and group offsets of a time between two backups from their journals. */

import { OFFSETS_TOPIC } from '../../../admin/topics/internal-topic.ts';
import { partitionFor } from '../../../base/java/partition-for.ts';
import { partitionKey } from '../../../client/offsets.ts';
import { Cut, groupsOf, type Position, positionsOf } from '../moment/cut.ts';
import { type Commit, type Part, readJournal } from '../moment/events.ts';
import { type Standing, Timeline } from '../moment/timeline.ts';
import type { Run } from '../run.ts';
import type { BackupStore } from '../store/backup-store.ts';
import type { Clocks, Manifest, PartitionEntry } from '../store/manifest.ts';

/** How far a cut may move back from the requested time. */
const WINDOW_MS = 60_000;

export interface Interval {
  readonly earlier: Manifest | undefined;
  readonly newest: Manifest;
  readonly untilMs: number;
  /** Whether the newest backup has the same log as the one that is restored. */
  readonly continues: (log: string) => boolean;
}

export function logsOf(manifest: Manifest | undefined): Map<string, PartitionEntry> {
  const topics = [
    ...(manifest?.topics ?? []),
    { name: OFFSETS_TOPIC, partitions: manifest?.moment?.offsetsLogs ?? [] },
  ];
  return new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions.flatMap((entry, partition) => (entry ? [[partitionKey(name, partition), entry] as const] : [])),
    ),
  );
}

function isInMoment(entry: PartitionEntry | undefined, { at, producer }: Part | Commit): boolean {
  if (entry === undefined || at >= (entry.momentEnd ?? entry.end)) return false;
  return !entry.withheld?.some(([id, first]) => id === producer && first <= at);
}

function clocksOf(manifests: readonly Manifest[]): Clocks {
  const all = manifests.map(({ moment }) => moment?.clocks);
  if (all.includes('skewed')) return 'skewed';
  return all.every((clocks) => clocks === 'single') ? 'single' : 'several';
}

/** The result lies between the moments of the two backups, whatever the brokers' clocks say. */
export async function readCut(store: BackupStore, { earlier, newest, untilMs, continues }: Interval, run: Run) {
  const before = logsOf(earlier);
  const after = logsOf(newest);
  const timeline = new Timeline((event): Standing => {
    if (isInMoment(before.get(event.log), event)) return 'settled';
    if (event.atMs > untilMs) return event.atMs > untilMs + WINDOW_MS ? 'distant' : 'late';
    if (after.has(event.log) && continues(event.log) && !isInMoment(after.get(event.log), event)) return 'late';
    return event.atMs < untilMs - WINDOW_MS ? 'settled' : 'early';
  });
  const manifests = earlier?.moment ? [earlier, newest] : [newest];
  for (const manifest of manifests) {
    for await (const events of readJournal(store, manifest)) {
      run.throwIfStopped();
      for (const event of events) {
        if (manifest === newest && !continues(event.log)) continue;
        // The earlier manifest has the outcome of the commits that compaction removed before its moment.
        const isCovered = event.kind === 'commit' && event.lastHole < (before.get(event.log)?.end ?? 0);
        timeline.add(isCovered && !earlier?.moment?.behind.includes(event.group) ? { ...event, lastHole: -1 } : event);
      }
    }
  }
  const last = [...[...before].filter(([log]) => !continues(log)), ...[...after].filter(([log]) => continues(log))];
  const unfinished = last.flatMap(([log, { open = [] }]) => open.map((part) => ({ ...part, log })));
  const unread = [...after].filter(([log, { start }]) => start > (before.get(log)?.end ?? 0));
  const unreadBefore = new Map(unread.map(([log, { start }]) => [log, start]));
  return { timeline, cut: new Cut(timeline, unfinished, unreadBefore, { clocks: clocksOf(manifests) }) };
}

/**
 * Returns offsets that skip no input. `behind` has those that may be older than the time, and `unstarted` those of groups
 * that had not committed yet. Both fall back on offset 0, since `auto.offset.reset` might skip records.
 */
export function groupsAt({ earlier, newest, continues }: Interval, journal?: { timeline: Timeline; cut: Cut }) {
  const before = positionsOf(earlier?.groups ?? []);
  const after = positionsOf(newest.groups);
  const logs = newest.moment?.offsetsLogs ?? [];
  const positions: Position[] = [];
  const behind: Position[] = [];
  const unstarted: Position[] = [];
  const committed = [...(journal?.timeline.commits ?? [])].map(
    ([key, { events }]) => [key, events[0] as Commit] as const,
  );
  for (const [key, place] of new Map<string, Position>([...committed, ...before, ...after])) {
    const old = before.get(key);
    const latest = after.get(key);
    const fallback = old ?? { ...place, offset: latest ? 0 : -1, metadata: '' };
    const isOldBehind = earlier?.moment?.behind.includes(place.group);
    if (!continues(partitionKey(place.topic, place.partition))) {
      if (old === undefined) continue;
      positions.push(old);
      behind.push(old);
    } else if (journal === undefined || place.isShare || !logs[partitionFor(place.group, logs.length)]) {
      const position = latest !== undefined && latest.offset <= fallback.offset ? latest : fallback;
      positions.push(position);
      if (old?.offset !== latest?.offset || newest.moment?.behind.includes(place.group)) behind.push(position);
    } else {
      const { commit, isExact } = journal.cut.commitOf(key);
      const position = commit ?? (journal.timeline.commits.has(key) ? fallback : (latest ?? fallback));
      positions.push(position);
      if (!isExact || (position === old && isOldBehind)) behind.push(position);
      else if (position === fallback && old === undefined) unstarted.push(position);
    }
  }
  return { groups: groupsOf(positions), behind: groupsOf(behind), unstarted: groupsOf(unstarted) };
}
