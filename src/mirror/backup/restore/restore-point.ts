/**
 * Decides which backups a restore reads. A point in time lies between two backups. The earlier one decides which topics
 * and records existed, so that a deletion after that time is undone, and the later one adds the records up to the time.
 */
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { getOrCreate } from '../../../base/maps.ts';
import { compareNames } from '../../../base/sorted.ts';
import type { Acl } from '../../../client/admin/acls.ts';
import { named } from '../run.ts';
import type { BackupStore } from '../store/backup-store.ts';
import { type GroupEntry, type Manifest, missingIn, type TopicEntry } from '../store/manifest.ts';
import type { RestoreOptions } from '../types.ts';

/** The offsets of a partition to restore, and the backups whose records files have them. */
export interface PartitionSource {
  readonly start: number;
  readonly end: number;
  readonly firstBackup: number;
  readonly lastBackup: number;
}

export interface TopicSource extends Omit<TopicEntry, 'partitions'> {
  readonly partitions: readonly (PartitionSource | undefined)[];
}

export const timeText = (ms: number): string => new Date(ms).toISOString();

function topicIn({ id }: Manifest, topic: TopicEntry): TopicSource {
  const partitions = topic.partitions.map((entry) =>
    entry === null ? undefined : { start: entry.start, end: entry.end, firstBackup: entry.since, lastBackup: id },
  );
  return { ...topic, partitions };
}

export class RestorePoint {
  /** The backup with the schemas, the ACLs and the latest records. */
  readonly newest: Manifest;
  readonly topics: readonly TopicSource[];
  readonly #earlier: Manifest | undefined;
  readonly #untilMs: number | undefined;
  /** The topics of which the newest backup does not continue every partition. */
  readonly #ended = new Set<string>();

  constructor(newest: Manifest, earlier?: Manifest, untilMs?: number) {
    this.newest = newest;
    this.#earlier = earlier;
    this.#untilMs = untilMs;
    const later = new Map(newest.topics.map((topic) => [topic.name, topic]));
    const topics = new Map(newest.topics.map((topic) => [topic.name, topicIn(newest, topic)]));
    for (const topic of earlier?.topics ?? [])
      topics.set(topic.name, this.#join(topicIn(earlier as Manifest, topic), later.get(topic.name)));
    this.topics = [...topics.values()].sort((a, b) => compareNames(a.name, b.name));
  }

  static async find(store: BackupStore, { backup, untilMs }: RestoreOptions): Promise<RestorePoint> {
    const ids = store.ids();
    const { first, last } = backup === undefined ? store.index() : store.tolerantIndex(() => {});
    if (backup !== undefined && !ids.includes(backup) && !(backup >= first && backup <= last)) {
      const hint = `see kts backup list ${store.path}`;
      throw new KtsError(`${store.path} has no backup ${backup}`, { hint, exitCode: EXIT.notFound });
    }
    let newest = await store.manifest(backup ?? last);
    if (untilMs === undefined) return new RestorePoint(newest);
    while (newest.atMs > untilMs && (newest.id > first || ids.includes(newest.id - 1))) {
      const earlier = await store.manifest(newest.id - 1);
      if (earlier.atMs < untilMs) return new RestorePoint(newest, earlier, untilMs);
      newest = earlier;
    }
    return new RestorePoint(newest, undefined, untilMs);
  }

  #join(topic: TopicSource, later: TopicEntry | undefined): TopicSource {
    if (later?.id !== topic.id) {
      this.#ended.add(topic.name);
      return topic;
    }
    const partitions = topicIn(this.newest, later).partitions.map((next, partition) => {
      const source = topic.partitions[partition];
      if (source === undefined || next === undefined) return source ?? next;
      if (!later.partitions[partition]?.isTruncated)
        return { ...source, end: Math.max(source.end, next.end), lastBackup: next.lastBackup };
      this.#ended.add(topic.name);
      return source;
    });
    return { ...topic, partitions };
  }

  /** The earlier backup's denials are included, because they may have been deleted together with a restored topic. */
  acls(): Acl[] | undefined {
    const denials = this.#earlier?.acls?.filter(({ entry }) => entry.permission === 'DENY') ?? [];
    return this.newest.acls?.concat(denials);
  }

  /** Each offset comes from the newest backup that has one for the log that is restored. */
  groups(): GroupEntry[] {
    const topics = new Map(this.topics.map((topic) => [topic.name, topic]));
    const groups = new Map<string, Map<string, GroupEntry['offsets'][number]>>();
    for (const manifest of [this.#earlier ?? [], this.newest].flat()) {
      for (const { id, offsets } of manifest.groups) {
        const merged = getOrCreate(groups, id, () => new Map());
        for (const offset of offsets) {
          const [topic, partition] = offset;
          if (manifest.id <= (topics.get(topic)?.partitions[partition]?.lastBackup ?? 0))
            merged.set(`${topic} ${partition}`, offset);
        }
      }
    }
    return [...groups].map(([id, offsets]) => ({ id, offsets: [...offsets.values()] }));
  }

  /** Whether a partition was first read after the point in time, when its first records had been deleted. */
  #mayStartLate({ name, partitions }: TopicSource): boolean {
    if (this.#untilMs === undefined || this.#untilMs >= this.newest.atMs) return false;
    const earlier = this.#earlier?.topics.find((topic) => topic.name === name);
    return partitions.some((source, partition) => (source?.start ?? 0) > 0 && !earlier?.partitions[partition]);
  }

  /** What the backups lack of these topics. Deleted records are found by the scan, which sees whether they matter. */
  missing(topics: ReadonlySet<string>, hasGroups: boolean): string[] {
    const { id, atMs } = this.newest;
    const gaps = this.newest.gaps.filter(({ what, reason, topic = '' }) =>
      what === 'records' ? reason !== 'records-deleted' && topics.has(topic) : hasGroups,
    );
    const inEarlier = new Set(this.#earlier?.topics.map(({ name }) => name));
    const lacking = (manifest: Manifest, ownGaps: Manifest['gaps'], configured: ReadonlySet<string>) => {
      const omissions = manifest.omissions.filter(({ topic = '' }) => configured.has(topic));
      return missingIn({ gaps: ownGaps, omissions }).map((line) => `when backup ${manifest.id} was made, ${line}`);
    };
    const lines = [
      ...(this.#earlier === undefined ? [] : lacking(this.#earlier, [], topics)),
      ...lacking(this.newest, gaps, topics.difference(inEarlier)),
    ];
    const ended = [...this.#ended.intersection(topics)];
    if (this.#earlier !== undefined && ended.length > 0) {
      const after = `${timeText(this.#earlier.atMs)} are unknown`;
      lines.push(
        `the records of ${named(ended, 'topic')} after ${after}, because backup ${id} no longer has these logs`,
      );
    }
    const shortened = this.topics.filter((topic) => topics.has(topic.name) && this.#mayStartLate(topic));
    if (shortened.length > 0) {
      const names = named(
        shortened.map(({ name }) => name),
        'topic',
      );
      lines.push(
        `records of ${names} had already been deleted when backup ${id} was made, and no earlier backup has them`,
      );
    }
    if (this.#untilMs !== undefined && this.#untilMs > atMs)
      lines.push(`the records after ${timeText(atMs)} are unknown, because backup ${id} was made then`);
    return lines;
  }
}
