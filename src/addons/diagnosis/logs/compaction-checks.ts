/** Checks that compaction runs. Where no broker reports a cause, a sample of a log shows whether outdated records remain. */
import type { Examination } from '../examination.ts';
import { type Log, logKey, lookUpRecords } from './log.ts';
import { type Housekeeping, MAX_LOG_SUSPECTS } from './lookups.ts';
import { type Problem, reportProblems } from './problems.ts';

const USUAL_BACKOFF_MS = 15_000;
/** A log of fewer segments may have only one that is closed and not due yet. */
const MIN_SEGMENTS = 3;

const replicasOf = ({ snapshot }: Examination, { topic, partition }: Log) =>
  snapshot.topics.get(topic)?.partitions[partition]?.replicas ?? [];

/** Returns the brokers whose cleaner does not run. */
function checkCleaners(
  exam: Examination,
  logs: readonly Log[],
  brokers: ReadonlyMap<number, Housekeeping>,
): Set<number> {
  const stopped = new Set<number>();
  for (const broker of new Set(logs.flatMap((log) => replicasOf(exam, log)))) {
    const { isCleanerEnabled = true, cleaner } = brokers.get(broker) ?? {};
    if (isCleanerEnabled && !cleaner?.isDead) continue;
    stopped.add(broker);
    exam.report(
      { cause: 'cleaner-stopped', broker, isDisabled: !isCleanerEnabled },
      {
        subject: broker,
        severity: 'warning',
        link: { to: 'broker', broker },
        actions: [{ action: isCleanerEnabled ? 'check-cleaner' : 'enable-cleaner', broker }],
      },
    );
  }
  return stopped;
}

function uncleanable(logs: readonly Log[], brokers: ReadonlyMap<number, Housekeeping>): Problem[] {
  const brokerOf = new Map<string, number>();
  for (const [broker, { cleaner }] of brokers) {
    for (const { topic, partition } of cleaner?.uncleanable ?? []) brokerOf.set(`${topic} ${partition}`, broker);
  }
  return logs.flatMap((log): Problem[] => {
    const broker = brokerOf.get(`${log.topic} ${log.partition}`);
    if (broker === undefined) return [];
    return [
      { log, evidence: { cause: 'partition-uncleanable', broker }, actions: [{ action: 'check-cleaner', broker }] },
    ];
  });
}

/** The cleaner stops at the last stable offset, so a transaction that has outlasted the grace period is the cause. */
async function withTransactions(exam: Examination, problems: readonly Problem[]): Promise<Problem[]> {
  const producers = await exam.lookUp(
    'producers',
    null,
    problems.map(({ log }) => log),
    logKey,
  );
  return problems.map((problem): Problem => {
    const { log } = problem;
    const open = producers
      .get(logKey(log))
      ?.find(({ transactionStartOffset: offset }) => offset >= 0 && offset < (log.before?.end ?? 0));
    if (open === undefined) return problem;
    const { producerId, transactionStartOffset: offset } = open;
    return {
      log,
      evidence: { cause: 'compaction-blocked', offset, producerId },
      actions: [{ action: 'check-producer', producerId }],
    };
  });
}

/**
 * Where to look for outdated records, and the age from which they are overdue. A cleaner that works leaves at most the
 * active segment and the dirty ratio of the rest, so the probe reads halfway between that point and the start.
 */
function probeOf(log: Log) {
  const { segmentBytes, segmentMs, minLagMs, maxLagMs, dirtyRatio } = log.configs;
  const sizeBytes = Math.min(log.sizeBytes, log.before?.sizeBytes ?? 0);
  const waitMs = 2 * Math.min(log.broker.backoffMs, USUAL_BACKOFF_MS);
  if (sizeBytes < MIN_SEGMENTS * segmentBytes) {
    return { ...log, log, depthBytes: null, dueMs: Math.min(maxLagMs, minLagMs + MIN_SEGMENTS * segmentMs) + waitMs };
  }
  const depthBytes = segmentBytes + ((log.sizeBytes - segmentBytes) * (1 + dirtyRatio)) / 2;
  return { ...log, log, depthBytes, dueMs: 2 * minLagMs + waitMs };
}

async function overdue(exam: Examination, logs: readonly Log[]): Promise<Problem[]> {
  const observed = logs.filter(({ before }) => before !== undefined);
  const firstOf = await lookUpRecords(exam, 'compaction', observed, 'first');
  const due = observed
    .map(probeOf)
    // A corrupt batch, which stops the cleaner, can also fail the lookup of the first record.
    .filter(({ log, dueMs }) => firstOf(log) === undefined || (firstOf(log)?.ageMs ?? 0) > dueMs);
  const probes = due
    .filter(({ topic }) => exam.viewer.mayReadKeys?.(topic) ?? true)
    .sort((a, b) => b.sizeBytes - a.sizeBytes)
    .slice(0, MAX_LOG_SUSPECTS.duplicate);
  if (probes.length < due.length) exam.skip('unsampled-compaction', 'not-covered');
  const duplicates = await exam.lookUp('duplicate', 'compaction', probes, logKey);
  const newestOf = await lookUpRecords(
    exam,
    'compaction',
    probes.filter((probe) => duplicates.get(logKey(probe))).map(({ log }) => log),
    'newest',
  );
  return probes.flatMap(({ log, depthBytes, dueMs, sizeBytes, leader: broker, configs }): Problem[] => {
    const { offset = 0, ageMs = 0 } = duplicates.get(logKey(log)) ?? {};
    if (ageMs <= dueMs) return [];
    const evidence = { cause: 'compaction-overdue', offset, ageMs, sizeBytes, broker } as const;
    const possibleCauses = ['cleaner-failed', 'cleaner-behind'] as const;
    if (depthBytes !== null) return [{ log, evidence, possibleCauses, actions: [] }];
    // Only a later record rolls the active segment.
    const isClosed = ageMs - (newestOf(log)?.ageMs ?? ageMs) > dueMs;
    const isPromised = ageMs > configs.maxLagMs;
    if (!isClosed)
      return isPromised ? [{ log, evidence, possibleCauses: ['segment-idle', ...possibleCauses], actions: [] }] : [];
    const isMostlyDirty = log.end - offset > ((log.end - log.start) * (1 + configs.dirtyRatio)) / 2;
    return isPromised || isMostlyDirty ? [{ log, evidence, possibleCauses, actions: [] }] : [];
  });
}

export async function checkCompaction(
  exam: Examination,
  logs: readonly Log[],
  brokers: ReadonlyMap<number, Housekeeping>,
): Promise<void> {
  const stopped = checkCleaners(exam, logs, brokers);
  const failed = uncleanable(logs, brokers);
  const explained = new Set(failed.map(({ log }) => log));
  const others = logs.filter((log) => !stopped.has(log.leader) && !explained.has(log));
  reportProblems(exam, [...failed, ...(await withTransactions(exam, await overdue(exam, others)))]);
}
