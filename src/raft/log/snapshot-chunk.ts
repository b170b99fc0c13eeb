/**
 * A range of a snapshot file for a FetchSnapshot response. The file is opened only when the response is encoded or sent,
 * and a send keeps its own descriptor. A snapshot never changes, so the range needs no check for truncation.
 */
import type { RecordsSource } from '../../protocol/schema.ts';
import type { FileHandle, FileRange, Files } from '../../runtime/runtime.ts';

export class SnapshotChunk implements RecordsSource {
  readonly sizeInBytes: number;
  readonly #files: Files;
  readonly #path: string;
  readonly #position: number;

  constructor(files: Files, path: string, position: number, sizeInBytes: number) {
    this.#files = files;
    this.#path = path;
    this.#position = position;
    this.sizeInBytes = sizeInBytes;
  }

  copyTo(target: Uint8Array, position: number): void {
    const file = this.#files.openSync(this.#path, 'r');
    try {
      const got = file.readSync(target, position, this.sizeInBytes, this.#position);
      if (got < this.sizeInBytes)
        throw new Error(`${this.#path} ended at ${this.#position + got} while it was being read`);
    } finally {
      file.close();
    }
  }

  lend(): FileRange {
    const handle = this.#files.openSync(this.#path, 'r');
    return {
      handle,
      position: this.#position,
      size: this.sizeInBytes,
      check: () => {},
      load: loaderFor(handle),
      release: () => handle.close(),
    };
  }
}

/** Loads each part at most once, because some file systems report even bytes that were just read as not cached. */
function loaderFor(handle: FileHandle): FileRange['load'] {
  let loadedTo = 0;
  let loading: Promise<void> | null = null;
  const ended = (): void => {
    loading = null;
  };
  return (position, length) => {
    if (position + length <= loadedTo) return loading;
    loadedTo = position + length;
    if (handle.isCached?.(position, length) !== false) return null;
    loading = handle.read(Buffer.allocUnsafe(length), 0, length, position).then(ended, ended);
    return loading;
  };
}
