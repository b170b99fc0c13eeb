/** Measures the end offsets and sizes of logs, and their rates. `kts top` and the dashboard share it. */
import { describeLogDirs, type LogDirectory } from '../../client/admin/cluster.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { PartitionView } from '../../client/cluster/metadata.ts';
import { partitionKey } from '../../client/offsets.ts';
import { causeOfError, type Gap, type Listing } from '../completeness/gap.ts';
import { exact, type Measured, sumOf, unknown } from '../completeness/measured.ts';

/** Describes the log directories of the live brokers. A gap without a broker applies to all of them. */
export async function liveDirectories(cluster: ClusterClient): Promise<Listing<LogDirectory>> {
  const gaps: Gap[] = [];
  const leaveOut = (broker: number, error: unknown) => gaps.push({ what: 'size', broker, ...causeOfError(error) });
  try {
    return { found: await describeLogDirs(cluster, { leaveOut }), gaps };
  } catch (error) {
    return { found: [], gaps: [{ what: 'size', ...causeOfError(error) }] };
  }
}

/** Returns a function that looks up the size of a partition on its leader. */
export function sizesOnLeaders({
  found,
  gaps,
}: Listing<LogDirectory>): (topic: string, view: PartitionView) => number | Gap {
  const sizes = new Map<string, number>();
  for (const { brokerId, replicas } of found) {
    for (const { topic, partition, sizeBytes, isFuture } of replicas) {
      if (!isFuture) sizes.set(`${partitionKey(topic, partition)} ${brokerId}`, sizeBytes);
    }
  }
  return (topic, { partition, leader }) => {
    const place = { what: 'size', topic, partition } as const;
    if (leader < 0) return { ...place, reason: 'no-leader' };
    const size = sizes.get(`${partitionKey(topic, partition)} ${leader}`);
    const gap = size === undefined ? gaps.find(({ broker = leader }) => broker === leader) : undefined;
    return size ?? gap ?? { ...place, broker: leader, reason: 'error', errorName: 'REPLICA_NOT_AVAILABLE' };
  };
}

/** An offset or a size in two samples. `before` is undefined for a partition that is new. */
export type Change = readonly [now: number | Gap, before: number | Gap | undefined];

/** Returns the total increase per second. A new partition counts from its second sample on. */
export function rateOf(changes: readonly Change[], seconds: number | undefined): Measured {
  const rates = changes.flatMap(([now, before]): Measured[] => {
    if (typeof now !== 'number') return [unknown([now])];
    if (seconds === undefined || before === undefined) return [];
    // Retention shrinks a log, which says nothing about the bytes that were produced.
    return [typeof before !== 'number' || now < before ? unknown([]) : exact((now - before) / seconds)];
  });
  return rates.length === 0 && changes.length > 0 ? unknown([]) : sumOf(rates);
}
