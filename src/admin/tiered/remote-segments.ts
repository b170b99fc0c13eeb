/** The remote segments of one partition, replayed from its events in `__remote_log_metadata`. */
import { type RemoteLogEvent, SegmentState } from '../../protocol/records/remote-log-events.ts';

/** The segments whose upload has finished, and whose deletion has not started. */
export interface RemoteLog {
  readonly bytes: number;
  readonly segments: number;
  /** The first offset of the segments, which can precede the log start offset. Null if there are none. */
  readonly startOffset: number | null;
  /** The last offset of the segments, inclusive. Null if there are none. */
  readonly endOffset: number | null;
  /** The part of `bytes` that is not also local. A segment that is partly local counts in proportion to its offsets. */
  readonly remoteOnlyBytes: number;
  /** The uploads that have started but not finished, oldest first. */
  readonly uploads: readonly Upload[];
  /** The attempts since the last finished upload, including deleted ones. Null unless their offsets still need an upload. */
  readonly attempts: { readonly count: number; readonly firstAgeMs: number; readonly latest: Upload } | null;
}

/** An upload of one segment. */
export interface Upload {
  readonly broker: number;
  readonly startOffset: number;
  /** Inclusive. */
  readonly endOffset: number;
  readonly bytes: number;
  readonly maxTimestampMs: number;
  /** The time since the upload started. */
  readonly ageMs: number;
}

type Started = Omit<Upload, 'ageMs'> & { readonly startedAtMs: number };

export class RemoteSegments {
  readonly #started = new Map<string, Started>();
  readonly #finished = new Map<string, Started>();
  #attempts: { readonly count: number; readonly firstAtMs: number; readonly latest: Started } | undefined;

  apply({ type, value }: Exclude<RemoteLogEvent, { type: 'partitionDelete' }>): void {
    const { id } = value.remoteLogSegmentId;
    if (type === 'segment') {
      // A producer's retry can repeat the record.
      if (this.#started.has(id) || this.#finished.has(id)) return;
      const { brokerId: broker, startOffset, endOffset, segmentSizeInBytes: bytes, maxTimestampMs } = value;
      const latest = { broker, startOffset, endOffset, bytes, maxTimestampMs, startedAtMs: value.eventTimestampMs };
      const { count = 0, firstAtMs = latest.startedAtMs } = this.#attempts ?? {};
      this.#started.set(id, latest);
      this.#attempts = { count: count + 1, firstAtMs, latest };
    } else if (value.remoteLogSegmentState === SegmentState.COPY_FINISHED) {
      const segment = this.#started.get(id);
      if (segment === undefined) return;
      this.#started.delete(id);
      this.#finished.set(id, segment);
      this.#attempts = undefined;
    } else if (value.remoteLogSegmentState !== SegmentState.COPY_STARTED) {
      this.#started.delete(id);
      this.#finished.delete(id);
    }
  }

  /** The offsets from `logStart` up to `localStart` are only in remote storage. */
  summarize(logStart: number, localStart: number, nowMs: number): RemoteLog {
    let bytes = 0;
    let remoteOnlyBytes = 0;
    let first = Number.POSITIVE_INFINITY;
    let last = -1;
    for (const { startOffset, endOffset, bytes: size } of this.#finished.values()) {
      const remoteOnly = Math.min(endOffset + 1, localStart) - startOffset;
      if (remoteOnly > 0 && endOffset >= logStart)
        remoteOnlyBytes += (size * remoteOnly) / (endOffset + 1 - startOffset);
      bytes += size;
      first = Math.min(first, startOffset);
      last = Math.max(last, endOffset);
    }
    const ageOf = (atMs: number) => Math.max(0, nowMs - atMs);
    const uploadOf = ({ startedAtMs, ...rest }: Started): Upload => ({ ...rest, ageMs: ageOf(startedAtMs) });
    // Offsets that another segment covers, or that retention has removed, need no upload.
    const isNeeded = (this.#attempts?.latest.endOffset ?? -1) >= Math.max(last + 1, logStart);
    const attempts = isNeeded ? this.#attempts : undefined;
    return {
      bytes,
      segments: this.#finished.size,
      startOffset: last < 0 ? null : first,
      endOffset: last < 0 ? null : last,
      remoteOnlyBytes: Math.round(remoteOnlyBytes),
      uploads: [...this.#started.values()].map(uploadOf),
      attempts: attempts
        ? { count: attempts.count, firstAgeMs: ageOf(attempts.firstAtMs), latest: uploadOf(attempts.latest) }
        : null,
    };
  }
}
