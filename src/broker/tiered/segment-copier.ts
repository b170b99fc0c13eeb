/**
 * Copies a leader's closed segments to remote storage, oldest first and one at a time.
 *
 * Invariants: only records below the last stable offset are copied. An upload is recorded before its first byte is sent,
 * so that it can be cleaned up, and is recorded as finished only after the store holds all of it.
 */
import { backoffMs } from '../../base/backoff.ts';
import { randomUuid } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { SegmentState } from '../../protocol/records/remote-log-events.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import { offsetName } from '../../storage/file-names.ts';
import { isOffloading } from '../../storage/log/log-config.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import type { RemoteSegment } from '../../storage/remote/remote-segments.ts';
import { removeObjects } from '../../storage/remote/segment-objects.ts';
import { SegmentUpload } from '../../storage/remote/segment-upload.ts';
import type { LogSegment } from '../../storage/segment/log-segment.ts';
import { floorSegment } from '../../storage/segment/segment-read.ts';
import type { TieredLog } from './tiered-log.ts';

export class SegmentCopier {
  /** The id of the segment that is being uploaded. */
  uploadId: string | null = null;
  readonly #tiered: TieredLog;
  /** Reading a corrupt segment again on every attempt would only load the disk. */
  readonly #corrupt = new WeakMap<LogSegment, unknown>();
  #isRunning = false;

  constructor(tiered: TieredLog) {
    this.#tiered = tiered;
  }

  /** Copies all segments that are due. The metadata must have been read since this broker became the leader. */
  async run(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    const { context, partition } = this.#tiered;
    const { leaderEpoch } = partition;
    const isWanted = (): boolean =>
      this.#tiered.isLeading && partition.leaderEpoch === leaderEpoch && isOffloading(partition.log.config);
    try {
      while (isWanted() && (await this.#copyNext(isWanted))) context.problems.succeeded('copy', partition.name);
    } catch (error) {
      if (isWanted()) this.#failed(error);
    } finally {
      this.#isRunning = false;
      this.uploadId = null;
      if (!isWanted()) context.problems.forget(partition.name, 'copy');
    }
  }

  /** Returns false if no segment is due, or the upload was given up. */
  async #copyNext(isWanted: () => boolean): Promise<boolean> {
    const { context, log, partition } = this.#tiered;
    const { runtime } = context.services;
    const index = floorSegment(log.segments, this.#tiered.copiedEnd());
    const [segment, next] = log.segments.slice(index, index + 2);
    if (segment === undefined || next === undefined || next.baseOffset > log.lastStableOffset) return false;
    if (!isDue(log, index, runtime.clock.nowMs())) return false;
    if (this.#corrupt.has(segment)) throw this.#corrupt.get(segment);
    const id = randomUuid((size) => runtime.random.bytes(size));
    const upload = new SegmentUpload(runtime.files, log, [segment, next], id);
    const isCurrent = (): boolean => isWanted() && partition.log === log && upload.isCurrent;
    try {
      await context.copies.run(() => log.flush().then(() => upload.checkRecords()));
    } catch (error) {
      if (!isCurrent()) return false;
      if (error instanceof KafkaError && error.code === ErrorCode.CORRUPT_MESSAGE) this.#corrupt.set(segment, error);
      throw error;
    }
    if (!isCurrent()) return false;
    this.uploadId = id;
    if (!(await this.#copy(upload, isCurrent))) return false;
    partition.metrics.remoteCopyBytes += segment.size;
    context.logger.info(
      `Copied ${offsetName(segment.baseOffset)}.log of ${log.name} to remote storage as segment ${id}`,
    );
    return this.#tiered.copiedEnd(next.baseOffset) >= next.baseOffset;
  }

  /** Returns true once the upload is recorded as finished. */
  async #copy(upload: SegmentUpload, isCurrent: () => boolean): Promise<boolean> {
    const { metadata, remains } = this.#tiered.context;
    const { id } = upload.remote;
    let doubtful: RemoteSegment | undefined;
    remains.begin(id);
    try {
      await metadata.write([upload.remote], SegmentState.COPY_STARTED);
      doubtful = this.#tiered.segments.get(id);
      const isFinished = await this.#finish(upload, isCurrent);
      if (isFinished && upload.attempts === 1) doubtful = undefined;
      return isFinished;
    } finally {
      remains.end(id, doubtful);
    }
  }

  async #finish(upload: SegmentUpload, isCurrent: () => boolean): Promise<boolean> {
    const { context, owner } = this.#tiered;
    const { metadata, store } = context;
    const { remote } = upload;
    const state = (): number | undefined => this.#tiered.segments.get(remote.id)?.state;
    // A later leader deletes an upload that it has replaced, possibly before the objects arrive.
    const isOwn = (): boolean => state() === SegmentState.COPY_STARTED;
    const isUploaded = await this.#retry(
      () => isCurrent() && isOwn(),
      () => context.copies.run(() => this.#upload(upload, isCurrent)),
    );
    const record = async (): Promise<void> => {
      await metadata.sync(owner);
      if (isOwn()) await metadata.write([remote], SegmentState.COPY_FINISHED);
    };
    // A write that has failed may still take effect, so the objects must stay.
    if (isUploaded && !(await this.#retry(isCurrent, record))) return false;
    if (state() === SegmentState.COPY_FINISHED) return true;
    if (!isUploaded || !isOwn()) await removeObjects(store, remote).catch(() => {});
    return false;
  }

  async #upload(upload: SegmentUpload, isCurrent: () => boolean): Promise<void> {
    const { context, partition } = this.#tiered;
    const { services, store, settings, copyQuota } = context;
    const admit = async (bytes: number): Promise<void> => {
      for (let wait = copyQuota.wait(); wait !== null && isCurrent(); wait = copyQuota.wait()) await wait;
      if (!isCurrent()) throw new KafkaError(ErrorCode.NOT_LEADER_OR_FOLLOWER, 'the upload is no longer needed');
      copyQuota.record(bytes);
    };
    partition.metrics.remoteCopyRequests++;
    await context.checkStore();
    const nowMs = services.runtime.clock.nowMs();
    return upload.run({ store, admit, chunkBytes: settings.chunkBytes, brokerId: services.nodeId, nowMs });
  }

  /** Retries keep the segment's id, so an outage adds no records to the metadata. Returns false if it gives up. */
  async #retry(isWanted: () => boolean, work: () => Promise<void>): Promise<boolean> {
    const { config, runtime } = this.#tiered.context.services;
    const backoff = {
      firstMs: config['remote.log.manager.task.retry.backoff.ms'],
      maxMs: Math.min(
        config['remote.log.manager.task.retry.backoff.max.ms'],
        config['remote.log.manager.task.interval.ms'],
      ),
    };
    for (let failures = 0; isWanted(); failures++) {
      try {
        await work();
        return true;
      } catch (error) {
        if (!isWanted()) break;
        this.#failed(error);
        await pause(runtime, backoffMs(backoff, failures), { unref: true });
      }
    }
    return false;
  }

  #failed(error: unknown): void {
    const { context, partition } = this.#tiered;
    partition.metrics.remoteCopyErrors++;
    context.problems.failed('copy', partition.name, error);
  }
}

/** Reports whether the segment at `index` has reached `remote.copy.lag.ms` or `remote.copy.lag.bytes`. */
function isDue({ config, segments }: UnifiedLog, index: number, nowMs: number): boolean {
  const lagMs = config.remoteCopyLagMs === -1 ? config.localRetentionMs : config.remoteCopyLagMs;
  const lagBytes = config.remoteCopyLagBytes === -1 ? config.localRetentionBytes : config.remoteCopyLagBytes;
  if (lagMs === 0 || lagBytes === 0) return true;
  const ageMs = nowMs - (segments[index] as LogSegment).largestTimestampMs;
  if (lagMs > 0 && (ageMs < 0 || ageMs >= lagMs)) return true;
  return lagBytes > 0 && segments.slice(index + 1).reduce((sum, { size }) => sum + size, 0) >= lagBytes;
}
