/** Explains in the controller's log why partitions have no leader although one of their replicas is available. */
import { counted, plural } from '../../base/plural.ts';
import type { OperationContext, OperationResult } from '../operation.ts';
import { changeOptions, partitionsWithNoLeader } from './leadership.ts';
import { awaitedReplicas } from './unclean-recovery.ts';

const MAX_NAMED_PARTITIONS = 5;

/** Returns one warning for each set of awaited brokers. */
export function describeElectionWaits(context: OperationContext): OperationResult<boolean> {
  const leaderless = context.logReports.hasLogs ? partitionsWithNoLeader(context.image) : [];
  const waits = leaderless.flatMap((one) => {
    const { isr, elr, replicas, partitionId } = one.partition;
    const recovery = changeOptions(context, one);
    const trusted = [...isr, ...elr];
    const awaited = (trusted.length > 0 ? trusted : awaitedReplicas(recovery))
      .filter((id) => !recovery.isAcceptableLeader(id) || recovery.reportOf(id) === 'unknown')
      .sort((a, b) => a - b);
    if (awaited.length === 0 || !replicas.some(recovery.isAcceptableLeader)) return [];
    const brokers =
      trusted.length > 0
        ? `broker ${awaited.join(' or ')}`
        : `broker${plural(awaited.length)} ${awaited.join(' and ')}`;
    return [{ brokers, name: `${one.topic.name}-${partitionId}` }];
  });
  const warnings = [...Map.groupBy(waits, ({ brokers }) => brokers)].map(([brokers, group]) => {
    const named = group.slice(0, MAX_NAMED_PARTITIONS).map(({ name }) => name);
    const more = group.length > named.length ? ` and ${counted(group.length - named.length, 'other partition')}` : '';
    return (
      `The leader election for ${named.join(', ')}${more} is waiting for ${brokers}, which may have records that the available replicas lack. ` +
      'To accept the loss of those records instead, run kts leader-election --election-type unclean --topic TOPIC --partition N'
    );
  });
  return { records: [], response: false, warnings };
}
