/** One index of a segment. The file is opened and validated on first use, and recreated if it is corrupt. */
import { childPath, offsetName } from '../file-names.ts';
import type { EntryFile } from './entry-file.ts';

export interface SegmentIndexOptions<Index> {
  readonly suffix: string;
  readonly open: (path: string, isNew: boolean) => Index;
  /** Throws a CorruptIndexError if an existing file is inconsistent with the segment. */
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
    return childPath(this.#directory, offsetName(this.#baseOffset) + this.#options.suffix);
  }

  /** If `isNew` is true, the segment's files do not exist yet and validation is skipped. */
  get(isNew: boolean): Index {
    if (this.#index !== null) return this.#index;
    const index = this.#options.open(this.#path, isNew);
    if (!isNew) this.#options.check(index);
    this.#index = index;
    return index;
  }

  /** Replaces the file with an empty index. `remove` is called with its path. */
  reset(remove: (path: string) => void): void {
    this.close();
    remove(this.#path);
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
