/** Visits the partitions of a leader's response in slices, because appending to thousands of logs takes a long time. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { fairSliceMs, TimeSlicer } from '../../runtime/scheduling/time-slicer.ts';
import type { PartitionResponse, ReplicaFetchResponse } from './leader-endpoint.ts';

const MAX_SLICE_PARTITIONS = 512;

/**
 * Yields a promise between two slices, which the caller must await. Errors and diverging epochs are visited in the last
 * slice, so that the caller can act on them before any leadership changes.
 */
export function* visitPartitions(
  time: Pick<Runtime, 'clock' | 'timers'>,
  response: ReplicaFetchResponse,
  visit: (topicId: string, data: PartitionResponse) => void,
): Generator<Promise<void>, void, void> {
  let slicer = new TimeSlicer(time, 1, MAX_SLICE_PARTITIONS);
  const last: [string, PartitionResponse][] = [];
  for (const { topicId, partitions } of response.responses) {
    for (const data of partitions) {
      if (slicer.countItem()) {
        const pausedMs = time.clock.monotonicMs();
        yield slicer.next();
        slicer = new TimeSlicer(time, fairSliceMs(time.clock.monotonicMs() - pausedMs), MAX_SLICE_PARTITIONS);
      }
      if (data.errorCode === ErrorCode.NONE && data.divergingEpoch.epoch < 0) visit(topicId, data);
      else last.push([topicId, data]);
    }
  }
  for (const [topicId, data] of last) visit(topicId, data);
}
