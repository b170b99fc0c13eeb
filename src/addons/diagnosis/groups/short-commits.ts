/** Finds groups that commit the offset of their last record instead of the next one, and so never reach the end. */
import { placeKey } from '../../../client/record-times.ts';
import type { Examination } from '../examination.ts';
import type { Severity } from '../finding.ts';
import { byGroupAndTopic, type OpenPosition, type TopicPositions } from './positions.ts';

const MIN_SHORT_COMMITS = 8;

function isShortEverywhere({ all, worst: { groupTrend, topic, kind } }: TopicPositions): boolean {
  const isShort = ({ lag, isCommitted, trend }: OpenPosition) => isCommitted && (lag === 1 || trend.shortCommits > 0);
  if (kind !== 'consumer' || !all.every(isShort)) return false;
  return (
    all.length ===
    groupTrend.topics.get(topic)?.partitions.filter((log) => log.highWatermark !== log.startOffset).length
  );
}

const isHabit = ({ trend }: OpenPosition) => trend.shortCommits >= MIN_SHORT_COMMITS;

/** Whether a stalled group is one record behind after many commits, or in all of several partitions. */
export function isOneShort(entry: TopicPositions): boolean {
  const { all } = entry;
  return all.every(({ lag }) => lag === 1) && (all.length > 1 || all.some(isHabit)) && isShortEverywhere(entry);
}

export function reportOneShort(exam: Examination, { subject, evidence }: TopicPositions, severity: Severity): void {
  const { group } = evidence;
  exam.report(
    { cause: 'commits-one-short', ...evidence },
    {
      subject,
      severity,
      link: { to: 'group', group },
      possibleCauses: ['off-by-one', 'blocked-handler'],
      actions: [{ action: 'check-consumers', group }],
    },
  );
}

/** A group that still advances may just be busy with its newest record in every sample. */
export async function checkShortCommits(exam: Examination, positions: readonly OpenPosition[]): Promise<void> {
  const groups = new Set(positions.filter(isHabit).map(({ group }) => group));
  const suspects = byGroupAndTopic(
    positions.filter(({ group }) => groups.has(group)),
    ({ trend }) => trend.shortCommits,
  ).filter((entry) => isHabit(entry.worst) && isShortEverywhere(entry));
  const places = suspects.map(({ worst: { topic, partition, offset } }) => ({ topic, partition, offset }));
  const records = await exam.lookUp('nextRecord', null, places, placeKey);
  // After a transaction, the correct offset is that of its marker.
  for (const entry of suspects)
    if (records.get(placeKey(entry.worst))?.first === entry.worst.offset) reportOneShort(exam, entry, 'notice');
}
