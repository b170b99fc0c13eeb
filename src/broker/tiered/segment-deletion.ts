/** Deletes remote segments. The deletion is recorded first, so that any broker can complete it after a failure. */
import { chunksOf } from '../../base/lists.ts';
import { SegmentState } from '../../protocol/records/remote-log-events.ts';
import type { RemoteSegment } from '../../storage/remote/remote-segments.ts';
import { INDEXES_OBJECT, LOG_OBJECT, objectKey, removeObjects } from '../../storage/remote/segment-objects.ts';
import type { TieredContext } from './context.ts';

/** These share their two writes to the metadata topic. */
const SEGMENTS_PER_STEP = 64;
/** A store that has hung may still perform requests that timed out, so abandoned uploads are removed again after this. */
const LATE_REQUEST_MS = 10_000;

/** When the objects of each abandoned upload were first removed, or null if they have not been yet. */
const abandoned = new WeakMap<RemoteSegment, number | null>();

/** The segments belong to one partition. Stops early once `isWanted` returns false. */
export async function deleteSegments(
  context: TieredContext,
  segments: readonly RemoteSegment[],
  isWanted: () => boolean | Promise<boolean>,
): Promise<void> {
  const { metadata, store, deletions, services, logger } = context;
  const { clock } = services.runtime;
  const isWaiting = (segment: RemoteSegment): boolean =>
    clock.monotonicMs() - (abandoned.get(segment) ?? Number.NEGATIVE_INFINITY) < LATE_REQUEST_MS;
  const due = segments.filter((segment) => !isWaiting(segment));
  for (const some of chunksOf(due, SEGMENTS_PER_STEP)) {
    const step = some.filter(({ state }) => state !== SegmentState.DELETE_FINISHED);
    const [first] = step;
    if (first === undefined) continue;
    // Another store would report the objects as removed.
    await context.checkStore();
    // The check can take long, and nothing fences the write of a broker that has lost its leadership.
    if (!(await isWanted())) return;
    const { topic, partition } = first.owner;
    const metrics = services.replicas.partitionsOf(topic)[0]?.metrics ?? services.replicas.topicMetrics.elsewhere;
    const complete = new Set(step.filter(({ state }) => state === SegmentState.COPY_FINISHED));
    for (const segment of step) if (segment.state === SegmentState.COPY_STARTED) abandoned.set(segment, null);
    const unfinished = new Set(step.filter(({ state }) => state === SegmentState.COPY_STARTED));
    const remove = async (segment: RemoteSegment): Promise<void> => {
      metrics.remoteDeleteRequests++;
      if (!complete.has(segment)) await store.abortUploads(objectKey(segment, ''), [LOG_OBJECT, INDEXES_OBJECT]);
      await removeObjects(store, segment);
      if (abandoned.get(segment) === null) abandoned.set(segment, clock.monotonicMs());
    };
    await metadata.write(
      step.filter(({ state }) => state !== SegmentState.DELETE_STARTED),
      SegmentState.DELETE_STARTED,
    );
    const results = await Promise.allSettled(step.map((segment) => deletions.run(() => remove(segment))));
    const removed = step.filter((segment, i) => results[i]?.status === 'fulfilled' && !isWaiting(segment));
    metrics.remoteDeleteErrors += results.filter(({ status }) => status === 'rejected').length;
    await metadata.write(
      removed.filter(({ state }) => state === SegmentState.DELETE_STARTED),
      SegmentState.DELETE_FINISHED,
    );
    for (const segment of removed) {
      const offsets = `with offsets ${segment.startOffset} to ${segment.endOffset}`;
      const what = unfinished.has(segment) ? 'the unfinished upload' : 'remote segment';
      logger.info(`Deleted ${what} ${segment.id} of ${topic}-${partition}, ${offsets}`);
    }
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }
}
