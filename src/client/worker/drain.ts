/**
 * Brings partitions to a stop before they are given up. The group repeats everything from the first unfinished record,
 * so records that later ones have overtaken may still start for a while. No other record starts.
 */
import type { Deadline } from '../../runtime/scheduling/deadline.ts';
import type { Signal } from '../consumer/signal.ts';
import type { PartitionWork } from './partition-work.ts';

export interface DrainLimits {
  /** Until then, overtaken records start. */
  readonly catchUp: Deadline;
  /** Until then, running handlers are awaited. */
  readonly end: Deadline;
}

export async function drain(works: readonly PartitionWork[], changed: Signal, limits: DrainLimits): Promise<void> {
  const waitWhile = async (isPending: (work: PartitionWork) => boolean, deadline: Deadline): Promise<void> => {
    while (!deadline.passed && works.some((work) => work.isAssigned && isPending(work))) {
      await changed.wait(deadline.leftMs);
    }
  };
  for (const work of works) work.drainOffset ??= work.startedOffset;
  if (!limits.catchUp.passed) await waitWhile(hasOvertakenJobs, limits.catchUp);
  for (const work of works) work.drainOffset = -1;
  await waitWhile(({ active }) => active > 0, limits.end);
}

function hasOvertakenJobs(work: PartitionWork): boolean {
  return !work.isPaused && work.progress().position.offset < Math.min(work.startedOffset, work.drainOffset ?? -1);
}
