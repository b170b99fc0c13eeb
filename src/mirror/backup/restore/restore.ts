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
import { needing, reasonOf } from '../../problems.ts';
import { wildcardsOf } from '../../settings.ts';
import { named, Run } from '../run.ts';
import type { BackupStore } from '../store/backup-store.ts';
import { isFileError } from '../store/errors.ts';
import { type Manifest, missingIn } from '../store/manifest.ts';
import { withBackups } from '../store/open.ts';
import type { RestoreOptions, RestoreResult } from '../types.ts';
import { planAcls } from './acls.ts';
import { GroupRestore } from './groups.ts';
import { checkEndOffsets, isUnfinished, writeRecords } from './record-writer.ts';
import { RestorePoint, timeText } from './restore-point.ts';
import { type ScannedTopic, scanRecords } from './scan.ts';
import { type NamedTopic, nameTopics, selectGroups, selectTopics } from './selection.ts';
import {
  applyFinalConfigs,
  checkPresentRecords,
  checkRecords,
  inspectTopics,
  openForRecords,
  topicCreations,
} from './topics.ts';

function lacks({ id }: Manifest, what: string, option: string): KtsError {
  const hint = `choose a backup that has them with --backup, or leave out ${option}`;
  return new KtsError(`backup ${id} has no ${what}`, { hint, exitCode: EXIT.notFound });
}

async function missingAcls(cluster: ClusterClient, point: RestorePoint, topics: readonly NamedTopic[], run: Run) {
  const acls = point.acls();
  if (acls === undefined) throw lacks(point.newest, 'ACLs', '--acls');
  const names = new Map(topics.map(({ name, source }) => [source.name, name]));
  const present = await describeAcls(cluster).catch((cause: unknown) => {
    if (!(cause instanceof KafkaError) || cause.retriable) throw cause;
    const hint = 'nothing was changed; leave out --acls to restore the rest';
    throw new KtsError(`cannot read the cluster's ACLs: ${reasonOf(cause)}`, { hint, exitCode: EXIT.refused, cause });
  });
  return planAcls(acls, present, names, run);
}

/** Returns a step that imports the schemas, and returns the number of new versions. */
async function planSchemas(store: BackupStore, manifest: Manifest, registry: RegistryClient, run: Run) {
  const text = await store.schemas(manifest);
  if (text === undefined) throw lacks(manifest, 'schemas', '--schema-registry');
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

const configuring = ({ name }: ScannedTopic, step: Promise<void>): Promise<void> =>
  needing('target', `DescribeConfigs or AlterConfigs on ${name}`, step);

async function writeTopics(
  cluster: ClusterClient,
  store: BackupStore,
  topics: readonly ScannedTopic[],
  run: Run,
): Promise<void> {
  await sendChanges(cluster, topicCreations(topics, false), { validateOnly: false });
  await waitForTopics(
    cluster,
    topics.map(({ name }) => name),
  );
  const unfinished = topics.filter(({ partitions }) => partitions.some(isUnfinished));
  await mapConcurrently(unfinished, (topic) => configuring(topic, openForRecords(cluster, topic)));
  await writeRecords(cluster, store, unfinished, run);
  await checkEndOffsets(cluster, topics);
}

async function restoreFrom(
  store: BackupStore,
  cluster: ClusterClient,
  registry: RegistryClient | undefined,
  options: RestoreOptions,
): Promise<RestoreResult> {
  const run = new Run(options);
  const wildcard = options.overwriteOffsets ? wildcardsOf(run.selection)[0] : undefined;
  if (wildcard !== undefined) {
    const hint = "use names, or write '.*' for any text and '{0,}' for a repetition";
    throw new KtsError(`--overwrite-offsets does not accept the wildcard '${wildcard}'`, {
      hint,
      exitCode: EXIT.usage,
    });
  }
  store.checkExists();
  const point = await RestorePoint.find(store, options);
  const { newest } = point;
  const selected = nameTopics(await selectTopics(store, point, run, options), options);
  const sourceNames = new Set(selected.map(({ source }) => source.name));
  const entries = selectGroups(point, sourceNames, run, options);

  const targets = await inspectTopics(cluster, selected, run, options);
  const groups = new GroupRestore(cluster, entries, options.overwriteOffsets === true);
  await groups.checkMembers();
  const aclSteps = options.acls ? await missingAcls(cluster, point, selected, run) : [];
  const importSchemas = registry && (await planSchemas(store, newest, registry, run));
  const schemas = (await importSchemas?.(true)) ?? 0;
  if (!options.acls && newest.acls?.length) run.warn('the backup has ACLs, which are not restored; add --acls');
  if (!registry && newest.schemas)
    run.warn('the backup has schemas, which are not restored; add --schema-registry URL');
  const nowMs = cluster.runtime.clock.nowMs();
  const { topics, holes } = await scanRecords({ store, run, nowMs }, targets, entries, options);
  await checkPresentRecords(cluster, topics);
  await groups.checkOffsets(topics);
  for (const isFinal of [true, false])
    await sendChanges(cluster, topicCreations(topics, isFinal), { validateOnly: true });
  checkRecords(topics, run);
  if ((options.untilMs ?? newest.atMs) < newest.atMs) {
    if (topics.every(({ partitions }) => partitions.every(({ scan }) => scan.records === 0)))
      run.warn(`the backup has no record up to ${timeText(options.untilMs as number)}; check --until`);
    const compacted = selected.filter(({ source }) => source.configs['cleanup.policy']?.includes('compact'));
    run.warnOf(
      compacted.map(({ name }) => name),
      'topic',
      (names) => `compaction may have removed values and tombstones that ${names} had at that time`,
    );
  }
  run.throwIfStopped();

  const missing = point.missing(sourceNames, run.selection.groups.length > 0);
  missing.push(...missingIn({ gaps: holes, omissions: [] }));
  let failures = new Map<string, string>();
  try {
    if (!options.dryRun) {
      await importSchemas?.(false);
      await writeTopics(cluster, store, topics, run);
      failures = await groups.commit(topics);
      await mapConcurrently(topics, (topic) => configuring(topic, applyFinalConfigs(cluster, topic)));
      // ACLs come last, because they may revoke the permissions that the other steps need.
      for (const step of aclSteps) await sendChanges(cluster, step, { validateOnly: false });
    }
  } catch (error) {
    throw interruption(error, newest.id, options.untilMs, run.records);
  }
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
    ...{ acls: aclSteps.flat().length, schemas, missing, warnings: run.warnings },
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
