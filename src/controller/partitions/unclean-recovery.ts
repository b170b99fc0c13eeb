/**
 * Chooses the leader of a partition whose ISR and ELR cannot provide one, by comparing the logs that the brokers report
 * (the unclean recovery of KIP-966). Every candidate may have lost records, up to its whole disk.
 *
 * Invariant: unless the loss is accepted, no leader is chosen while an absent replica may hold committed records that
 * the reported logs lack.
 */
import { NO_LEADER, type PartitionImage } from '../../metadata/image.ts';
import type { ReplicaLog } from '../../protocol/extensions/replica-fields.ts';

/**
 * What the controller knows about a replica's log. A report is `pending` while its broker has not seen the partition
 * lose its leader, and `unsupported` if the broker runs Apache Kafka or an older kts. `unknown` means that the broker has
 * sent no heartbeat to this controller.
 */
export type LogReport = ReplicaLog | 'pending' | 'unsupported' | 'unknown' | 'offline';

export interface Recovery {
  readonly partition: Pick<PartitionImage, 'replicas' | 'lastKnownElr' | 'isrExpansionEpoch'>;
  readonly reportOf: (brokerId: number) => LogReport;
  readonly isAcceptableLeader: (brokerId: number) => boolean;
}

interface Candidate extends ReplicaLog {
  readonly brokerId: number;
}

/** Returns the replica with the best log, or NO_LEADER while another replica may have a better one. */
export function recoveredLeader(recovery: Recovery): number {
  const { partition, reportOf, isAcceptableLeader } = recovery;
  const { replicas, lastKnownElr } = partition;
  const last = lastKnownElr.length === 1 ? replicas.find((id) => id === lastKnownElr[0]) : undefined;
  // Kafka's rule applies if there is nothing to compare.
  if (last !== undefined && (replicas.length === 1 || reportOf(last) === 'unsupported')) {
    return isAcceptableLeader(last) ? last : NO_LEADER;
  }
  // A change of min.insync.replicas clears the last known leader.
  if (replicas.length === 1) return replicas.find((id) => isReportDue(recovery, id)) ?? NO_LEADER;
  const isDecided = candidatesOf(recovery).length > 0 && awaitedReplicas(recovery).length === 0;
  return isDecided ? bestAvailableLeader(recovery) : NO_LEADER;
}

/** Returns the replicas that have not reported their logs, and may hold records that the others lack. */
export function awaitedReplicas(recovery: Recovery): number[] {
  const { partition, reportOf, isAcceptableLeader } = recovery;
  const candidates = candidatesOf(recovery);
  // A replica outside the proven ISR may still have the records that were removed from the start of the proof's log.
  const proof = latestProof(recovery, candidates.filter(hasIntactStart));
  return partition.replicas.filter((id) => {
    if (candidates.some(({ brokerId }) => brokerId === id)) return false;
    if (isAcceptableLeader(id) && reportOf(id) === 'unsupported') return false;
    return proof === undefined || proof.provenIsr.includes(id) || isReportDue(recovery, id);
  });
}

/** Reports whether an unclean election has a choice, and is about to receive a report that it needs for it. */
export function expectsReports(recovery: Recovery): boolean {
  const reports = recovery.partition.replicas.filter(recovery.isAcceptableLeader).map((id) => recovery.reportOf(id));
  // A new controller has not heard from every broker yet. The heartbeats of one that reports will retry the election.
  const awaitsHeartbeat = reports.includes('unknown') && candidatesOf(recovery).length > 0;
  return reports.length > 1 && (reports.includes('pending') || awaitsHeartbeat);
}

/** Returns the best of the replicas that can lead now, or NO_LEADER if there is none. */
export function bestAvailableLeader(recovery: Recovery): number {
  const { partition, reportOf, isAcceptableLeader } = recovery;
  const best = bestCandidate(recovery);
  const available = partition.replicas.filter(isAcceptableLeader);
  if (best === undefined) return available[0] ?? NO_LEADER;
  // A log that cannot be compared is no worse than an empty one.
  const uncompared = best.endOffset === 0 ? available.find((id) => reportOf(id) === 'unsupported') : undefined;
  return uncompared ?? best.brokerId;
}

function isReportDue({ reportOf, isAcceptableLeader }: Recovery, id: number): boolean {
  return isAcceptableLeader(id) && reportOf(id) === 'pending';
}

function candidatesOf({ partition, reportOf, isAcceptableLeader }: Recovery): Candidate[] {
  return partition.replicas.flatMap((brokerId) => {
    const report = reportOf(brokerId);
    return typeof report === 'string' || !isAcceptableLeader(brokerId) ? [] : [{ ...report, brokerId }];
  });
}

/**
 * A log that has everything that was committed in a past state has every record that the replicas outside that state's
 * ISR have acknowledged, unless one of them has joined the ISR since.
 */
function latestProof({ partition }: Recovery, candidates: readonly Candidate[]): Candidate | undefined {
  return candidates
    .filter(({ provenPartitionEpoch }) => provenPartitionEpoch >= partition.isrExpansionEpoch)
    .sort((a, b) => b.provenPartitionEpoch - a.provenPartitionEpoch)[0];
}

function bestCandidate(recovery: Recovery): Candidate | undefined {
  const all = candidatesOf(recovery);
  const proof = latestProof(recovery, all);
  // A leader can commit records of earlier epochs without writing any of its own. A deposed leader's uncommitted records
  // then have the highest epoch, and must not win.
  const isProven = ({ brokerId }: Candidate) => proof === undefined || proof.provenIsr.includes(brokerId);
  const restores = (other: Candidate, damaged: Candidate) => restoresStart(other, damaged, isProven(other));
  const undeposed = all.filter((log) => isProven(log) || log.lastEpoch >= (proof?.provenLeaderEpoch ?? -1));
  const restoring = all.filter((other) => undeposed.some((damaged) => restores(other, damaged)));
  const current = all
    .filter((log) => undeposed.includes(log) || restoring.includes(log))
    .filter((log) => !restoring.some((other) => restores(other, log)));
  // A log whose records have all been deleted has no epoch, but everything below its start was committed.
  const deletedEnd = Math.max(0, ...current.map(({ lastEpoch, startOffset }) => (lastEpoch < 0 ? startOffset : 0)));
  const best = current
    .filter(({ startOffset, endOffset }) => endOffset > deletedEnd || startOffset === deletedEnd)
    .sort((a, b) => b.lastEpoch - a.lastEpoch || b.endOffset - a.endOffset || b.startOffset - a.startOffset)[0];
  if (best === undefined) return undefined;
  // A log with the same records and a higher start offset preserves a deletion that a restored disk has lost.
  const trimmed = all.filter((log) => hasIntactStart(log) && startsLater(log, best));
  return trimmed.sort((a, b) => b.startOffset - a.startOffset)[0] ?? best;
}

/** Whether `log` has the same records as `other`, apart from the oldest ones. */
function startsLater(log: Candidate, other: Candidate): boolean {
  const hasSameEpoch = log.lastEpoch === other.lastEpoch || log.startOffset === log.endOffset;
  return hasSameEpoch && log.endOffset === other.endOffset && log.startOffset > other.startOffset;
}

function hasIntactStart({ damagedCommittedEnd }: Candidate): boolean {
  return damagedCommittedEnd < 0;
}

/**
 * Whether `other` has records that were removed from the start of `damaged`, and all of its committed ones. A high
 * watermark may be stale, so a replica that is known to have left the ISR needs the whole log.
 */
function restoresStart(other: Candidate, damaged: Candidate, mayBeInSync: boolean): boolean {
  if (hasIntactStart(damaged) || other.startOffset >= damaged.startOffset) return false;
  if (!mayBeInSync) return other.lastEpoch === damaged.lastEpoch && other.endOffset >= damaged.endOffset;
  return other.lastEpoch >= damaged.damagedCommittedEpoch && other.endOffset >= damaged.damagedCommittedEnd;
}
