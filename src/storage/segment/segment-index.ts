/** One index of a segment: a file that is opened and checked when it is first needed, and made anew when it is broken. */
import { join } from 'node:path';
import type { Files } from '../../runtime/runtime.ts';
import { offsetName } from '../file-names.ts';
import type { EntryFile } from './entry-file.ts';

export interface SegmentIndexOptions<Index> {
  readonly suffix: string;
  readonly open: (path: string, isNew: boolean) => Index;
  /** Throws CorruptIndexError when an existing file cannot be this segment's. */
  check(index: Index): void;
}

export class SegmentIndex<Index extends EntryFile = EntryFile> {
  readonly #baseOffset: number;
  readonly #options: SegmentIndexOptions<Index>;
  #directory: string;
  #index: Index | null = null;

  constructor(directory: string, baseOffset: number, options: SegmentIndexOptions<Index>) {
    this.#directory = directory;
    this.#baseOffset = baseOffset;
    this.#options = options;
  }

  get #path(): string {
    return join(this.#directory, offsetName(this.#baseOffset) + this.#options.suffix);
  }

  /** `isNew`: the segment's files do not exist yet, so there is nothing to check. */
  get(isNew: boolean): Index {
    if (this.#index !== null) return this.#index;
    const index = this.#options.open(this.#path, isNew);
    if (!isNew) this.#options.check(index);
    this.#index = index;
    return index;
  }

  /** Replaces the file by an empty index. */
  reset(files: Files): void {
    this.close();
    files.removeSync(this.#path);
    this.#index = this.#options.open(this.#path, true);
  }

  close(): void {
    this.#index?.file.close();
  }

  moved(directory: string): void {
    this.#directory = directory;
    this.#index?.file.moved(this.#path);
  }
}
