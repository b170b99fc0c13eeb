/** The bytes of an open log file by offset, whether the file is plain or compressed. */
import type { Compression, FollowedFile, FollowedFiles } from '../../../runtime/files/followed-files.ts';
import { compressionOf } from './rotated-names.ts';

export interface Content {
  readonly file: FollowedFile;
  readonly isCompressed: boolean;
  /** Fills `target`, and returns the number of bytes read, which is smaller only at the end. */
  read(target: Buffer, position: number): Promise<number>;
  size(): Promise<number>;
  close(): void;
}

/** A compressed file is corrupt, or is still being written. */
export class IncompleteArchiveError extends Error {}

export function openContent(files: FollowedFiles, path: string): Content {
  const file = files.open(path);
  const compression = compressionOf(path);
  if (compression !== undefined) return new CompressedContent(file, compression);
  return {
    file,
    isCompressed: false,
    read: async (target, position) => file.read(target, position),
    size: async () => file.stat().size,
    close: () => file.close(),
  };
}

export async function readBytes(content: Content, position: number, length: number): Promise<Buffer> {
  const bytes = Buffer.allocUnsafe(length);
  return bytes.subarray(0, await content.read(bytes, position));
}

/** How far before the end the bytes stay available after `size`, so that checking the end needs no second pass. */
const KEPT_BYTES = 4_096;

/** Keeps the bytes from the start of the last read. A read before that decompresses the file from its start again. */
class CompressedContent implements Content {
  readonly file: FollowedFile;
  readonly isCompressed = true;
  readonly #compression: Compression;
  #source: AsyncIterableIterator<Buffer> | undefined;
  #chunks: Buffer[] = [];
  /** The range of the content that `#chunks` holds. */
  #start = 0;
  #end = 0;
  #size: number | undefined;

  constructor(file: FollowedFile, compression: Compression) {
    this.file = file;
    this.#compression = compression;
  }

  async read(target: Buffer, position: number): Promise<number> {
    if (position < this.#start) this.#rewind();
    do this.#dropBefore(position);
    while (this.#end < position + target.length && (await this.#pull()));
    let done = 0;
    let at = this.#start;
    for (const chunk of this.#chunks) {
      done += chunk.copy(target, done, Math.min(chunk.length, Math.max(0, position - at)));
      at += chunk.length;
    }
    return done;
  }

  async size(): Promise<number> {
    while (this.#size === undefined && (await this.#pull())) this.#dropBefore(this.#end - KEPT_BYTES);
    return this.#size as number;
  }

  async #pull(): Promise<boolean> {
    this.#source ??= this.file.decompress(this.#compression);
    const next = await this.#source.next().catch((cause: NodeJS.ErrnoException) => {
      this.#rewind();
      throw cause.syscall === undefined ? new IncompleteArchiveError(cause.message, { cause }) : cause;
    });
    if (next.done) {
      this.#size = this.#end;
      return false;
    }
    this.#chunks.push(next.value);
    this.#end += next.value.length;
    return true;
  }

  #dropBefore(position: number): void {
    for (let first = this.#chunks[0]; first && this.#start + first.length <= position; first = this.#chunks[0]) {
      this.#start += first.length;
      this.#chunks.shift();
    }
  }

  #rewind(): void {
    this.#source?.return?.().catch(() => undefined);
    this.#source = undefined;
    this.#chunks = [];
    this.#start = 0;
    this.#end = 0;
  }

  close(): void {
    this.#rewind();
    this.file.close();
  }
}
