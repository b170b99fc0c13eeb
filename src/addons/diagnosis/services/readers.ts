/** Reads the state of mirrors and backups for a diagnosis. */
import { KtsError } from '../../../base/kts-error.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import type { BackupStore } from '../../backup/store/backup-store.ts';
import { boundOf, readRange } from '../../mirror/read-range.ts';
import { MirrorState, PARTITIONS, type StatusEntry } from '../../mirror/state/state.ts';
import { stateTopicOf } from '../../mirror/state/state-topic.ts';
import { CAUSES } from '../causes/all.ts';
import type { BackupState, Services } from './lookups.ts';

/** The reports of a few minutes, with their transaction markers. */
const RECENT_OFFSETS = 200;
const OVERDUE = CAUSES['backup-overdue'].thresholds;

async function readMirror(cluster: ClusterClient, name: string): Promise<StatusEntry[]> {
  const place = { topic: stateTopicOf(name), partition: PARTITIONS.control };
  const end = await boundOf(cluster, place, 'stable');
  const readFrom = async (start: number) => {
    const state = new MirrorState();
    const reports: StatusEntry[] = [];
    for await (const records of readRange(cluster, place, start, end)) {
      for (const { key, value } of records) {
        state.load(place.topic, String(key), value?.toString() ?? null);
        const status = state.get('status');
        if (status !== undefined && status !== reports.at(-1) && reports.push(status) > RECENT_OFFSETS) reports.shift();
      }
    }
    return reports;
  };
  const recent = await readFrom(Math.max(0, end - RECENT_OFFSETS));
  // A mirror that keeps crashing leaves only claims and aborted reports.
  return recent.length > 0 || end <= RECENT_OFFSETS ? recent : readFrom(0);
}

async function stateOf(store: BackupStore, clusterId: string | null): Promise<BackupState> {
  const { examine } = await import('../../backup/inspect.ts');
  store.checkExists();
  const ids = store.ids();
  const last = ids.at(-1);
  if (last === undefined) return { timesMs: [], fault: { kind: 'unreadable', detail: 'no backup has finished' } };
  const full = (await examine(store, [last], false))[0]?.summary?.full ?? last;
  const backups = await examine(
    store,
    ids.filter((id) => id >= full || id > last - OVERDUE.recentBackups),
    false,
  );
  const timesMs = backups.slice(-OVERDUE.recentBackups).flatMap(({ summary }) => summary?.atMs ?? []);
  const { fault, summary } = backups.at(-1) ?? {};
  if (fault) return { timesMs, fault: { kind: 'corrupt', detail: fault } };
  if (clusterId && summary?.clusterId && summary.clusterId !== clusterId) {
    return { timesMs, fault: { kind: 'other-cluster', detail: `its cluster id is ${summary.clusterId}` } };
  }
  const missing = summary?.missing[0];
  return missing === undefined ? { timesMs } : { timesMs, fault: { kind: 'incomplete', detail: missing } };
}

async function readBackups({ runtime, metadata }: ClusterClient, location: string): Promise<BackupState> {
  const { withBackups } = await import('../../backup/store/open.ts');
  try {
    return await withBackups(runtime, location, 'read', (store) => stateOf(store, metadata.clusterId));
  } catch (error) {
    if (!(error instanceof KtsError)) throw error;
    return { timesMs: [], fault: { kind: 'unreadable', detail: error.message } };
  }
}

export function serviceReaders(cluster: ClusterClient): Services {
  return { readMirror: (name) => readMirror(cluster, name), readBackups: (location) => readBackups(cluster, location) };
}
