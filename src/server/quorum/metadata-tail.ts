/**
 * Protects the end of the metadata log against a second process. Apache Kafka, started as broker and controller on a
 * directory in use, opens this log and appends to it before it finds the directory locked and gives up. This node holds
 * the lock. It keeps what was appended in the last minute in memory, compares it with the file, and restores it where
 * the other process has overwritten it.
 */
import type { Logger } from '../../base/logger.ts';
import type { Clock } from '../../runtime/runtime.ts';
import type { LogSegment } from '../../storage/segment/log-segment.ts';

/** Longer than Kafka takes from opening the log to finding the lock taken. */
const KEPT_MS = 60_000;
const KEPT_BYTES = 256 * 1024;
/** Small batches are kept together: the log is compared before it is read, and thousands of pieces take a millisecond. */
const PIECE_BYTES = 4096;
const PIECE_MS = 5_000;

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
    const isOfLast =
      last?.segment === segment && last.bytes.length + bytes.length <= PIECE_BYTES && atMs - last.atMs < PIECE_MS;
    if (isOfLast) this.#written.splice(-1, 1, { ...last, bytes: Buffer.concat([last.bytes, bytes]) });
    else this.#written.push({ segment, position: segment.size - bytes.length, bytes: Buffer.from(bytes), atMs });
    this.#bytes += bytes.length;
    while (this.#written.length > 1 && this.#isOld(this.#written[0] as Written, atMs)) {
      this.#bytes -= (this.#written.shift() as Written).bytes.length;
    }
  }

  /** The log was truncated, so that the kept bytes no longer match it. */
  forget(): void {
    this.#written = [];
    this.#bytes = 0;
  }

  /** Restores bytes that another process has overwritten, and truncates those that it has added. */
  heal(): void {
    const last = this.#written.at(-1);
    if (last === undefined || !this.#isDamaged(last.segment)) return;
    this.#logger.error(
      'Another process has written into __cluster_metadata-0, which this node has locked. Its bytes are taken out; ' +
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

  #isDamaged(active: LogSegment): boolean {
    if (active.log.get().sizeSync() !== active.size) return true;
    for (const [segment, written] of Map.groupBy(this.#written, (entry) => entry.segment)) {
      if (!holds(segment, written)) return true;
    }
    return false;
  }
}

/** Appends to one segment are contiguous, so that one read is enough. */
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
