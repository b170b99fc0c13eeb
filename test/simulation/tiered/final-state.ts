/** The state that tiered storage must reach once the faults are over. Each function returns what is still wrong, or null. */
import { SegmentState } from '../../../src/protocol/records/remote-log-events.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { MANIFEST_OBJECT, objectKey } from '../../../src/storage/remote/segment-objects.ts';
import type { MemoryBucket } from '../../support/memory-store.ts';
import type { Watch } from '../watch.ts';
import { type Auditor, type HostedReplica, wrongState } from './auditor.ts';
import type { Batch, History } from './history.ts';

export function leaderOf(auditor: Auditor, history: History): HostedReplica | undefined {
  return auditor.replicasOf(history).find(({ partition }) => partition.isLeader);
}

/** All replicas are in sync, and agree with the history on epochs and producers. */
export function wrongReplicas(auditor: Auditor, watch: Watch, history: History): string | null {
  const { replicas: assigned = [], isr = [] } = watch.placementOf(history.topic, history.partition) ?? {};
  const replicas = auditor.replicasOf(history);
  const leader = leaderOf(auditor, history)?.partition;
  const isComplete = isr.length === assigned.length && replicas.length === assigned.length;
  if (leader === undefined || !isComplete) return 'has a replica that is not in sync';
  const { logEndOffset, lastStableOffset } = leader.log;
  if (lastStableOffset < logEndOffset && !history.hadUncleanElection) return 'has an open transaction';
  const path = history.pathOf(leader.log);
  if (Math.min(path[0]?.baseOffset ?? logEndOffset, logEndOffset) > history.allowedStart) return 'has lost its epochs';
  for (const { node, partition } of replicas) {
    const { log } = partition;
    if (partition.leaderEpoch !== leader.leaderEpoch || log.highWatermark !== logEndOffset) return `lags on ${node}`;
    const wrong = wrongState(log, path, history.allowedStart);
    if (wrong !== null) return `on ${node} ${wrong}`;
  }
  return null;
}

/** Only an unclean election may lose an acknowledged record. */
export function lostRecord(
  history: History,
  path: readonly Batch[],
  acked: ReadonlyMap<string, number>,
): string | null {
  if (history.hadUncleanElection) return null;
  const acknowledged = (batches: readonly Batch[]) =>
    batches
      .flatMap(({ records }) => records)
      .filter(({ offset, value }) => offset >= history.allowedStart && acked.get(String(value)) === offset);
  const kept = new Set(acknowledged(path).map(({ value }) => String(value)));
  const lost = acknowledged(history.all).find(({ value }) => !kept.has(String(value)));
  return lost === undefined ? null : `the record that was acknowledged at ${lost.offset} of ${history.name} is lost`;
}

/** With `local.retention.bytes=0`, only the records from an open transaction on may be local. */
export function notOffloaded(auditor: Auditor, history: History): string | null {
  const leader = leaderOf(auditor, history)?.partition.log;
  if (leader === undefined) return 'has no leader';
  const keeps = (log: UnifiedLog) => {
    const firstEnd = log.segments[1]?.baseOffset ?? log.logEndOffset;
    const copiedEnd = log === leader ? leader.lastStableOffset : leader.localStartOffset;
    return log.localStartOffset < log.logEndOffset && firstEnd <= copiedEnd;
  };
  const keeper = auditor.replicasOf(history).find(({ partition }) => keeps(partition.log));
  return keeper === undefined ? null : `still has offset ${keeper.partition.log.localStartOffset} on ${keeper.node}`;
}

/** The bucket holds only finished segments of existing topics, above their log start offsets. */
export function garbage(auditor: Auditor, bucket: MemoryBucket): string | null {
  const needed = new Set<string>();
  for (const history of auditor.histories.filter((one) => auditor.exists(one))) {
    const leader = leaderOf(auditor, history);
    if (leader === undefined) return `${history.name} has no leader`;
    const { finished, unsettled } = leader.storage.context.metadata.segmentsOf(history);
    for (const segment of unsettled) {
      // An upload is deleted only once its offsets have another copy, which the shorter log may never reach.
      const isCutOff = history.hadUncleanElection && segment.endOffset >= leader.partition.log.lastStableOffset;
      if (isCutOff && segment.state === SegmentState.COPY_STARTED) needed.add(objectKey(segment, ''));
      else return `segment ${segment.id} of ${history.name} remains in state ${segment.state}`;
    }
    for (const segment of finished) {
      if (segment.endOffset < leader.partition.log.logStartOffset) continue;
      if (!bucket.objects.has(objectKey(segment, MANIFEST_OBJECT))) return `${objectKey(segment, '')} has no objects`;
      needed.add(objectKey(segment, ''));
    }
  }
  const forgotten = auditor.histories.filter((one) => auditor.isDeletionForgotten(one));
  const isKept = (key: string) => forgotten.some((one) => one === auditor.historyOfKey(key));
  for (const { key } of bucket.uploads) if (!isKept(key)) return `an unfinished upload of ${key} remains`;
  // A node that is killed while it checks the store leaves its probe of a few bytes, which belongs to no partition.
  const isGarbage = (key: string) =>
    key.includes('/') && !isKept(key) && !needed.has(key.slice(0, key.lastIndexOf('.')));
  const key = bucket.objects.keys().find(isGarbage);
  return key === undefined ? null : `the object ${key} remains`;
}
