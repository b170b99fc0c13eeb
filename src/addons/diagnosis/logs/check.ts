/** Runs the checks of retention and compaction. */
import type { Examination } from '../examination.ts';
import { checkCompaction } from './compaction-checks.ts';
import { checkDeletion } from './deletion-checks.ts';
import { writtenLogs } from './log.ts';
import { checkStateTopics } from './state-topics.ts';

export async function checkLogs(exam: Examination): Promise<void> {
  const { snapshot } = exam;
  const online = snapshot.brokers.flatMap(({ id, isOnline }) => (isOnline ? id : []));
  const [limits, brokers] = await Promise.all([
    exam.lookUp('topicLimits', 'deletion', snapshot.topics.keys(), String),
    exam.lookUp('housekeeping', 'compaction', online, Number),
  ]);
  exam.ran('deletion');
  if (snapshot.topics.values().some(({ remoteBytes }) => remoteBytes !== undefined))
    exam.skip('tiered-deletion', 'not-covered');
  if (!exam.isEarly && limits.size === snapshot.topics.size) exam.ran('compaction');
  await exam.pause();
  const topics = new Map([...limits].flatMap(([topic, { log }]) => (log ? [[topic, log] as const] : [])));
  checkStateTopics(exam, topics);
  await exam.pause();
  const logs = writtenLogs(exam, topics, brokers);
  await Promise.all([
    checkDeletion(exam, logs),
    checkCompaction(
      exam,
      logs.filter(({ configs }) => configs.compacts),
      brokers,
    ),
  ]);
}
