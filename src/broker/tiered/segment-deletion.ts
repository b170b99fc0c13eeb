/** Deletes remote segments. The deletion is recorded first, so that any broker can complete it after a failure. */
import { SegmentState } from '../../protocol/records/remote-log-events.ts';
import type { RemoteSegment } from '../../storage/remote/remote-segments.ts';
import { objectKey, removeObjects } from '../../storage/remote/segment-objects.ts';
import type { TieredContext } from './context.ts';

/** These share their two writes to the metadata topic. */
const SEGMENTS_PER_STEP = 64;

/** The segments belong to one partition. Stops early once `isWanted` returns false. */
export async function deleteSegments(
  context: TieredContext,
  segments: readonly RemoteSegment[],
  isWanted: () => boolean | Promise<boolean>,
): Promise<void> {
  const { metadata, store, deletions, services, logger } = context;
  for (let from = 0; from < segments.length && (await isWanted()); from += SEGMENTS_PER_STEP) {
    const step = segments
      .slice(from, from + SEGMENTS_PER_STEP)
      .filter(({ state }) => state !== SegmentState.DELETE_FINISHED);
    const [first] = step;
    if (first === undefined) continue;
    const { topic, partition } = first.owner;
    const metrics = services.replicas.partitionsOf(topic)[0]?.metrics ?? services.replicas.topicMetrics.elsewhere;
    const complete = new Set(step.filter(({ state }) => state === SegmentState.COPY_FINISHED));
    const remove = async (segment: RemoteSegment): Promise<void> => {
      metrics.remoteDeleteRequests++;
      if (!complete.has(segment)) await store.abortUploads(objectKey(segment, ''));
      await removeObjects(store, segment);
    };
    await metadata.write(
      step.filter(({ state }) => state !== SegmentState.DELETE_STARTED),
      SegmentState.DELETE_STARTED,
    );
    const results = await Promise.allSettled(step.map((segment) => deletions.run(() => remove(segment))));
    const removed = step.filter((_, i) => results[i]?.status === 'fulfilled');
    metrics.remoteDeleteErrors += step.length - removed.length;
    await metadata.write(
      removed.filter(({ state }) => state === SegmentState.DELETE_STARTED),
      SegmentState.DELETE_FINISHED,
    );
    for (const { id, startOffset, endOffset } of removed) {
      logger.info(`Deleted remote segment ${id} of ${topic}-${partition}, with offsets ${startOffset} to ${endOffset}`);
    }
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }
}
