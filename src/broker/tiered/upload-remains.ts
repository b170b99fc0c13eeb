/**
 * Removes what this broker's failed uploads have left in the store. A request that has timed out, or whose process was
 * killed, may take effect after its segment was finished or deleted, so only the uploader can tell when that is over.
 *
 * Invariant: objects are removed only if the metadata records the deletion of their segment.
 */
import type { Uuid } from '../../base/uuid.ts';
import { SegmentState } from '../../protocol/records/remote-log-events.ts';
import type { RemoteSegment } from '../../storage/remote/remote-segments.ts';
import { INDEXES_OBJECT, LOG_OBJECT, objectKey, removeObjects } from '../../storage/remote/segment-objects.ts';
import type { TieredContext } from './context.ts';

/** The number of task intervals after which a request can no longer take effect. */
const SETTLE_INTERVALS = 10;
/** The metadata does not tell which uploads of an earlier process had failures, so the latest ones are all in doubt. */
const MAX_UPLOADS = 256;

interface Upload {
  readonly segment: RemoteSegment;
  /** The wall-clock time of the upload. */
  readonly timestampMs: number;
  /** The monotonic time since which this broker has sent nothing for it. */
  readonly idleSinceMs: number;
}

export class UploadRemains {
  readonly #services: TieredContext['services'];
  readonly #inProgress = new Set<Uuid>();
  #doubtful = new Set<Upload>();
  #isRunning = false;

  constructor(services: TieredContext['services']) {
    this.#services = services;
  }

  /** Called before an upload is recorded. */
  begin(id: Uuid): void {
    this.#inProgress.add(id);
  }

  /** `doubtful` is the replayed segment, unless its first attempt has succeeded. */
  end(id: Uuid, doubtful: RemoteSegment | undefined): void {
    this.#inProgress.delete(id);
    if (doubtful !== undefined) this.add(doubtful, this.#services.runtime.clock.nowMs());
  }

  /** Called for each upload of this broker that is replayed. */
  add(segment: RemoteSegment, timestampMs: number): void {
    if (this.#inProgress.has(segment.id)) return;
    this.#doubtful.add({ segment, timestampMs, idleSinceMs: this.#services.runtime.clock.monotonicMs() });
    if (this.#doubtful.size < 2 * MAX_UPLOADS) return;
    this.#doubtful = new Set([...this.#doubtful].sort((a, b) => a.timestampMs - b.timestampMs).slice(-MAX_UPLOADS));
  }

  async run(context: TieredContext): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    const { config, runtime } = this.#services;
    const dueMs = runtime.clock.monotonicMs() - SETTLE_INTERVALS * config['remote.log.manager.task.interval.ms'];
    const due = [...this.#doubtful].filter(({ idleSinceMs }) => idleSinceMs <= dueMs);
    for (const upload of due) {
      const subject = `failed uploads to ${context.store.location}`;
      if (!(await context.problems.attempt('delete', subject, () => removeRemains(context, upload.segment)))) break;
      this.#doubtful.delete(upload);
    }
    this.#isRunning = false;
  }
}

/** The objects of a segment that is deleted only later are removed then. */
async function removeRemains(context: TieredContext, segment: RemoteSegment): Promise<void> {
  const { metadata, store } = context;
  await context.checkStore();
  await store.abortUploads(objectKey(segment, ''), [LOG_OBJECT, INDEXES_OBJECT]);
  await metadata.sync(segment.owner);
  const isDeleted = segment.state === SegmentState.DELETE_STARTED || segment.state === SegmentState.DELETE_FINISHED;
  if (isDeleted) await removeObjects(store, segment);
}
