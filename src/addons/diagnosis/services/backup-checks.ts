/** Checks that the newest backup in each given location is usable and recent. A backup leaves no trace in the cluster. */
import { CAUSES } from '../causes/all.ts';
import type { Examination } from '../examination.ts';

const OVERDUE = CAUSES['backup-overdue'].thresholds;
/** Without a schedule, daily backups are assumed. */
const DEFAULT_MAX_AGE_MS = 2 * 86_400_000;
const SCHEDULE = { minIntervals: 3, minIntervalMs: 55_000, tolerance: 0.1 };

/** Manual backups are irregular, or follow each other faster than cron would start them. */
function isScheduled(intervals: readonly number[]): boolean {
  const needed = Math.max(SCHEDULE.minIntervals, intervals.length / 2);
  const countNear = (ms: number) => intervals.filter((other) => Math.abs(other - ms) <= SCHEDULE.tolerance * ms).length;
  return intervals.some((ms) => ms >= SCHEDULE.minIntervalMs && countNear(ms) >= needed);
}

/** Twice the longest recent interval, so that weekends and one slow run are no reason for a warning. */
function maxAgeOf(timesMs: readonly number[]): number {
  const intervals = timesMs.slice(1).map((atMs, at) => atMs - (timesMs[at] as number));
  return Math.max(OVERDUE.factor * Math.max(...intervals), isScheduled(intervals) ? 0 : DEFAULT_MAX_AGE_MS);
}

export async function checkBackups(exam: Examination, locations: readonly string[]): Promise<void> {
  if (locations.length > 0) exam.ran('backups');
  for (const [given, { timesMs, fault, readAtMs }] of await exam.lookUp('backupState', 'backups', locations, String)) {
    // The user and the query of a URL may hold a secret.
    const location = given.replace(/\/\/.*@/s, '//').replace(/\?.*/s, '');
    const report = {
      subject: location,
      severity: 'warning',
      link: { to: 'none' },
      actions: [{ action: 'check-backups' }],
    } as const;
    if (fault)
      exam.report({ cause: 'backup-unusable', location, fault: fault.kind, detail: exam.detail(fault.detail) }, report);
    const ageMs = readAtMs - (timesMs.at(-1) ?? readAtMs);
    const maxAgeMs = maxAgeOf(timesMs);
    if (ageMs > maxAgeMs) exam.report({ cause: 'backup-overdue', location, ageMs, maxAgeMs }, report);
  }
}
