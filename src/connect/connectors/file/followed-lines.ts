/**
 * Reads the lines of one growing file with the log collector's file access and fingerprints. It follows a rotation by
 * rename or by truncation while it runs. Java's offset is only a position, so a restart can verify no more than that.
 */
import { KtsError } from '../../../base/kts-error.ts';
import type { FollowedFiles } from '../../../runtime/files/followed-files.ts';
import { type Content, openContent, readBytes } from '../../../sources/tail/content.ts';
import {
  cursorAt,
  FINGERPRINT_BYTES,
  type Fingerprint,
  findOrigin,
  headOf,
  matchContent,
} from '../../../sources/tail/fingerprint.ts';

const CHUNK_BYTES = 256 * 1024;
const MAX_LINE_BYTES = 16 << 20;
const [LF, CR] = [10, 13];

export interface Line {
  readonly text: string;
  /** The position after the line's terminator. */
  readonly end: number;
}

/** As in Java, a line ends with LF, CR LF or CR. A final CR waits for the next byte unless the file is complete. */
function splitLines(bytes: Buffer, position: number, maxLines: number, isComplete: boolean): Line[] {
  const lines: Line[] = [];
  let start = 0;
  const find = (byte: number) => {
    const at = bytes.indexOf(byte, start);
    return at < 0 ? bytes.length : at;
  };
  for (let lf = -1, cr = -1; lines.length < maxLines; ) {
    if (lf < start) lf = find(LF);
    if (cr < start) cr = find(CR);
    const at = Math.min(lf, cr);
    if (at === bytes.length || (at === cr && at + 1 === bytes.length && !isComplete)) break;
    const text = bytes.toString('utf8', start, at);
    start = at + (at === cr && bytes[at + 1] === LF ? 2 : 1);
    lines.push({ text, end: position + start });
  }
  if (isComplete && start < bytes.length && lines.length < maxLines) {
    lines.push({ text: bytes.toString('utf8', start), end: position + bytes.length });
  }
  return lines;
}

export class FollowedLines {
  /** Where the next line starts. */
  position: number;
  readonly #files: FollowedFiles;
  readonly #path: string;
  readonly #warn: (message: string) => void;
  #content: Content | undefined;
  #fingerprint: Fingerprint | undefined;

  constructor(files: FollowedFiles, path: string, position: number, warn: (message: string) => void) {
    this.#files = files;
    this.#path = path;
    this.position = position;
    this.#warn = warn;
  }

  get isOpen(): boolean {
    return this.#content !== undefined;
  }

  /** Returns no lines if the file is missing or has no complete line after the position. */
  async read(maxLines: number): Promise<Line[]> {
    const content = this.#content ?? (await this.#open());
    if (content === undefined) return [];
    const current = this.#files.stat(this.#path);
    // The writer may append to a renamed file until it has written to the new one.
    const isReplaced = current !== undefined && current.size > 0 && current.inode !== content.file.stat().inode;
    if (this.position === 0) this.position = await findOrigin(content, 1);
    const lines = await this.#readLines(content, maxLines, isReplaced);
    const last = lines.at(-1);
    const next = last && (await this.#fingerprintAt(content, last.end));
    // Verifying after all reads also covers a truncation during them.
    if (this.#fingerprint !== undefined && (await matchContent(content, this.#fingerprint)) !== 'full') {
      this.#warn(`${this.#path} was truncated or overwritten; reading it from its start`);
      return this.#restart(maxLines);
    }
    if (next === undefined) return isReplaced ? this.#restart(maxLines) : [];
    this.#moveTo(next);
    return lines;
  }

  #restart(maxLines: number): Promise<Line[]> {
    this.close();
    this.position = 0;
    this.#fingerprint = undefined;
    return this.read(maxLines);
  }

  async #fingerprintAt(content: Content, position: number): Promise<Fingerprint> {
    const origin = this.#fingerprint?.head.origin ?? Math.min(position, await findOrigin(content, 1));
    const head = headOf(await readBytes(content, origin, Math.min(FINGERPRINT_BYTES, position - origin)), origin);
    return { head, cursor: await cursorAt(content, head, position) };
  }

  #moveTo(fingerprint: Fingerprint): void {
    this.#fingerprint = fingerprint;
    this.position = fingerprint.cursor.position;
  }

  async #readLines(content: Content, maxLines: number, isReplaced: boolean): Promise<Line[]> {
    const unreadBytes = Math.max(0, (await content.size()) - this.position);
    for (let length = CHUNK_BYTES; ; length *= 4) {
      const bytes = await readBytes(content, this.position, Math.min(length, unreadBytes));
      const isAtEnd = length >= unreadBytes;
      const lines = splitLines(bytes, this.position, maxLines, isReplaced && isAtEnd);
      if (lines.length > 0 || isAtEnd) return lines;
      if (length >= MAX_LINE_BYTES) {
        throw new KtsError(
          `the line at position ${this.position} of ${this.#path} is longer than ${MAX_LINE_BYTES} bytes`,
          {
            hint: "stop the connector and set its offset to the next line's position",
          },
        );
      }
    }
  }

  async #open(): Promise<Content | undefined> {
    if (this.#files.stat(this.#path) === undefined) return undefined;
    const content = openContent(this.#files, this.#path);
    this.#content = content;
    if (this.position > (await content.size())) {
      this.#warn(`${this.#path} is shorter than its offset ${this.position}; reading it from its start`);
      this.position = 0;
    }
    if (this.position > 0) this.#moveTo(await this.#fingerprintAt(content, await this.#lineStart(content)));
    return content;
  }

  /** Java's worker counts characters instead of bytes, so its offset in a file that is not ASCII may be inside a line. */
  async #lineStart(content: Content): Promise<number> {
    let end = this.position;
    for (let found = -1; end > 0 && found < 0; ) {
      const from = Math.max(0, end - CHUNK_BYTES);
      found = (await readBytes(content, from, end - from)).findLastIndex((byte) => byte === LF || byte === CR);
      end = from + found + 1;
    }
    if (end < this.position)
      this.#warn(`the offset ${this.position} is inside a line of ${this.#path}; reading from position ${end}`);
    return end;
  }

  close(): void {
    this.#content?.close();
    this.#content = undefined;
  }
}
