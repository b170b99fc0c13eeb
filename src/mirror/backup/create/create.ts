/**
 * Makes one backup. Group offsets are read first, then the end offsets and the records, and the schemas last, so that
 * nothing in a backup refers to something that was written too late to be in it.
 */
import { DEFAULT_WAITS } from '../../../admin/completeness/offset-lookup.ts';
import { deletedRecords } from '../../../admin/records/deletion-watch.ts';
import { LogBoundsLookup } from '../../../admin/records/log-bounds.ts';
import { partitionText } from '../../../admin/topics/partition-list.ts';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { mapConcurrently } from '../../../base/map-concurrently.ts';
import { compareNames } from '../../../base/sorted.ts';
import { randomUuid } from '../../../base/uuid.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import type { TopicView } from '../../../client/cluster/metadata.ts';
import { OffsetSpec, partitionKey } from '../../../client/offsets.ts';
import type { RegistryClient } from '../../../schemas/registry-client.ts';
import { groupSelector, SCHEMAS_TOPIC, topicSelector } from '../../settings.ts';
import { viewTopics } from '../../view-topics.ts';
import { summaryOf } from '../inspect.ts';
import { Run } from '../run.ts';
import type { BackupStore } from '../store/backup-store.ts';
import { type Manifest, type PartitionEntry, sha256, type TopicEntry } from '../store/manifest.ts';
import { withBackups } from '../store/open.ts';
import { RecordsWriter } from '../store/records-file.ts';
import type { BackupOptions, BackupResult } from '../types.ts';
import { SourceState, type SourceTopic } from './cluster-state.ts';
import { type History, readHistory } from './history.ts';
import { PartitionRead } from './partition-read.ts';
import { RecordReader } from './record-reader.ts';

/** The share of `delete.retention.ms` after which an increment might miss a tombstone. The rest is time for the read. */
const TOMBSTONE_SHARE = 0.9;

class Backup {
  readonly #cluster: ClusterClient;
  readonly #run: Run;
  readonly #history: History;
  readonly #state: SourceState;
  readonly #previous: ReadonlyMap<string, TopicEntry>;

  constructor(cluster: ClusterClient, run: Run, history: History) {
    this.#cluster = cluster;
    this.#run = run;
    this.#history = history;
    this.#state = new SourceState(cluster, run);
    this.#previous = new Map(history.previous?.topics.map((topic) => [topic.name, topic]));
  }

  async write(views: readonly TopicView[], writer: RecordsWriter, hasAcls: boolean, registry?: RegistryClient) {
    const [cluster, run, state] = [this.#cluster, this.#run, this.#state];
    const { index, base, previous } = this.#history;
    const sources = await mapConcurrently(views, (view) => state.topic(view, this.#previous.get(view.name)));
    const acls = hasAcls ? await state.acls() : undefined;
    const groups = await state.groups(new Set(views.map(({ name }) => name)), previous);
    const atMs = cluster.runtime.clock.nowMs();
    const reads = await this.#planReads(sources, atMs);
    await new RecordReader(cluster, writer, run, state.gaps).read([...reads.values()]);
    const schemas = registry && (await state.schemas(registry));
    const truncated = [...reads].flatMap(([key, { isTruncated }]) => (isTruncated ? [key] : []));
    const kept = `backup ${previous?.id} has the previous records`;
    run.warnOf(truncated, 'partition', (names) => `the log of ${names} was truncated, and is read again; ${kept}`);
    const manifest: Manifest = {
      ...{ id: index.last, full: base?.full ?? index.last, previous: base?.checksum ?? null },
      ...{ clusterId: this.#history.clusterId, atMs, gaps: state.gaps, omissions: state.omissions },
      records: { salt: writer.salt, bytes: writer.bytes, count: run.records },
      schemas: schemas === undefined ? null : { sha256: sha256(schemas), bytes: Buffer.byteLength(schemas) },
      ...{ topics: sources.map((source) => this.#entryOf(source, reads)), groups, acls: acls ?? null },
    };
    return { manifest, schemas };
  }

  #previousOf({ name, id }: SourceTopic, partition: number): PartitionEntry | undefined {
    const topic = this.#previous.get(name);
    return topic?.id === id ? (topic.partitions[partition] ?? undefined) : undefined;
  }

  /** In an increment, a partition that is unavailable keeps the records of the previous backup. */
  #entryOf(source: SourceTopic, reads: ReadonlyMap<string, PartitionRead>): TopicEntry {
    const { partitionCount, tombstoneMs: _, ...topic } = source;
    const partitions = Array.from({ length: partitionCount }, (_, partition) => {
      const kept = this.#history.base && this.#previousOf(source, partition);
      const entry = reads.get(partitionKey(topic.name, partition))?.entry();
      return entry ?? (kept === undefined ? null : { ...kept, isTruncated: undefined });
    });
    return { ...topic, partitions };
  }

  async #findBounds(sources: readonly SourceTopic[]) {
    const places = sources.flatMap((source) =>
      Array.from({ length: source.partitionCount }, (_, partition) => ({ topic: source.name, partition, source })),
    );
    const lookup = new LogBoundsLookup(this.#cluster, places, DEFAULT_WAITS);
    const starts = await lookup.offsetsAt(OffsetSpec.earliest);
    const highs = await lookup.offsetsAt(OffsetSpec.latest);
    const stables = await lookup.offsetsAt(OffsetSpec.latest, { readCommitted: true });
    const bounds = places.flatMap((place) => {
      const [start, high, stable] = [starts, highs, stables].map((found) => found.get(partitionText(place)));
      if (start === undefined || high === undefined || stable === undefined) return [];
      return [{ ...place, start, end: Math.max(start, stable), highWatermark: Math.max(high, stable) }];
    });
    const unstable = bounds.filter(({ end, highWatermark }) => end < highWatermark);
    const later = await lookup.awaitTransactions(
      unstable.map(({ topic, partition, end, highWatermark }) => ({
        topic,
        partition,
        offset: end,
        end: highWatermark,
      })),
    );
    for (const one of unstable) one.end = Math.max(one.end, later.get(partitionText(one)) ?? 0);
    const { gaps } = lookup;
    for (const gap of gaps) this.#state.gaps.push(gap);
    const reported = new Set(gaps.map(({ topic = '', partition = 0 }) => partitionKey(topic, partition)));
    const open = unstable.filter((one) => one.end < one.highWatermark && !reported.has(partitionText(one)));
    this.#run.warnOf(
      open.map(partitionText),
      'partition',
      (names) => `the backup of ${names} ends at an open transaction; the next backup continues there`,
    );
    return bounds;
  }

  async #planReads(sources: readonly SourceTopic[], atMs: number): Promise<Map<string, PartitionRead>> {
    const backup = { id: this.#history.index.last, atMs };
    const reads = new Map<string, PartitionRead>();
    for (const { source, ...bounds } of await this.#findBounds(sources)) {
      const { id: topicId, tombstoneMs } = source;
      const previous = this.#previousOf(source, bounds.partition);
      // A key whose tombstone no backup has seen would return in a restore.
      const mayMissTombstones =
        previous !== undefined &&
        bounds.end > previous.end &&
        atMs - previous.readAtMs >= (tombstoneMs ?? Number.POSITIVE_INFINITY) * TOMBSTONE_SHARE;
      const rereads = this.#history.base === undefined || mayMissTombstones;
      const mayBeCompacted = tombstoneMs !== Number.POSITIVE_INFINITY;
      const known = this.#previous.get(source.name);
      const isNew = known !== undefined && (known.id !== topicId || bounds.partition >= known.partitions.length);
      this.#state.gaps.push(...deletedRecords(bounds, isNew ? 0 : (previous?.end ?? bounds.start), bounds.start));
      const leaderEpoch = this.#cluster.metadata.partition(bounds.topic, bounds.partition)?.leaderEpoch ?? -1;
      const read = new PartitionRead({ ...bounds, leaderEpoch, topicId, backup, previous, rereads, mayBeCompacted });
      reads.set(partitionText(read), read);
    }
    return reads;
  }
}

function warnOfChanges(run: Run, previous: Manifest, all: ReadonlyMap<string, TopicView>): void {
  const isSelected = topicSelector(run.selection);
  const changes = Object.groupBy(previous.topics, ({ name, id }) => {
    if (!all.has(name)) return 'deleted';
    return !isSelected(name) ? 'deselected' : all.get(name)?.id === id ? 'same' : 'recreated';
  });
  const texts = {
    deleted: (names: string) => `the cluster no longer lists ${names}`,
    deselected: (names: string) => `this backup does not select ${names}`,
    recreated: (names: string) => `the cluster has deleted and recreated ${names}`,
  };
  for (const change of ['deleted', 'deselected', 'recreated'] as const) {
    const topics = changes[change]?.map(({ name }) => name) ?? [];
    run.warnOf(topics, 'topic', (names) => `${texts[change](names)}; backup ${previous.id} has the previous records`);
  }
}

async function createIn(
  store: BackupStore,
  cluster: ClusterClient,
  registry: RegistryClient | undefined,
  options: BackupOptions,
): Promise<BackupResult> {
  const run = new Run(options);
  const isSelected = topicSelector(run.selection);
  groupSelector(run.selection);
  const all = await viewTopics(cluster, isSelected, () => run.throwIfStopped());
  const views = [...all.values()].filter(({ name, isInternal }) => !isInternal && isSelected(name));
  const names = views.sort((a, b) => compareNames(a.name, b.name)).map(({ name }) => name);
  const unmatched = run.unmatched(names).map((pattern) => `no topic that the client may describe matches '${pattern}'`);
  // An empty backup would look like a success, and in time replace the useful ones.
  if (views.length === 0) {
    const hint = 'see kts topics --list';
    throw new KtsError(unmatched[0] ?? 'the cluster lists no topic to back up', { hint, exitCode: EXIT.notFound });
  }
  const work = async (): Promise<BackupResult> => {
    const history = await readHistory(store, cluster, run, options);
    for (const line of unmatched) run.warn(line);
    if (history.previous !== undefined) warnOfChanges(run, history.previous, all);
    if (all.has(SCHEMAS_TOPIC) && registry === undefined && !isSelected(SCHEMAS_TOPIC))
      run.warn('the cluster has schemas, which are not backed up; add --schema-registry URL');
    const salt = randomUuid((size) => cluster.runtime.random.bytes(size));
    const draft = store.draft(history.index, salt);
    try {
      const writer = new RecordsWriter(draft.records, salt);
      const backup = new Backup(cluster, run, history);
      const { manifest, schemas } = await backup.write(views, writer, options.acls === true, registry);
      run.throwIfStopped();
      await draft.commit(manifest, schemas, (line) => run.warn(line));
      return { ...summaryOf(store, manifest), warnings: run.warnings };
    } catch (error) {
      // The next backup removes what remains.
      await draft.discard().catch(() => {});
      throw error;
    }
  };
  return store.asWriter(work);
}

export function createBackup(
  cluster: ClusterClient,
  registry: RegistryClient | undefined,
  options: BackupOptions,
): Promise<BackupResult> {
  return withBackups(cluster.runtime, options.directory, 'write', (store) =>
    createIn(store, cluster, registry, options),
  );
}
