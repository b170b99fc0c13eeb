/**
 * Reads a tracked file in chunks. A chunk is used only if the file still has the expected head, and the expected bytes
 * before the cursor.
 */
import { Newlines } from '../../../base/newlines.ts';
import type { Clock } from '../../../runtime/runtime.ts';
import { type Content, readBytes } from './content.ts';
import type { FileTracker } from './file-tracker.ts';
import { type Cursor, checkedBytesBefore, crc32, FINGERPRINT_BYTES, headOf, startsWithHead } from './fingerprint.ts';
import { type LineFormats, markOf } from './line-format.ts';
import type { OpenFiles } from './open-files.ts';
import { isDenied } from './rotation-plan.ts';
import type { FollowSettings, Settings } from './settings.ts';
import type { TrackedFile } from './tracked-file.ts';

export const CHUNK_BYTES = 512 * 1024;
/** A line that is longer than the buffer is handled in parts. The buffer holds at least two records. */
const MIN_BUFFER_BYTES = 2 << 20;
/** How long a rotated file must be unchanged before its last line counts as complete without a line ending. */
const ROTATED_QUIET_MS = 1_000;
/** How long a new generation waits for the partial line of a rotated file that is still growing. */
const MAX_ROTATED_WAIT_MS = 3_000;

export interface ReaderOptions {
  readonly settings: Settings;
  readonly formats: LineFormats;
  readonly clock: Clock;
  readonly tracker: FileTracker;
  readonly openFiles: OpenFiles;
}

type ChunkReaderOptions = Pick<ReaderOptions, 'clock' | 'tracker' | 'openFiles'> & {
  readonly settings: FollowSettings;
};

/** The bytes of a file in the buffer. */
export interface Chunk {
  readonly start: number;
  readonly end: number;
  /** The file offset of the buffer's first byte. */
  readonly base: number;
  readonly isAtEnd: boolean;
  readonly isFull: boolean;
}

export class ChunkReader {
  buffer = Buffer.alloc(0);
  newlines = new Newlines(this.buffer);
  readonly #options: ChunkReaderOptions;

  constructor(options: ChunkReaderOptions) {
    this.#options = options;
  }

  /** Returns how far each generation may be read now. */
  ends(files: readonly TrackedFile[]): number[] {
    const { settings, openFiles } = this.#options;
    // A writer finishes one file before it starts the next, so the size of the newer file must be taken first.
    if (!settings.once) for (const file of files.toReversed()) openFiles.refresh(file);
    return files.map(({ size }) => size);
  }

  /** Whether the file's last line is complete even without a line ending. */
  isFinished(file: TrackedFile): boolean {
    const { settings, clock } = this.#options;
    const quietMs = clock.monotonicMs() - file.activeAtMs;
    const hasSuccessor = file !== file.log.files.at(-1);
    // Until its successor has content, a rotated file may still be the one that is written.
    return (
      file.content?.isCompressed ||
      (file.hasMoved && hasSuccessor && quietMs >= ROTATED_QUIET_MS) ||
      ((file.hasMoved || hasSuccessor) && quietMs >= Math.max(settings.idleTimeoutMs, ROTATED_QUIET_MS))
    );
  }

  /** Whether the next generation must wait for the rest of the file's last line. */
  holdsBack(file: TrackedFile, next: TrackedFile): boolean {
    return file.hasMoved && this.#options.clock.monotonicMs() - next.foundAtMs < MAX_ROTATED_WAIT_MS;
  }

  /** Makes room for two lines of this size. */
  reserve(maxLineBytes: number): void {
    const bytes = Math.max(MIN_BUFFER_BYTES, 2 * maxLineBytes) + FINGERPRINT_BYTES;
    if (this.buffer.length >= bytes) return;
    this.buffer = Buffer.allocUnsafeSlow(bytes);
    this.newlines = new Newlines(this.buffer);
  }

  /** Returns the cursor for an offset in the buffer. */
  cursorAt(file: TrackedFile, { base }: Chunk, at: number, isInLine: boolean): Cursor {
    const checked = this.buffer.subarray(at - checkedBytesBefore(base + at, file.head), at);
    return { position: base + at, checksum: crc32(checked), isInLine };
  }

  /** Ends the reading of a file that was marked as being read. */
  release(file: TrackedFile): void {
    file.isBeingRead = false;
    this.#options.openFiles.release(file);
    if (file.isMisplaced) this.#options.tracker.misplaced(file);
  }

  /** Returns undefined if the file cannot be read now. */
  async read(file: TrackedFile, { position, checksum }: Cursor, end: number, want: number): Promise<Chunk | undefined> {
    const { tracker, openFiles } = this.#options;
    const start = checkedBytesBefore(position, file.head);
    const target = this.buffer.subarray(0, start + Math.max(0, Math.min(want, end - position)));
    const base = position - start;
    try {
      const content = openFiles.open(file);
      const count = (await content?.read(target, base)) ?? 0;
      const isExpected = count >= start && crc32(target.subarray(0, start)) === checksum;
      // The head is checked after the read, because the file can be truncated at any time.
      if (content === undefined || !isExpected || !(await this.#checkHead(file, content))) {
        file.isMisplaced = true;
        return undefined;
      }
      tracker.unreadable.delete(file.path);
      if (count < target.length) file.size = base + count;
      file.verifiedSize = Math.max(file.verifiedSize, count < target.length ? 0 : end);
      const isAtEnd = count < target.length || base + count >= end;
      return { start, end: count, base, isAtEnd, isFull: count === this.buffer.length };
    } catch (error) {
      // The tracker closes a file when it has found its new place.
      if (file.content === undefined && !isDenied(error) && (error as NodeJS.ErrnoException).syscall !== 'open')
        return undefined;
      tracker.reportUnreadable(file.path || file.name, error);
      openFiles.close(file);
      // Later generations must not wait for a file that may never be readable again.
      if (isDenied(error) || this.#options.settings.once) file.size = position;
      return undefined;
    }
  }

  async #checkHead(file: TrackedFile, content: Content): Promise<boolean> {
    if (content.isCompressed) return true;
    const { head } = file;
    const bytes = await readBytes(content, head.origin, FINGERPRINT_BYTES);
    if (!startsWithHead(bytes, head)) return false;
    // The head of an earlier release has no mark.
    if (bytes.length > head.length || markOf(bytes) !== undefined) file.head = headOf(bytes, head.origin, head.mark);
    return true;
  }
}
