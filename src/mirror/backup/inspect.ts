/** Lists and verifies the backups in a directory, and removes old ones. None of it needs a cluster. */

import { EXIT, KtsError } from '../../base/kts-error.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { named } from './run.ts';
import type { BackupStore } from './store/backup-store.ts';
import { CorruptBackupError, isFileError } from './store/errors.ts';
import { type Manifest, missingIn, type SealedManifest } from './store/manifest.ts';
import { withBackups } from './store/open.ts';
import type { BackupListing, BackupSummary, ListedBackup, PruneOptions, PruneResult } from './types.ts';

export function summaryOf(store: BackupStore, manifest: Manifest): BackupSummary {
  const { id, full, atMs, clusterId, topics, groups, records, acls, schemas } = manifest;
  return {
    ...{ id, full, atMs, clusterId, topics: topics.map(({ name }) => name), groups: groups.length },
    ...{ records: records.count, bytes: store.bytesOf(id), hasAcls: acls !== null, hasSchemas: schemas !== null },
    missing: missingIn(manifest),
  };
}

/** Returns why a step has found a backup unusable. A lack of permission says nothing about the backup. */
async function faultOf(step: () => Promise<unknown>): Promise<string | undefined> {
  try {
    await step();
    return undefined;
  } catch (error) {
    if (error instanceof CorruptBackupError || (isFileError(error) && error.code === 'EIO')) return error.message;
    throw error;
  }
}

async function checkRecords(store: BackupStore, manifest: Manifest, isThorough: boolean): Promise<void> {
  store.checkSize(manifest);
  if (isThorough) for await (const block of store.blocks(manifest)) await block.batches();
}

/** Examines consecutive backups. A fault in the records of one also makes the increments after it unusable. */
async function examine(store: BackupStore, ids: readonly number[], isThorough: boolean) {
  const listed: ListedBackup[] = [];
  let previous: { readonly manifest: SealedManifest | undefined; readonly brokenAt: number | undefined } | undefined;
  for (const id of ids) {
    const before = listed.at(-1)?.id === id - 1 ? previous : undefined;
    let manifest: SealedManifest | undefined;
    const own = await faultOf(async () => {
      manifest = await store.manifest(id);
      if (before?.manifest !== undefined) store.checkLink(before.manifest, manifest);
      return checkRecords(store, manifest, isThorough);
    });
    const inherited = manifest?.full === id ? undefined : before === undefined ? id - 1 : before.brokenAt;
    const fault =
      own ??
      (inherited === undefined ? undefined : `backup ${id} needs backup ${inherited}, which is corrupt or missing`) ??
      (await faultOf(() => store.schemas(manifest as Manifest)));
    listed.push({ id, summary: manifest === undefined ? null : summaryOf(store, manifest), fault: fault ?? null });
    previous = { manifest, brokenAt: own === undefined ? inherited : id };
  }
  return listed;
}

/** Checks the manifests, the chains and the sizes of the files, and with `isThorough` also every record. */
export function listBackupsIn(runtime: Runtime, path: string, isThorough: boolean): Promise<BackupListing> {
  return withBackups(runtime, path, 'read', (store) => {
    store.checkExists();
    return list(store, isThorough);
  });
}

async function list(store: BackupStore, isThorough: boolean): Promise<BackupListing> {
  const faults: string[] = [];
  const { first, last } = store.tolerantIndex(({ message }) => faults.push(message));
  const ids = store.ids();
  let expected = first;
  for (const id of [...ids.filter((one) => one >= first), last + 1]) {
    if (id === expected + 1) faults.push(`backup ${expected} is missing from ${store.path}`);
    else if (id > expected) faults.push(`backups ${expected} to ${id - 1} are missing from ${store.path}`);
    expected = id + 1;
  }
  const backups = await examine(store, ids, isThorough);
  return { backups, faults: [...faults, ...backups.flatMap(({ fault }) => fault ?? [])] };
}

/** No other backup could have read the records that had been deleted, or those behind an open transaction. */
function hasAllReadable({ gaps, omissions }: Manifest): boolean {
  const isUnreadable = gaps.map(({ reason }) => reason === 'records-deleted' || reason === 'open-transaction');
  return omissions.length === 0 && isUnreadable.every(Boolean);
}

async function hasCompleteMember(store: BackupStore, ids: readonly number[]): Promise<boolean> {
  for (const id of ids) if (hasAllReadable(await store.manifest(id))) return true;
  return false;
}

/** Returns the first backup of the oldest chain to keep. Only chains that pass verification and are complete count. */
async function findOldestKept(
  store: BackupStore,
  backups: readonly ListedBackup[],
  keep: number,
  warnings: string[],
): Promise<number> {
  const chains = [...Map.groupBy(backups, ({ summary }) => summary?.full)].reverse();
  let counted = 0;
  for (const [full, members] of chains) {
    if (full === undefined) continue;
    const ids = members.map(({ id }) => id);
    const fault = (await examine(store, ids, true)).find((one) => one.fault !== null)?.fault;
    const reason = fault ?? ((await hasCompleteMember(store, ids)) ? null : 'it is incomplete');
    if (reason !== null) warnings.push(`the full backup ${full} does not count towards those to keep: ${reason}`);
    else if (++counted === keep) return full;
  }
  return 0;
}

async function prune(store: BackupStore, { keep, dryRun }: PruneOptions): Promise<PruneResult> {
  const { backups } = await list(store, false);
  const warnings: string[] = [];
  const first = await findOldestKept(store, backups, keep, warnings);
  const { old = [], kept = [] } = Object.groupBy(backups, ({ id }) => (id < first ? 'old' : 'kept'));
  const topicsOf = (some: readonly ListedBackup[]) => new Set(some.flatMap(({ summary }) => summary?.topics ?? []));
  const gone = [...topicsOf(old).difference(topicsOf(kept))];
  if (gone.length > 0) warnings.push(`none of the backups that are kept has ${named(gone, 'topic')}`);
  for (const [what, key] of [
    ['ACLs', 'hasAcls'],
    ['schemas', 'hasSchemas'],
  ] as const) {
    const has = ({ summary }: ListedBackup) => summary?.[key];
    if (old.some(has) && !kept.some(has)) warnings.push(`none of the backups that are kept has ${what}`);
  }
  const bytes = old.reduce((sum, { id }) => sum + store.bytesOf(id), 0);
  const index = store.tolerantIndex(() => {});
  if (!dryRun && (old.length > 0 || first > index.first)) {
    const writeIndex = () => store.writeIndex({ ...index, first: Math.max(first, index.first) });
    // The index comes first, so that an interruption does not look like a loss. On a full disk it must wait for space.
    const isIndexed = await writeIndex().then(
      () => true,
      (error: unknown) => {
        if (!store.canFillUp) throw error;
        return false;
      },
    );
    // The newest go first, so that an interruption leaves no increment without the backups that it needs.
    for (const { id } of old.toReversed()) await store.remove(id);
    if (!isIndexed) await writeIndex();
  }
  return { removed: old.map(({ id }) => id), kept: kept.map(({ id }) => id), bytes, warnings };
}

export async function pruneBackupsIn(runtime: Runtime, options: PruneOptions): Promise<PruneResult> {
  const { directory: path, keep, dryRun } = options;
  if (!Number.isInteger(keep) || keep < 1)
    throw new KtsError(`the number of full backups to keep must be 1 or greater, not ${keep}`, {
      exitCode: EXIT.usage,
    });
  return withBackups(runtime, path, dryRun ? 'read' : 'write', (store) => {
    const work = () => prune(store, options);
    store.checkExists();
    return dryRun ? work() : store.asWriter(work);
  });
}
