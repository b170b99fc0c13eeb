/** Decides from the earlier backups in a directory whether the next one can be an increment. */
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import type { Run } from '../run.ts';
import type { BackupDirectory } from '../store/directory.ts';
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

function orCorruption<Result>(step: () => Result): Result | CorruptBackupError {
  try {
    return step();
  } catch (error) {
    if (error instanceof CorruptBackupError) return error;
    throw error;
  }
}

function newestManifest(directory: BackupDirectory): SealedManifest | undefined {
  for (const id of directory.ids().reverse()) {
    const manifest = orCorruption(() => directory.manifest(id));
    if (!(manifest instanceof Error)) return manifest;
  }
  return undefined;
}

/** A broken chain leads to a full backup instead of an error, so that a scheduled job still protects the cluster. */
export function readHistory(
  directory: BackupDirectory,
  cluster: ClusterClient,
  run: Run,
  { full = false, fullEveryMs = Number.POSITIVE_INFINITY }: BackupOptions,
): History {
  const { clusterId } = cluster.metadata;
  const previous = newestManifest(directory);
  if (previous !== undefined && previous.clusterId !== clusterId) {
    const message = `${directory.path} has backups of the cluster ${previous.clusterId}, but this cluster is ${clusterId}`;
    throw new KtsError(message, { hint: 'use a new directory for each cluster', exitCode: EXIT.refused });
  }
  const { first, last } = directory.tolerantIndex(({ message }) => run.warn(`${message}, so it is written again`));
  const history = { index: { first, last: last + 1 }, clusterId, previous, base: undefined };
  if (full || last === 0) return history;
  const chain = orCorruption(() => directory.chain(previous?.full ?? last, last));
  if (chain instanceof Error) run.warn(`${chain.message}, so this is a full backup`);
  const fullAtMs = chain instanceof Error ? undefined : chain[0]?.atMs;
  const isDue = fullAtMs === undefined || cluster.runtime.clock.nowMs() - fullAtMs >= fullEveryMs;
  return isDue ? history : { ...history, base: previous };
}
