/** Decides from the earlier backups in a directory whether the next one can be an increment. */
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import type { Run } from '../run.ts';
import type { BackupStore } from '../store/backup-store.ts';
import { CorruptBackupError } from '../store/errors.ts';
import type { Index, SealedManifest } from '../store/manifest.ts';
import type { BackupOptions } from '../types.ts';

export interface History {
  /** The index with the new backup as its last. */
  readonly index: Index;
  readonly clusterId: string | null;
  /** The newest backup whose manifest can be read. */
  readonly previous: SealedManifest | undefined;
  /** The backup that the new one builds on. Undefined for a full backup. */
  readonly base: SealedManifest | undefined;
}

function asCorruption(error: unknown): CorruptBackupError {
  if (error instanceof CorruptBackupError) return error;
  throw error;
}

async function newestManifest(store: BackupStore): Promise<SealedManifest | undefined> {
  for (const id of store.ids().reverse()) {
    const manifest = await store.manifest(id).catch(asCorruption);
    if (!(manifest instanceof Error)) return manifest;
  }
  return undefined;
}

/** A broken chain leads to a full backup instead of an error, so that a scheduled job still protects the cluster. */
export async function readHistory(
  store: BackupStore,
  cluster: ClusterClient,
  run: Run,
  { full = false, fullEveryMs = Number.POSITIVE_INFINITY }: BackupOptions,
): Promise<History> {
  const { clusterId } = cluster.metadata;
  const previous = await newestManifest(store);
  if (previous !== undefined && previous.clusterId !== clusterId) {
    const message = `${store.path} has backups of the cluster ${previous.clusterId}, but this cluster is ${clusterId}`;
    throw new KtsError(message, { hint: 'use a new directory for each cluster', exitCode: EXIT.refused });
  }
  const { last, ...index } = store.tolerantIndex(({ message }) => run.warn(`${message}, so it is written again`));
  const history = { index: { ...index, last: last + 1 }, clusterId, previous, base: undefined };
  if (full || last === 0) return history;
  const chain = await store.chain(previous?.full ?? last, last).catch(asCorruption);
  if (chain instanceof Error) run.warn(`${chain.message}, so this is a full backup`);
  const fullAtMs = chain instanceof Error ? undefined : chain[0]?.atMs;
  const isDue = fullAtMs === undefined || cluster.runtime.clock.nowMs() - fullAtMs >= fullEveryMs;
  return isDue ? history : { ...history, base: previous };
}
