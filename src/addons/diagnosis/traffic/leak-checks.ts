/** Finds groups, topics, members and commits that keep piling up. A deployment adds many at once, and then stops. */
import { numberOf } from '../../../admin/completeness/gap.ts';
import { MAX_PLACES } from '../../../admin/completeness/gap-summary.ts';
import { OFFSETS_TOPIC } from '../../../admin/topics/internal-topic.ts';
import { partitionFor } from '../../../base/java/partition-for.ts';
import { mayHaveMembers } from '../../../protocol/group-state.ts';
import { CAUSES } from '../causes/all.ts';
import type { Examination } from '../examination.ts';
import { isToolGroup } from '../groups/positions.ts';
import { NEW_PERIODS } from './arrivals.ts';

const MIN_SAMPLES = 3;
const MIN_LEAKED = 10;
const GROUPS = CAUSES['groups-leaking'].thresholds;
const MEMBERS = CAUSES['members-leaking'].thresholds;
const COMMITS = CAUSES['commits-flooding'].thresholds;
const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** A part of a UUID, a hash or a timestamp, but not a date. */
const GENERATED = /(?!20\d\d[01]\d[0-3]\d)[\da-f]{8}/i;

/** Replaces the words that have digits. */
function patternOf(name: string): string {
  return name.replace(UUID, '*').replace(/[a-z\d]+/gi, (word) => (/\d/.test(word) ? '*' : word));
}

export function hasAllGroups({ snapshot, skipped }: Examination): boolean {
  return snapshot.groupGaps.length === 0 && !skipped.has('hidden-groups denied');
}

export function keepsGrowing({ snapshot, graceMs }: Examination, timesMs: readonly number[]): boolean {
  const times = [...new Set(timesMs)];
  const lastMs = Math.max(...times);
  return times.length >= MIN_SAMPLES && lastMs - Math.min(...times) >= graceMs / 2 && snapshot.atMs - lastMs <= graceMs;
}

function checkNames(exam: Examination, kind: 'groups' | 'topics'): void {
  const { snapshot, trends } = exam;
  const isAbandoned = (name: string) => {
    const group = kind === 'groups' ? snapshot.groups.get(name) : undefined;
    return group !== undefined && !mayHaveMembers(group);
  };
  for (const [pattern, names] of Map.groupBy(
    snapshot[kind].keys().filter((name) => !isToolGroup(name)),
    patternOf,
  )) {
    const times = names.flatMap((name) => trends.arrivals[kind].get(name) ?? []);
    const isGrowing = keepsGrowing(exam, times);
    const leaked = names.filter((name) => (kind === 'groups' ? isAbandoned(name) : GENERATED.test(name)));
    if (!isGrowing && (kind === 'topics' || pattern === '*' || leaked.length < GROUPS.minEmpty)) continue;
    exam.report(
      { cause: `${kind}-leaking`, pattern, count: names.length, added: times.length },
      {
        subject: pattern,
        severity: isGrowing && Math.min(times.length, leaked.length) >= MIN_LEAKED ? 'warning' : 'notice',
        link: { to: 'none' },
        actions: [{ action: 'reuse-names' }],
      },
    );
  }
}

/** Scaling out stops at the number of partitions, and a deployment at most doubles the members. */
function checkMembers(exam: Examination): void {
  const { snapshot, trends, graceMs } = exam;
  for (const { id: group, type, partitions } of snapshot.groups.values()) {
    const joined = [...(trends.group(group)?.rebalances.joinedAtMs?.values() ?? [])];
    if (type === 'Share' || joined.length < MEMBERS.minMembers) continue;
    const topics = [...new Set(partitions.map(({ topic }) => topic))];
    const useful = topics.reduce((sum, topic) => sum + (snapshot.topics.get(topic)?.partitions.length ?? Infinity), 0);
    const times = joined.filter((ms) => snapshot.atMs - ms <= NEW_PERIODS * graceMs);
    const hasGrown = joined.length - (trends.group(group)?.rebalances.fewestMembers ?? 0) >= times.length;
    if (useful === 0 || joined.length <= MEMBERS.factor * useful || !hasGrown || !keepsGrowing(exam, times)) continue;
    exam.report(
      { cause: 'members-leaking', group, count: joined.length, added: times.length },
      { subject: group, severity: 'warning', link: { to: 'group', group }, actions: [{ action: 'reuse-clients' }] },
    );
  }
}

function checkCommits(exam: Examination): void {
  const {
    snapshot,
    trends: { baseline },
  } = exam;
  const logs = snapshot.topics.get(OFFSETS_TOPIC)?.partitions;
  if (!baseline || !logs || exam.viewer.isRestricted) return;
  const earlier = baseline.topics.get(OFFSETS_TOPIC)?.partitions;
  const running = snapshot.groups.values().filter((group) => mayHaveMembers(group) || group.protocolType === '');
  for (const [at, own] of Map.groupBy(running, ({ id }) => partitionFor(id, logs.length))) {
    const added = (numberOf(logs[at]?.highWatermark) ?? 0) - (numberOf(earlier?.[at]?.highWatermark) ?? Infinity);
    const perSecond = Math.round((1000 * added) / (snapshot.atMs - baseline.atMs));
    const partitions = own.reduce((sum, group) => sum + group.partitions.length, 0);
    if (perSecond < Math.max(COMMITS.minPerSecond, COMMITS.minPerPartition * partitions)) continue;
    exam.report(
      { cause: 'commits-flooding', groups: own.slice(0, MAX_PLACES).map(({ id }) => id), perSecond },
      {
        subject: at,
        severity: 'notice',
        link: { to: 'topic', topic: OFFSETS_TOPIC },
        actions: [{ action: 'commit-less' }],
      },
    );
  }
}

/** Each leaked group would also get a notice that it has stopped. */
function dropStopped({ findings }: Examination): void {
  const leaks = new Set(findings.flatMap((finding) => (finding.cause === 'groups-leaking' ? finding.pattern : [])));
  for (const finding of findings.splice(0)) {
    const isLeaked =
      finding.cause === 'consumer-stopped' && finding.severity === 'notice' && leaks.has(patternOf(finding.group));
    if (!isLeaked) findings.push(finding);
  }
}

export function checkLeaks(exam: Examination): void {
  if (hasAllGroups(exam)) exam.ran('leaks');
  checkNames(exam, 'groups');
  dropStopped(exam);
  checkNames(exam, 'topics');
  checkMembers(exam);
  checkCommits(exam);
}
