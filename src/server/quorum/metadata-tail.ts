/**
 * Protects the end of the metadata log from a second process. Apache Kafka, started as broker and controller on a
 * directory in use, opens this log and appends to it before it finds the directory locked and exits. This node holds
 * the lock, so it keeps the last minute of appends in memory, compares them with the file, and restores any that the
 * other process overwrote.
 */
import type { Logger } from '../../base/logger.ts';
import type { Clock } from '../../runtime/runtime.ts';
import type { LogSegment } from '../../storage/segment/log-segment.ts';

/** Longer than Kafka takes between opening the log and finding the directory locked. */
const KEPT_MS = 60_000;
const KEPT_BYTES = 256 * 1024;
/**
 * Small batches are merged into chunks of this size. Every read first compares the chunks with the log, which would
 * take a millisecond with thousands of entries.
 */
const CHUNK_BYTES = 4096;
const CHUNK_MS = 5_000;

interface Written {
  readonly segment: LogSegment;
  readonly position: number;
  readonly bytes: Buffer;
  readonly atMs: number;
}

export class MetadataTail {
  readonly #clock: Clock;
  readonly #logger: Logger;
  #written: Written[] = [];
  #bytes = 0;

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Records that `bytes` were appended at the end of `segment`. */
  note(segment: LogSegment, bytes: Uint8Array): void {
    const atMs = this.#clock.monotonicMs();
    const last = this.#written.at(-1);
    const extendsLast =
      last?.segment === segment && last.bytes.length + bytes.length <= CHUNK_BYTES && atMs - last.atMs < CHUNK_MS;
    if (extendsLast) this.#written.splice(-1, 1, { ...last, bytes: Buffer.concat([last.bytes, bytes]) });
    else this.#written.push({ segment, position: segment.size - bytes.length, bytes: Buffer.from(bytes), atMs });
    this.#bytes += bytes.length;
    while (this.#written.length > 1 && this.#isOld(this.#written[0] as Written, atMs)) {
      this.#bytes -= (this.#written.shift() as Written).bytes.length;
    }
  }

  /** Drops the kept bytes, which no longer match the log after a truncation. */
  forget(): void {
    this.#written = [];
    this.#bytes = 0;
  }

  /** Restores bytes that another process has overwritten, and truncates any that it has added. */
  heal(): void {
    const last = this.#written.at(-1);
    if (last === undefined || !this.#isOverwritten(last.segment)) return;
    this.#logger.error(
      'Another process wrote to __cluster_metadata-0, which this node has locked. Removing the foreign data; ' +
        'do not start Apache Kafka on a directory in use',
    );
    for (const { segment, position, bytes } of this.#written) {
      segment.log.get().writeSync(bytes, 0, bytes.length, position);
    }
    last.segment.log.get().truncateSync(last.segment.size);
  }

  #isOld(entry: Written, nowMs: number): boolean {
    return this.#bytes > KEPT_BYTES || nowMs - entry.atMs > KEPT_MS;
  }

  #isOverwritten(active: LogSegment): boolean {
    if (active.log.get().sizeSync() !== active.size) return true;
    for (const [segment, written] of Map.groupBy(this.#written, (entry) => entry.segment)) {
      if (!holds(segment, written)) return true;
    }
    return false;
  }
}

/** Appends to one segment are contiguous, so one read is enough. */
function holds(segment: LogSegment, written: readonly Written[]): boolean {
  const start = (written[0] as Written).position;
  const last = written.at(-1) as Written;
  const found = Buffer.allocUnsafe(last.position + last.bytes.length - start);
  if (segment.log.get().readSync(found, 0, found.length, start) !== found.length) return false;
  return written.every(
    ({ position, bytes }) =>
      found.compare(bytes, 0, bytes.length, position - start, position - start + bytes.length) === 0,
  );
}
