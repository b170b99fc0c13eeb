/** Explains why a group does not advance in a partition: an open transaction, or else the next record. */
import { numberOf } from '../completeness/gap.ts';
import { partitionText } from '../topics/partition-list.ts';
import { type Examination, heldBack } from './examination.ts';
import type { Action } from './finding.ts';
import { byGroupAndTopic, type OpenPosition } from './positions.ts';

/** Skipping a record requires the consumers to be stopped, so the finding outlives them by this many grace periods. */
const STOPPED_PERIODS = 15;

/** With `canCommit` false, an outage explains why no group advances. */
export async function checkProgress(
  exam: Examination,
  positions: readonly OpenPosition[],
  canCommit: boolean,
): Promise<void> {
  const { graceMs } = exam;
  const { atMs } = exam.snapshot;
  const waiting = positions.filter(({ lag, offset, log }) => lag > 0 && offset >= (numberOf(log.startOffset) ?? 0));
  const stalled = waiting.filter(({ trend, hasMembers }) => {
    const stoppedMs = atMs - trend.assignedAtMs;
    return canCommit && trend.stalledMs >= graceMs && stoppedMs <= (hasMembers ? 1 : STOPPED_PERIODS) * graceMs;
  });
  const held = await checkTransactions(exam, stalled);
  const stuck = stalled.filter((position) => !held.has(position));
  for (const { subject, worst, evidence, target } of byGroupAndTopic(stuck, ({ trend }) => trend.stalledMs)) {
    const { group, topic, partition, offset, lag, trend } = worst;
    const actions: Action[] = [
      { action: 'skip-record', ...target, partition, offset },
      { action: 'check-consumers', group },
    ];
    exam.report(
      { cause: 'consumer-stuck', ...evidence, lag, stuckForMs: trend.stalledMs },
      { subject, severity: 'warning', link: { to: 'record', topic, partition, offset }, actions },
    );
  }
}

/** Returns the positions that an open transaction explains. */
async function checkTransactions(exam: Examination, stalled: readonly OpenPosition[]): Promise<Set<OpenPosition>> {
  const places = stalled.map(({ topic, partition }) => ({ topic, partition }));
  const producers = await exam.lookUp('producers', 'transactions', places, partitionText);
  const holds = stalled.flatMap((position) => {
    const { topic, partition, offset } = position;
    // A consumer that commits "last record + 1" stays before the marker of the previous transaction.
    const holder = producers
      .get(partitionText(position))
      ?.find(({ transactionStartOffset: start }) => start === offset || start === offset + 1);
    return holder === undefined ? [] : [{ topic, partition, producerId: holder.producerId, holder, position }];
  });
  const keyOf = (hold: (typeof holds)[number]) => `${partitionText(hold)}@${hold.holder.transactionStartOffset}`;
  const owners = await exam.lookUp('transactionOwner', 'transactions', holds, keyOf);
  for (const [subject, list] of Map.groupBy(holds, keyOf)) {
    const { topic, partition, producerId, holder } = list[0] as (typeof holds)[number];
    const offset = holder.transactionStartOffset;
    const { isHanging = false, transactionalId: id = null } = owners.get(subject) ?? {};
    // A transactional ID belongs to no topic, so only a viewer of the whole cluster may see it.
    const transactionalId = exam.viewer.isRestricted ? null : id;
    const openForMs = Math.max(...list.map(({ position }) => position.trend.stalledMs));
    const actions: Action[] = [];
    if (isHanging) actions.push({ action: 'abort-transaction', topic, partition, startOffset: offset });
    else if (transactionalId !== null) actions.push({ action: 'terminate-transaction', transactionalId });
    exam.report(
      { cause: 'open-transaction', topic, partition, offset, producerId, transactionalId, openForMs, isHanging },
      {
        subject,
        severity: isHanging ? 'critical' : 'warning',
        link: { to: 'transaction', topic, partition, transactionalId },
        actions,
        symptoms: heldBack(list.map(({ position }) => position.group)),
      },
    );
  }
  return new Set(holds.map(({ position }) => position));
}
