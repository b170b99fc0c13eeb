/** Runs the checks of consumers and transactions. A later check gets only what the earlier ones have not explained. */
import type { Examination } from '../examination.ts';
import { checkOffsetExpiry, checkStopped } from './absence-checks.ts';
import { checkAssignments } from './assignment-checks.ts';
import { checkMembers } from './member-checks.ts';
import { checkPace } from './pace-checks.ts';
import { type OpenPosition, subjectOf } from './positions.ts';
import { checkProgress } from './progress-checks.ts';
import { attributeToRejections } from './rejected-groups.ts';
import { checkRetention } from './retention-checks.ts';
import { checkShortCommits } from './short-commits.ts';

/** With `canCommit` false, an outage explains why no group advances. */
export async function checkGroups(
  exam: Examination,
  positions: readonly OpenPosition[],
  canCommit: boolean,
): Promise<void> {
  exam.ran('retention');
  if (!exam.isEarly && canCommit) exam.ran('consumers', 'assignments', 'transactions');
  const able = canCommit ? positions.filter(({ isSubscribed }) => isSubscribed) : [];
  const [{ reported, harmless }] = await Promise.all([
    checkProgress(exam, able),
    canCommit && checkAssignments(exam),
    checkOffsetExpiry(exam),
  ]);
  const caughtUp = new Set(harmless.map(({ trend }) => trend));
  const unexplained = (explained: readonly OpenPosition[]) => {
    const groups = new Set(explained.map(({ group }) => group));
    const subjects = new Set(explained.map(subjectOf));
    const isExplained = (position: OpenPosition) => groups.has(position.group) && subjects.has(subjectOf(position));
    return able.filter((position) => !caughtUp.has(position.trend) && !isExplained(position));
  };
  const explained = [...reported, ...(await checkStopped(exam, unexplained(reported)))];
  await checkMembers(exam);
  await exam.pause();
  const remaining = unexplained(explained);
  await Promise.all([
    checkShortCommits(exam, remaining),
    checkPace(exam, remaining, new Set(explained.map(({ group }) => group))),
    checkRetention(
      exam,
      positions.filter(({ trend, isCommitted }) => isCommitted && !caughtUp.has(trend)),
    ),
  ]);
  attributeToRejections(exam);
}
