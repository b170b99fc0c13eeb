/** Explains in the controller's log why partitions have no leader although one of their replicas is available. */
import { leaderWaitTexts } from '../../base/leader-wait.ts';
import type { OperationContext, OperationResult } from '../operation.ts';
import { changeOptions, partitionsWithNoLeader } from './leadership.ts';
import { awaitedReplicas } from './unclean-recovery.ts';

/** Returns one warning for each set of awaited brokers. */
export function describeElectionWaits(context: OperationContext): OperationResult<boolean> {
  const leaderless = context.logReports.hasLogs ? partitionsWithNoLeader(context.image) : [];
  const waits = leaderless.flatMap((one) => {
    const { isr, elr, replicas, partitionId } = one.partition;
    const recovery = changeOptions(context, one);
    const trusted = [...isr, ...elr];
    const awaited = (trusted.length > 0 ? trusted : awaitedReplicas(recovery))
      .filter((id) => !recovery.isAcceptableLeader(id) || recovery.reportOf(id) === 'offline')
      .sort((a, b) => a - b);
    if (awaited.length === 0 || !replicas.some(recovery.isAcceptableLeader)) return [];
    return [{ topic: one.topic.name, partition: partitionId, brokers: awaited, needsOne: trusted.length > 0 }];
  });
  return { records: [], response: false, warnings: leaderWaitTexts(waits) };
}
