/**
 * Measures a `finding` rule in a diagnosis. A subject is a finding's id, and its value is the rank of the severity. A
 * finding that has disappeared or become less severe is unknown, unless the diagnosis could have found it.
 */
import type { Snapshot } from '../../../../admin/cluster/snapshot.ts';
import type { Gap } from '../../../../admin/completeness/gap.ts';
import { getOrCreate } from '../../../../base/maps.ts';
import { ORDINARY_GAPS } from '../../../diagnosis/diagnoser.ts';
import { type Check, type Diagnosis, incompleteChecks, type SkippedCheck } from '../../../diagnosis/finding.ts';
import { parseFindingId } from '../../../diagnosis/headlines.ts';
import { matchesFinding } from '../../../diagnosis/silences/silence.ts';
import type { Reading } from '../history.ts';
import { SEVERITY_RANKS } from './rule-kinds.ts';
import type { RuleSettings } from './schemas.ts';

export type Examined = Pick<
  Diagnosis,
  'findings' | 'silenced' | 'omitted' | 'checked' | 'skipped' | 'partlyChecked' | 'gaps'
> &
  Pick<Snapshot, 'inaccessible'>;

/** While groups cannot commit, these checks are neither run nor reported as skipped. */
const GROUP_CHECKS: readonly Check[] = ['consumers', 'assignments', 'transactions'];

/** A check that the brokers do not support has not found anything before either. */
function missedChecks(examined: Examined): Set<Check> {
  const failed = incompleteChecks(examined)
    .filter(({ reason }) => reason !== 'unsupported')
    .map(({ check }) => check);
  return new Set([...failed, ...GROUP_CHECKS.filter((check) => !examined.checked.includes(check))]);
}

/** Returns a test for whether the diagnosis would have found a problem. */
function coverageOf({ omitted, gaps, inaccessible }: Examined, missed: ReadonlySet<Check>): (id: string) => boolean {
  const failures = gaps.filter(({ reason }) => !ORDINARY_GAPS.includes(reason));
  const namesOf = (part: keyof Gap, hidden: readonly string[] = []) =>
    new Set([...hidden, ...failures.flatMap((gap) => gap[part]?.toString() ?? [])]);
  const brokers = namesOf('broker');
  const topics = namesOf('topic', inaccessible.topics);
  const groups = namesOf('group', inaccessible.groups);
  const outages = new Set(failures.filter(({ reason }) => reason !== 'denied').map(({ what }) => what));
  const unreachable = new Set(failures.filter(({ reason }) => reason !== 'denied').map(({ broker }) => String(broker)));
  return (id) => {
    const { check, broker, topic, group } = parseFindingId(id);
    // Without the quorum, the metadata is frozen.
    if (omitted > 0 || missed.has('trends') || missed.has(check) || outages.has('quorum')) return false;
    if (id === 'quorum-lost') return true;
    // Of a broker's figures, only those of its disks need a permission.
    if (broker !== undefined) return !(id.startsWith('disk-') ? brokers : unreachable).has(broker);
    if (group !== undefined && (groups.has(group) || outages.has('groups'))) return false;
    return topic !== undefined ? !topics.has(topic) : group !== undefined || outages.size === 0;
  };
}

const limitKey = (limit: SkippedCheck | Gap) => JSON.stringify(limit);

/** What a diagnosis may lack forever: in a large cluster, without a permission, or after a broker was retired. */
export function lastingLimits(examined: Examined | undefined): Set<string> {
  if (examined === undefined) return new Set();
  const { gaps } = examined;
  const checks = incompleteChecks(examined).filter(({ reason }) => reason === 'denied' || reason === 'too-many');
  return new Set(
    [...checks, ...gaps.filter(({ what, reason }) => what === 'size' && reason === 'offline')].map(limitKey),
  );
}

function coverageDespite(examined: Examined, limits: ReadonlySet<string>): (id: string) => boolean {
  const isNew = (limit: SkippedCheck | Gap) => !limits.has(limitKey(limit));
  const rest = {
    ...examined,
    checked: [...examined.checked, ...incompleteChecks(examined).map(({ check }) => check)],
    skipped: incompleteChecks(examined).filter(isNew),
    partlyChecked: [],
    gaps: examined.gaps.filter((gap) => gap.what !== 'size' || isNew(gap)),
  };
  return coverageOf(rest, missedChecks(rest));
}

/**
 * `examined` is undefined if the cluster could not be reached, which a rule for all findings reports as the subject ''.
 * The result omits a finding that has disappeared under the same limits with which it was found.
 */
export function measureFindings(
  { pattern }: RuleSettings,
  examined: Examined | undefined,
  alerts: readonly { readonly subject: string; readonly value: number; readonly foundDespite?: ReadonlySet<string> }[],
): Map<string, Reading> {
  if (examined === undefined) return new Map(['', '*'].includes(pattern) ? [['', SEVERITY_RANKS.critical]] : []);
  const ranks = new Map<string, number | null>(
    [...examined.findings, ...examined.silenced]
      .filter((finding) => matchesFinding(pattern, finding))
      .map(({ id, severity }) => [id, SEVERITY_RANKS[severity]]),
  );
  const missed = missedChecks(examined);
  const isCovered = coverageOf(examined, missed);
  // A severity also depends on how long a problem has lasted, and on whether writes fail.
  const mayUnderrate = (id: string) =>
    missed.has('trends') || missed.has('min-isr') || missed.has(parseFindingId(id).check);
  const coverages = new Map<ReadonlySet<string>, typeof isCovered>();
  const despite = (limits: ReadonlySet<string>) =>
    getOrCreate(coverages, limits, () => coverageDespite(examined, limits));
  for (const { subject, value, foundDespite } of alerts) {
    const rank = ranks.get(subject);
    if (rank != null) {
      if (rank < value && mayUnderrate(subject)) ranks.set(subject, null);
    } else if (subject === '' || isCovered(subject)) ranks.set(subject, 0);
    else if (!foundDespite?.size || !despite(foundDespite)(subject)) ranks.set(subject, null);
  }
  return ranks;
}
