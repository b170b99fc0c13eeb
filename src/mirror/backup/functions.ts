/** The library's backups. Few programs need them, so their code is loaded on first use. */
import type { AdminClient } from '../../admin/admin-client.ts';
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

async function registryOf({ schemaRegistry: url }: BackupRunOptions) {
  return url === undefined ? undefined : new (await import('../../schemas/registry-client.ts')).RegistryClient({ url });
}

/**
 * Backs up topics, records and group offsets into a directory, as `kts backup create` does. The backup is incremental
 * if the directory has an earlier one. `missing` lists what could not be read.
 */
export async function backUp({ cluster }: AdminClient, options: BackupOptions): Promise<BackupResult> {
  return (await import('./create/create.ts')).createBackup(cluster, await registryOf(options), options);
}

/**
 * Restores a backup, as `kts restore` does. Rejects with a `KtsError` before the first write if the backup is corrupt,
 * or if something would be overwritten. `missing` lists what could not be restored.
 */
export async function restoreBackup({ cluster }: AdminClient, options: RestoreOptions): Promise<RestoreResult> {
  return (await import('./restore/restore.ts')).restore(cluster, await registryOf(options), options);
}

/** Lists the backups in a directory. It checks their manifests and the sizes of their files, but reads no records. */
export async function listBackups(directory: string): Promise<BackupListing> {
  return (await import('./inspect.ts')).listBackupsIn(nodeRuntime.files, directory, false);
}

/** Like `listBackups`, but reads every file and compares it with its checksums. */
export async function verifyBackups(directory: string): Promise<BackupListing> {
  return (await import('./inspect.ts')).listBackupsIn(nodeRuntime.files, directory, true);
}

/** Removes all but the newest full backups and their increments, after verifying those. */
export async function pruneBackups(options: PruneOptions): Promise<PruneResult> {
  return (await import('./inspect.ts')).pruneBackupsIn(nodeRuntime.files, options);
}
