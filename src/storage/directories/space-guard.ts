/**
 * Reserves the last few megabytes of a log directory's disk for the metadata log; without them, not even a topic
 * deletion could be recorded on a full disk. While less than the reserve is free, appends to topics are rejected as if
 * the disk were full.
 *
 * Free space is queried only periodically, by bytes appended, but often enough that the reserve cannot be overrun by
 * much.
 */
import type { Logger } from '../../base/logger.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Files } from '../../runtime/runtime.ts';

/** Enough for some hours of an idle cluster's metadata. */
export const RESERVED_BYTES = 4 * 1024 * 1024;
/**
 * The maximum number of bytes appended between two free space checks, because other processes may also fill the disk.
 */
const MAX_UNCHECKED_BYTES = 64 * 1024 * 1024;
/** More than recovery writes for one segment's indexes. */
const LOW_SPACE_BYTES = 64 * 1024 * 1024;

export class SpaceGuard {
  readonly #files: Pick<Files, 'freeBytesSync'>;
  readonly #directory: string;
  readonly #logger: Logger;
  /** How many bytes may still be appended before the free space is read again. */
  #uncheckedBytes = 0;
  #isRejecting = false;

  constructor(files: Pick<Files, 'freeBytesSync'>, directory: string, logger: Logger) {
    this.#files = files;
    this.#directory = directory;
    this.#logger = logger;
  }

  /** Whether the disk is nearly full. Queries the file system. */
  isLow(): boolean {
    return this.usableBytes() < LOW_SPACE_BYTES;
  }

  /** Throws KAFKA_STORAGE_ERROR if appending `bytes` would use up part of the reserve. */
  admit(bytes: number): void {
    if (bytes > this.#uncheckedBytes) this.#checkFreeSpace(bytes);
    this.#uncheckedBytes -= bytes;
  }

  #checkFreeSpace(bytes: number): void {
    const left = this.usableBytes() - RESERVED_BYTES;
    if (left >= bytes) {
      if (this.#isRejecting)
        this.#logger.info(`Disk space is available again in ${this.#directory}; accepting records`);
      this.#isRejecting = false;
      this.#uncheckedBytes = Math.min(MAX_UNCHECKED_BYTES, Math.max(bytes, Math.floor(left / 2)));
      return;
    }
    this.#uncheckedBytes = 0;
    const text = `The disk of log directory ${this.#directory} is full: less than ${RESERVED_BYTES} bytes are left, which are reserved for metadata`;
    if (!this.#isRejecting) this.#logger.error(`${text}; records are rejected until space is freed`);
    this.#isRejecting = true;
    throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, text);
  }

  /**
   * Returns an unlimited size if the query fails or reports a total size of zero, as some file systems do. The write
   * itself then fails when the disk is full.
   */
  usableBytes(): number {
    try {
      const { totalBytes, usableBytes } = this.#files.freeBytesSync(this.#directory);
      return totalBytes > 0 ? usableBytes : Number.MAX_SAFE_INTEGER;
    } catch {
      return Number.MAX_SAFE_INTEGER;
    }
  }
}
