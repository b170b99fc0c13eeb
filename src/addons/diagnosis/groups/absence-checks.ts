/** Checks the groups that nobody uses now. How the last run ended distinguishes a dead consumer from a finished job. */
import { exactValue, lowerBound } from '../../../admin/completeness/measured.ts';
import type { GroupDelay } from '../../../admin/groups/group-delays.ts';
import { mayHaveMembers } from '../../../protocol/group-state.ts';
import { CAUSES } from '../causes/all.ts';
import type { Examination } from '../examination.ts';
import { findHistories } from './find-histories.ts';
import { CLOSE_MS, type GroupHistory } from './history.ts';
import { NEVER } from './position-trends.ts';
import { byGroupAndTopic, isToolGroup, type OpenPosition } from './positions.ts';

const EXPIRY = CAUSES['offsets-expiring'].thresholds;
const DAY_MS = 86_400_000;
/** A batch job exits when it has caught up. A group that keeps running for this many grace periods counts as a service. */
const SERVICE_PERIODS = 10;

/** A commit that is this long before a member left was not a part of closing. */
const FINAL_COMMIT_MS = 800;
/** Just below the default of `group.min.session.timeout.ms`. */
const TIMEOUT_MS = 5_800;
/** A timestamp this long before a run may be the time of an event, and says nothing about when the record was written. */
const EVENT_TIME_MS = 300_000;
/** A job that works through a backlog reads at least this much faster than records arrive. */
const JOB_SPEED = 1.5;
const MIN_COMMITS = 3;

/** The records per millisecond that have arrived since the group stopped. */
function arrivalRate({ partitions }: GroupDelay): number {
  return partitions.reduce(
    (sum, { lag, behindMs }) => sum + (exactValue(lag) ?? 0) / (exactValue(behindMs) || Infinity),
    0,
  );
}

/** A job reads a backlog faster than records arrive, leaves little unread, commits, and then closes at once. */
function endedUnlikeJob(
  { snapshot, graceMs }: Examination,
  { trend, groupTrend: { run, group }, ageMs, kind }: OpenPosition,
  history: GroupHistory,
): boolean {
  const { leftAtMs, advancedAtMs, startedAtMs, intervalsMs } = history;
  const rate = arrivalRate(group);
  const spanMs = advancedAtMs - history.firstCommitAtMs;
  const isSteady = spanMs >= graceMs / 2 && intervalsMs.length >= MIN_COMMITS;
  if (isSteady && history.readLater <= JOB_SPEED * rate * spanMs) return true;
  // The progress of a share group is not in its history.
  if (kind === 'share' || leftAtMs === NEVER || leftAtMs < run.activeAtMs - CLOSE_MS) {
    return trend.assignedAtMs - Math.max(run.advancedAtMs, trend.sinceMs) >= CLOSE_MS;
  }
  // Somebody has reset the offsets since.
  if (advancedAtMs > leftAtMs) return false;
  const writtenAtMs = Math.min(snapshot.atMs - ageMs, trend.sinceMs);
  const waitedMs = leftAtMs - writtenAtMs;
  const silentMs = leftAtMs - advancedAtMs;
  if (writtenAtMs < startedAtMs - EVENT_TIME_MS) return silentMs >= TIMEOUT_MS;
  return (waitedMs >= CLOSE_MS && silentMs >= FINAL_COMMIT_MS) || rate * waitedMs > history.readAtMost;
}

/** `positions` are those for which no other cause was found. Returns those that were reported. */
export async function checkStopped(exam: Examination, positions: readonly OpenPosition[]): Promise<OpenPosition[]> {
  const { graceMs } = exam;
  const { atMs } = exam.snapshot;
  const unread = positions.filter(({ group, hasMembers, isCommitted, lag, groupTrend: { run }, trend }) => {
    if (hasMembers || !isCommitted || lag === 0 || isToolGroup(group)) return false;
    return !exam.isEarly && atMs - run.advancedAtMs >= graceMs && atMs - trend.sinceMs >= graceMs / 2;
  });
  const historyOf = await findHistories(
    exam,
    unread.map(({ group }) => group),
  );
  return byGroupAndTopic(unread, ({ ageMs }) => ageMs).flatMap(({ subject, worst, all, evidence, lag }) => {
    const {
      group,
      ageMs,
      groupTrend: { run },
    } = worst;
    const history = historyOf(group);
    const activeAtMs = Math.max(run.activeAtMs, history.leftAtMs, history.committedAtMs);
    const stoppedForMs = activeAtMs > NEVER ? Math.max(0, atMs - activeAtMs) : exam.trends.observedMs;
    const wasService = run.activeAtMs - (run.caughtUpAtMs ?? atMs) >= SERVICE_PERIODS * graceMs;
    const intervalMs = worst.groupTrend.group.protocolType === '' ? Math.max(0, ...history.intervalsMs) : 0;
    const breakMs = Math.max(intervalMs, wasService ? 0 : Math.max(run.breakMs, history.breakMs));
    const isAbandoned = run.activeAtMs === NEVER && (activeAtMs > NEVER ? stoppedForMs : ageMs) > DAY_MS;
    const hasFailed = history.failuresAtMs.length > 0 && worst.kind !== 'share';
    const isUnexpected = wasService || endedUnlikeJob(exam, worst, history);
    const isGrowing = all.some(({ trend }) => trend.growingSinceMs !== undefined);
    if (isAbandoned || (stoppedForMs < 2 * breakMs && !(hasFailed && isUnexpected))) return [];
    if (!isGrowing && !wasService && !(hasFailed && isUnexpected)) return [];
    exam.report(
      { cause: 'consumer-stopped', ...evidence, lag, behindMs: ageMs, stoppedForMs, isUnexpected },
      {
        subject,
        severity: wasService || (isUnexpected && isGrowing) ? 'warning' : 'notice',
        link: { to: 'group', group },
        possibleCauses: isUnexpected
          ? ['consumer-died', 'bad-record', 'poll-timeout', 'group-retired']
          : ['job-between-runs', 'consumer-died', 'group-retired'],
        actions: [{ action: 'start-consumers', group }],
      },
    );
    return all;
  });
}

/** Brokers delete the offsets of a group that has been without members and commits for `offsets.retention.minutes`. */
export async function checkOffsetExpiry(exam: Examination): Promise<void> {
  const { atMs, groups, topics, brokers } = exam.snapshot;
  const empty = [...groups.values()].filter(
    (group) =>
      !mayHaveMembers(group) &&
      group.type !== 'Share' &&
      !isToolGroup(group.id) &&
      group.partitions.some(({ topic }) => topics.has(topic)),
  );
  const broker = brokers.find(({ isOnline }) => isOnline)?.id;
  if (empty.length === 0 || broker === undefined) return;
  const retentionMs = (await exam.lookUp('offsetsRetentionMs', 'retention', [broker], Number)).get(broker);
  if (retentionMs === undefined) return;
  const activeAtMs = (id: string) => exam.trends.group(id)?.run.activeAtMs ?? NEVER;
  const lastMs = Math.max(EXPIRY.lastShare * retentionMs, EXPIRY.lastMs);
  const safeMs = Math.max(Math.min(exam.graceMs, retentionMs / 2), retentionMs - lastMs);
  // A group that has read everything, and has not returned for days, is most likely retired.
  const suspects = empty.filter(
    ({ id, lag }) => atMs - activeAtMs(id) >= safeMs && (retentionMs < DAY_MS || (lowerBound(lag) ?? 0) > 0),
  );
  const historyOf = await findHistories(
    exam,
    suspects.map(({ id }) => id),
  );
  for (const { id: group } of suspects) {
    const { leftAtMs, committedAtMs } = historyOf(group);
    const idleMs = atMs - Math.max(activeAtMs(group), leftAtMs, committedAtMs);
    // The group's records are unreadable, or the commits of other groups have pushed them out of the range.
    if (!Number.isFinite(idleMs)) exam.skip('offset-expiry', 'not-covered');
    if (idleMs < safeMs || !Number.isFinite(idleMs)) continue;
    exam.report(
      { cause: 'offsets-expiring', group, retentionMs, inMs: Math.max(0, retentionMs - idleMs) },
      {
        subject: group,
        severity: 'warning',
        link: { to: 'group', group },
        actions: [{ action: 'keep-offsets', group }],
      },
    );
  }
}
