/**
 * A sparse index of fixed-size entries in ascending order, like Kafka's .index and .timeindex files. It consists of
 * entries on disk and an unwritten tail in memory. Only the active segment has a tail, which is written when it exceeds
 * a limit and on roll, flush and close. Memory per partition is therefore bounded, and the file is never padded with
 * zeros. Padding left by an unclean Kafka shutdown is detected and trimmed.
 *
 * The file may have fewer entries than the log would allow, because any subset is valid, but never wrong ones.
 */
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { FileChange } from '../../runtime/runtime.ts';
import type { FilePool, PooledFile } from '../file-pool.ts';

const MAX_TAIL_ENTRIES = 512;
const NO_BYTES = Buffer.alloc(0);

/** The index is inconsistent with its log and must be rebuilt from the records. */
export class CorruptIndexError extends Error {
  override readonly name = 'CorruptIndexError';
}

export abstract class EntryFile {
  readonly file: PooledFile;
  readonly entrySize: number;
  /** While set, the tail grows instead of being written, because the disk is slow. */
  keepsTail = false;
  /** The number of entries in the file, or -1 until the file has been read. */
  #onDisk = -1;
  #tail: Buffer | null = null;
  #tailEntries = 0;
  /** The cached block that held the most recently located on-disk entry. */
  #block: IndexBlock | null = null;
  /** The buffer that contains the entry found by `locate`. */
  protected view: Buffer = NO_BYTES;

  constructor(pool: FilePool, path: string, entrySize: number, isNew: boolean) {
    this.file = pool.file(path, 'create');
    this.entrySize = entrySize;
    if (isNew) this.#onDisk = 0;
  }

  /** Reports whether the bytes at `at` in `view` are an entry rather than the zero padding of a preallocated file. */
  protected abstract isEntry(at: number): boolean;

  /** Drops every entry with an offset >= `offset`. */
  abstract truncateTo(offset: number): void;

  get entries(): number {
    return this.#diskEntries() + this.#tailEntries;
  }

  /** The number of entries not yet written to the file. */
  get unwritten(): number {
    return this.#tailEntries;
  }

  /** Index of the first entry that is still in memory. */
  protected get firstInMemory(): number {
    return this.#diskEntries();
  }

  /** Makes entry `index` readable in `view` and returns its position there. Valid until the next call on any index. */
  protected locate(index: number): number {
    const onDisk = this.#diskEntries();
    if (index >= onDisk) {
      this.view = this.#tail as Buffer;
      return (index - onDisk) * this.entrySize;
    }
    let block = this.#block;
    if (!block?.holds(this, index)) {
      block = findBlock(this, index) ?? this.#loadBlock(index, onDisk);
      this.#block = block;
    }
    this.view = block.bytes;
    return (index - block.first) * this.entrySize;
  }

  /** Reserves an entry at the end, and returns the position in `view` at which to write it. */
  protected extend(): number {
    this.#diskEntries();
    // A small index is written more often, so that tools which read the file of an active segment find entries in it.
    if (this.#tailEntries >= Math.min(MAX_TAIL_ENTRIES, this.#onDisk + 1) && !this.keepsTail) this.#tryWrite();
    const need = (this.#tailEntries + 1) * this.entrySize;
    if (this.#tail === null || this.#tail.length < need) {
      const grown = Buffer.allocUnsafeSlow(Math.max(8, this.#tailEntries * 4) * this.entrySize);
      this.#tail?.copy(grown, 0, 0, this.#tailEntries * this.entrySize);
      this.#tail = grown;
    }
    this.view = this.#tail;
    return this.#tailEntries++ * this.entrySize;
  }

  /**
   * Writes the tail to the file. On failure the tail stays in memory, and the next attempt writes it to the same
   * position.
   */
  write(): void {
    if (this.#tailEntries === 0) return;
    const onDisk = this.#diskEntries();
    this.file.get().writeSync(this.#tail as Buffer, 0, this.#tailEntries * this.entrySize, onDisk * this.entrySize);
    this.#tailWritten();
  }

  /**
   * Returns the change by which a thread completes the file, or null if no file is needed. No entry may be added or
   * removed until the change has failed or `written` has been called.
   */
  planWrite(): { readonly change: FileChange; readonly written: () => void } | null {
    const { path } = this.file;
    const bytes = (this.#tail ?? NO_BYTES).subarray(0, this.#tailEntries * this.entrySize);
    const position = this.#diskEntries() * this.entrySize;
    const written = (): void => {
      this.file.mode = 'rw';
      this.#tailWritten();
    };
    return { change: bytes.length > 0 ? { kind: 'write', path, bytes, position } : { kind: 'create', path }, written };
  }

  #tailWritten(): void {
    forgetBlocks(this);
    this.#onDisk += this.#tailEntries;
    this.#tailEntries = 0;
  }

  // The records are already in their file when an entry is added, so a full disk must not fail the append. The tail
  // grows instead.
  #tryWrite(): void {
    try {
      this.write();
    } catch {
      // The next roll, flush or close hits the same error at a point where the caller can handle it.
    }
  }

  /** Creates the file if it does not exist yet, and leaves it closed. */
  create(): void {
    if (this.file.mode !== 'create') return;
    this.file.get();
    this.file.close();
  }

  /** Writes all entries to the file and frees the tail. Called when the segment becomes inactive. */
  seal(): void {
    this.write();
    // As in Kafka, an index without entries is an empty file.
    if (this.entries === 0) this.file.get();
    this.#tail = null;
  }

  truncateToEntries(count: number): void {
    const onDisk = this.#diskEntries();
    if (count >= onDisk) {
      this.#tailEntries = Math.min(this.#tailEntries, count - onDisk);
      return;
    }
    forgetBlocks(this);
    this.file.get().truncateSync(count * this.entrySize);
    this.#onDisk = count;
    this.#tailEntries = 0;
  }

  /** Syncs the file in the thread pool. The tail must already have been written. */
  sync(): Promise<void> {
    return this.file.get().sync();
  }

  #loadBlock(index: number, onDisk: number): IndexBlock {
    const block = freeBlock();
    const perBlock = Math.floor(block.bytes.length / this.entrySize);
    const first = index - (index % perBlock);
    const count = Math.min(perBlock, onDisk - first);
    const got = this.file.get().readSync(block.bytes, 0, count * this.entrySize, first * this.entrySize);
    if (got < count * this.entrySize) throw new CorruptIndexError(`Index file ${this.file.path} ends early`);
    block.first = first;
    block.count = count;
    block.owner = this;
    return block;
  }

  #diskEntries(): number {
    return this.#onDisk >= 0 ? this.#onDisk : this.#open();
  }

  /** Counts the entries of an existing file, ignoring trailing zero padding. */
  #open(): number {
    const bytes = this.file.get().sizeSync();
    if (bytes % this.entrySize !== 0) {
      throw new CorruptIndexError(
        `Index file ${this.file.path} is corrupt, found ${bytes} bytes which is neither positive nor a multiple of ${this.entrySize}`,
      );
    }
    const slots = bytes / this.entrySize;
    this.#onDisk = slots;
    try {
      if (slots > 0 && !this.isEntry(this.locate(slots - 1))) this.#cutPadding(slots);
    } catch (error) {
      this.#onDisk = -1;
      throw error;
    }
    return this.#onDisk;
  }

  #cutPadding(slots: number): void {
    let low = 0;
    let high = slots - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.isEntry(this.locate(middle))) low = middle + 1;
      else high = middle;
    }
    this.truncateToEntries(low);
  }
}

/** The error for an offset that does not fit into the index. The caller should have rolled the segment first. */
export function indexOverflow(path: string, offset: number): KafkaError {
  return new KafkaError(-1, `Offset ${offset} does not fit into index ${path}`);
}

const BLOCK_BYTES = 4096;
const MAX_BLOCKS = 32;

/**
 * A cached block with entries `first` to `first + count` of an index. All indexes share one cache: a binary search ends
 * with many reads of the same block, and a consumer that follows a log keeps returning to the same blocks.
 */
class IndexBlock {
  readonly bytes = Buffer.allocUnsafeSlow(BLOCK_BYTES);
  owner: object | null = null;
  first = 0;
  count = 0;

  holds(owner: object, index: number): boolean {
    return this.owner === owner && index >= this.first && index < this.first + this.count;
  }
}

const blocks: IndexBlock[] = [];
let loads = 0;

function findBlock(owner: object, index: number): IndexBlock | null {
  for (const block of blocks) if (block.holds(owner, index)) return block;
  return null;
}

/** Evicts the least recently loaded block and returns it. It has no owner until the caller fills it. */
function freeBlock(): IndexBlock {
  const at = loads++ % MAX_BLOCKS;
  if (at === blocks.length) blocks.push(new IndexBlock());
  const block = blocks[at] as IndexBlock;
  block.owner = null;
  return block;
}

/** Invalidates the cached blocks of an index whose file is changing. */
function forgetBlocks(owner: object): void {
  for (const block of blocks) if (block.owner === owner) block.owner = null;
}
