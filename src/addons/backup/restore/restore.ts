/**
 * Restores topics from a directory of backups. Everything that can be checked is checked before the first write, and
 * every step can be repeated, so that an interrupted restore continues when it is run again with `resume`.
 */

import { sendChanges } from '../../../admin/apply/execute.ts';
import { expandConfigs } from '../../../base/config-units.ts';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { mapConcurrently } from '../../../base/map-concurrently.ts';
import { counted } from '../../../base/plural.ts';
import { describeAcls } from '../../../client/admin/acls.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { waitForTopics } from '../../../client/cluster/wait-for-topics.ts';
import { isUnreachable } from '../../../client/unreachable-error.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { RegistryClient } from '../../../schemas/registry-client.ts';
import { reasonOf } from '../../mirror/problems.ts';
import { wildcardsOf } from '../../mirror/settings.ts';
import { isPurged } from '../moment/purging.ts';
import { named, Run } from '../run.ts';
import type { BackupStore } from '../store/backup-store.ts';
import { isFileError } from '../store/errors.ts';
import { type GroupEntry, isClusterAcl, type Manifest } from '../store/manifest.ts';
import { withBackups } from '../store/open.ts';
import type { RestoreOptions, RestoreResult } from '../types.ts';
import { planAcls, planClusterAcls } from './acls.ts';
import type { ChunkSource } from './chunks.ts';
import { restoreSettings } from './cluster-settings.ts';
import { Damage } from './damage.ts';
import { GroupRestore } from './groups.ts';
import { checkEndOffsets, isUnfinished, writeRecords } from './record-writer.ts';
import { RestorePoint, timeText } from './restore-point.ts';
import { Rewind, unreadIn } from './rewind.ts';
import { type ScannedTopic, scanRecords, type TargetTopic } from './scan.ts';
import { type NamedTopic, nameTopics, selectGroups, selectTopics } from './selection.ts';
import { shortfallsOf } from './shortfalls.ts';
import { TopicConfigs } from './topic-configs.ts';
import { checkPresentRecords, checkRecords, inspectTopics } from './topics.ts';

function lacks({ id }: Manifest, what: string, option: string): KtsError {
  const hint = `choose a backup that has them with --backup, or leave out ${option}`;
  return new KtsError(`backup ${id} has no ${what}`, { hint, exitCode: EXIT.notFound });
}

async function missingAcls(
  cluster: ClusterClient,
  point: RestorePoint,
  topics: readonly NamedTopic[],
  run: Run,
  options: RestoreOptions,
) {
  if (!options.acls) return { steps: [], missing: [] };
  const acls = point.acls();
  if (acls === undefined) throw lacks(point.newest, 'ACLs', '--acls');
  const names = new Map(topics.map(({ name, source }) => [source.name, name]));
  const present = await describeAcls(cluster).catch((cause: unknown) => {
    if (!(cause instanceof KafkaError) || cause.retriable) throw cause;
    const hint = 'nothing was changed; leave out --acls to restore the rest';
    throw new KtsError(`cannot read the cluster's ACLs: ${reasonOf(cause)}`, { hint, exitCode: EXIT.refused, cause });
  });
  const { steps, missing } = await planClusterAcls(cluster, options.clusterSettings ? acls : [], present);
  return { steps: [...planAcls(acls, present, names, run), ...steps], missing };
}

/** Returns a step that imports the schemas, and returns the number of new versions. */
async function planSchemas(
  { store, damage, run }: ChunkSource,
  manifest: Manifest,
  registry: RegistryClient,
  missing: string[],
) {
  if (manifest.schemas === null) throw lacks(manifest, 'schemas', '--schema-registry');
  let text = await store.schemas(manifest).catch(damage.skip);
  if (text === undefined) {
    const others = store.ids().filter((id) => id !== manifest.id);
    while (text === undefined && others.length > 0)
      text = await store
        .manifest(others.pop() as number)
        .then((one) => store.schemas(one))
        .catch(damage.skip);
    const outcome = text === undefined ? 'none are restored' : 'those of the newest intact backup are restored';
    missing.push(`the schemas of backup ${manifest.id} are corrupt, so ${outcome}`);
  }
  if (text === undefined) return undefined;
  const { parseSchemaExport } = await import('../../../admin/schemas/export.ts');
  const { importSchemas } = await import('../../../admin/schemas/import.ts');
  const file = parseSchemaExport(text, `the schema file of backup ${manifest.id}`);
  return async (isDryRun: boolean): Promise<number> =>
    (await importSchemas(registry, file, { isDryRun, warn: (line) => run.warn(line) })).imported;
}

/** Adds a hint to a failure after the first write. It names the point in time, because an age would move with each attempt. */
function interruption(error: unknown, backup: number, untilMs: number | undefined, records: number): unknown {
  const isExpected = error instanceof KtsError || error instanceof KafkaError;
  if (!isExpected && !isUnreachable(error) && !isFileError(error)) return error;
  const message = `the restore is incomplete after ${counted(records, 'record')}: ${reasonOf(error)}`;
  const until = untilMs === undefined ? '' : ` --until ${timeText(untilMs)}`;
  const hint = `continue by running the same command with --resume --backup ${backup}${until}`;
  return new KtsError(message, { hint, exitCode: EXIT.partial, cause: error });
}

async function writeTopics(
  cluster: ClusterClient,
  source: ChunkSource,
  topics: readonly ScannedTopic[],
  configs: TopicConfigs,
): Promise<void> {
  await waitForTopics(
    cluster,
    topics.map(({ name }) => name),
  );
  const unfinished = topics.filter(({ partitions }) => partitions.some(isUnfinished));
  await mapConcurrently(
    unfinished.filter(({ present }) => present),
    (topic) => configs.open(topic),
  );
  await writeRecords(cluster, source, unfinished);
  await checkEndOffsets(cluster, topics);
}

function checkWildcards(run: Run, options: RestoreOptions): void {
  const wildcard = options.overwriteOffsets ? wildcardsOf(run.selection)[0] : undefined;
  if (wildcard !== undefined) {
    const hint = "use names, or write '.*' for any text and '{0,}' for a repetition";
    throw new KtsError(`--overwrite-offsets does not accept the wildcard '${wildcard}'`, {
      hint,
      exitCode: EXIT.usage,
    });
  }
}

/** Warns of the parts of a backup that the user has not asked for, and returns the requested settings that it lacks. */
function checkParts(
  { newest, configured }: RestorePoint,
  hasRegistry: boolean,
  run: Run,
  options: RestoreOptions,
): string[] {
  if (newest.id > 1 && newest.topics.some(({ partitions }) => partitions.includes(null)))
    run.warn(
      `backup ${newest.id} lacks whole partitions; kts backup list shows the complete backups, and --backup ID restores one`,
    );
  if (!options.acls && newest.acls?.length) run.warn('the backup has ACLs, which are not restored; add --acls');
  if (!hasRegistry && newest.schemas)
    run.warn('the backup has schemas, which are not restored; add --schema-registry URL');
  const { id, settings, omissions, unreadSettings = [] } = configured;
  if (!options.clusterSettings) {
    if (options.topics === undefined && (settings?.length || newest.acls?.some(isClusterAcl)))
      run.warn(
        'the backup has cluster settings, such as quotas or cluster ACLs, which are not restored; add --cluster-settings',
      );
    return [];
  }
  if (settings === undefined) throw lacks(configured, 'cluster settings', '--cluster-settings');
  const dropped = omissions.flatMap(({ kind, text }) => (kind === 'settings' ? text : []));
  return [...dropped, ...unreadSettings.map((what) => `the ${what} were not read`)].map(
    (line) => `when backup ${id} was made, ${line}`,
  );
}

function suggestBackup({ pastMs, completeNeighbor }: RestorePoint, { damage, run }: ChunkSource): void {
  if (pastMs === undefined || completeNeighbor === undefined || damage.faults.size > 0) return;
  const { id, atMs } = completeNeighbor;
  const time = `${timeText(atMs)}, ${atMs < pastMs ? 'before' : 'after'} the requested time`;
  run.warn(`backup ${id} has the exact state of ${time}; restore it with --backup ${id} instead of --until`);
}

/** Only a scan finds corrupt blocks, and translates offsets. Groups that move back therefore need a second scan. */
async function scanAndRewind(
  source: ChunkSource & { readonly nowMs: number },
  newest: Manifest,
  targets: readonly TargetTopic[],
  groups: readonly GroupEntry[],
  options: RestoreOptions,
) {
  const first = await scanRecords(source, targets, groups, options);
  const corrupt = source.damage.faults.size > 0 ? first.holes.filter((hole) => !isPurged(hole, groups)) : [];
  const unread = [...unreadIn(newest), ...corrupt];
  const rewind = new Rewind(source, newest, first.topics, unread);
  const moved = await rewind.apply(groups);
  const scanned = moved === undefined ? first : await scanRecords(source, targets, moved, options);
  return { ...scanned, unread, groups: moved ?? groups, moves: rewind.report(scanned.topics) };
}

async function restoreFrom(
  store: BackupStore,
  cluster: ClusterClient,
  registry: RegistryClient | undefined,
  options: RestoreOptions,
): Promise<RestoreResult> {
  const run = new Run(options);
  checkWildcards(run, options);
  store.checkExists();
  const source = { store, run, damage: new Damage(store, options.skipCorrupt === true) };
  const point = await RestorePoint.find(source, options);
  const { newest } = point;
  const selected = nameTopics(await selectTopics(store, point, run, options), options);
  const sourceNames = new Set(selected.map(({ source }) => source.name));
  const entries = selectGroups(point, sourceNames, run, options);

  const targets = await inspectTopics(cluster, selected, run, options);
  const groups = new GroupRestore(cluster, entries, options.overwriteOffsets === true);
  await groups.checkMembers();
  const acls = await missingAcls(cluster, point, selected, run, options);
  const missing = [...point.missing(sourceNames, run), ...checkParts(point, registry !== undefined, run, options)];
  const importSchemas = registry && (await planSchemas(source, newest, registry, missing));
  const schemas = (await importSchemas?.(true)) ?? 0;
  const scanned = await scanAndRewind(
    { ...source, nowMs: cluster.runtime.clock.nowMs() },
    newest,
    targets,
    entries,
    options,
  );
  groups.entries = scanned.groups;
  const { topics } = scanned;
  await checkPresentRecords(cluster, topics);
  await groups.checkOffsets(topics);
  const configs = new TopicConfigs(cluster, run, options.configs);
  const createTopics = await configs.plan(topics);
  checkRecords(topics, run);
  missing.push(
    ...shortfallsOf(point, scanned, source.damage, run),
    ...scanned.moves,
    ...point.inexact(sourceNames, entries, run),
  );
  if (missing.length > 0) suggestBackup(point, source);
  run.throwIfStopped();

  const { dryRun = false } = options;
  let failures = new Map<string, string>();
  let settings = { count: 0, missing: [] as string[] };
  try {
    if (!dryRun) {
      await importSchemas?.(false);
      await createTopics();
      await writeTopics(cluster, source, topics, configs);
      failures = await groups.commit(topics);
      await mapConcurrently(topics, (topic) => configs.finish(topic));
    }
    if (options.clusterSettings)
      settings = await restoreSettings(cluster, point.configured.settings ?? [], topics, run, dryRun);
    // ACLs come last, because they may revoke the permissions that the other steps need.
    for (const step of acls.steps) await sendChanges(cluster, step, { validateOnly: dryRun });
  } catch (error) {
    throw interruption(error, newest.id, options.untilMs, run.records);
  }
  missing.push(...configs.risks, ...settings.missing, ...acls.missing);
  for (const [reason, ids] of Map.groupBy(failures.keys(), (id) => failures.get(id)))
    missing.push(`the offsets of ${named(ids, 'group')} were not restored: ${reason}; try again with --resume`);
  const sum = (counts: readonly number[]) => counts.reduce((total, count) => total + count, 0);
  return {
    ...{ backup: newest.id, atMs: newest.atMs },
    topics: topics.map(({ name, source, partitions }) => {
      const records = sum(partitions.map(({ scan }) => scan.records));
      return { name, source: source.name, partitions: partitions.length, records };
    }),
    resumedRecords: sum(topics.flatMap(({ present = [] }) => present)),
    groups: entries.map(({ id }) => id).filter((id) => !failures.has(id)),
    ...{ acls: acls.steps.flat().length, settings: settings.count, schemas, missing, warnings: run.warnings },
  };
}

export async function restore(
  cluster: ClusterClient,
  registry: RegistryClient | undefined,
  options: RestoreOptions,
): Promise<RestoreResult> {
  const { untilMs = 0, replicationFactor = 1 } = options;
  if (Number.isNaN(new Date(untilMs).getTime()))
    throw new KtsError(`invalid point in time ${untilMs}`, { exitCode: EXIT.usage });
  if (!Number.isInteger(replicationFactor) || replicationFactor < 1)
    throw new KtsError(`the replication factor must be 1 or greater, not ${replicationFactor}`, {
      exitCode: EXIT.usage,
    });
  const configs = expandConfigs(options.configs);
  return withBackups(cluster.runtime, options.directory, 'read', (store) =>
    restoreFrom(store, cluster, registry, { ...options, configs }),
  );
}
