/** The library's backups. Few programs need them, so their code is loaded on first use. */
import type { AdminClient } from '../../admin/admin-client.ts';
import { ConfigError } from '../../config/config-error.ts';
import { nodeRuntime } from '../../runtime/node/node-runtime.ts';
import type {
  BackupListing,
  BackupOptions,
  BackupResult,
  BackupRunOptions,
  PruneOptions,
  PruneResult,
  RestoreOptions,
  RestoreResult,
} from './types.ts';

const loadChecks = () => import('./option-tables.ts');

function clusterOf(call: string, admin: AdminClient): AdminClient['cluster'] {
  if (admin?.cluster?.runtime !== undefined) return admin.cluster;
  throw new ConfigError(`${call} takes client.admin as its first argument`);
}

async function registryOf({ schemaRegistry: url }: BackupRunOptions) {
  return url === undefined ? undefined : new (await import('../../schemas/registry-client.ts')).RegistryClient({ url });
}

/**
 * Backs up topics, records and group offsets into a directory or an `s3://` URL, as `kts backup create` does. The backup is incremental
 * if the directory has an earlier one. `missing` lists what could not be read.
 */
export async function backUp(admin: AdminClient, options: BackupOptions): Promise<BackupResult> {
  const cluster = clusterOf('backUp()', admin);
  const { checkOptions, BACKUP_OPTIONS } = await loadChecks();
  checkOptions('backUp()', BACKUP_OPTIONS, options);
  return (await import('./create/create.ts')).createBackup(cluster, await registryOf(options), options);
}

/**
 * Restores a backup, as `kts restore` does. Rejects with a `KtsError` before the first write if the backup is corrupt,
 * or if something would be overwritten. `missing` lists what could not be restored.
 */
export async function restoreBackup(admin: AdminClient, options: RestoreOptions): Promise<RestoreResult> {
  const cluster = clusterOf('restoreBackup()', admin);
  const { checkOptions, RESTORE_OPTIONS } = await loadChecks();
  checkOptions('restoreBackup()', RESTORE_OPTIONS, options);
  return (await import('./restore/restore.ts')).restore(cluster, await registryOf(options), options);
}

/** Lists the backups in a directory. It checks their manifests and the sizes of their files, but reads no records. */
export async function listBackups(directory: string): Promise<BackupListing> {
  return (await import('./inspect.ts')).listBackupsIn(nodeRuntime, directory, false);
}

/** Like `listBackups`, but reads every file and compares it with its checksums. */
export async function verifyBackups(directory: string): Promise<BackupListing> {
  return (await import('./inspect.ts')).listBackupsIn(nodeRuntime, directory, true);
}

/** Removes all but the newest full backups and their increments, after verifying those. */
export async function pruneBackups(options: PruneOptions): Promise<PruneResult> {
  const { checkOptions, PRUNE_OPTIONS } = await loadChecks();
  checkOptions('pruneBackups()', PRUNE_OPTIONS, options);
  return (await import('./prune.ts')).pruneBackupsIn(nodeRuntime, options);
}
