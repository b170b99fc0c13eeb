/**
 * The content of one file: what programs see (the page cache), and enough history to restore what is certainly on disk.
 * A plain append copies nothing. Data that is overwritten or truncated below the synced size is kept until the next
 * sync.
 */
import type { Seeded } from '../../../src/base/seeded.ts';

const PAGE = 4096;

interface Undo {
  readonly at: number;
  readonly bytes: Buffer;
}

/** The extent of a sync in progress. */
export interface SyncMark {
  readonly serial: number;
  undos: number;
  readonly size: number;
}

const NOTHING: Buffer = Buffer.alloc(0);

export class DiskFile {
  data: Buffer = NOTHING;
  size = 0;
  modifiedMs = 0;
  /** The number of bytes that survive a power failure. */
  #durableSize = 0;
  #undos: Undo[] = [];
  #marks: SyncMark[] = [];
  #serial = 0;
  #syncedSerial = 0;

  get isDirty(): boolean {
    return this.#undos.length > 0 || this.size !== this.#durableSize;
  }

  read(target: Uint8Array, offset: number, length: number, position: number): number {
    const count = Math.max(0, Math.min(length, this.size - position));
    if (count > 0) target.set(this.data.subarray(position, position + count), offset);
    return count;
  }

  write(source: Uint8Array, position: number): void {
    const end = position + source.length;
    this.#keep(position, Math.min(end, this.size));
    this.#reserve(end);
    if (position > this.size) this.data.fill(0, this.size, position);
    this.data.set(source, position);
    this.size = Math.max(this.size, end);
  }

  truncate(size: number): void {
    if (size < this.size) this.#keep(size, this.size);
    else {
      this.#reserve(size);
      this.data.fill(0, this.size, size);
    }
    this.size = size;
  }

  startSync(): SyncMark {
    const mark = { serial: ++this.#serial, undos: this.#undos.length, size: this.size };
    this.#marks.push(mark);
    return mark;
  }

  endSync(mark: SyncMark, succeeded: boolean): void {
    this.#marks = this.#marks.filter((one) => one !== mark);
    // A sync that started earlier but finished later adds nothing.
    if (!succeeded || mark.serial < this.#syncedSerial) return;
    this.#syncedSerial = mark.serial;
    this.#undos.splice(0, mark.undos);
    for (const other of this.#marks) other.undos = Math.max(0, other.undos - mark.undos);
    this.#durableSize = mark.size;
  }

  sync(): void {
    this.endSync(this.startSync(), true);
  }

  /** Returns a copy with the same content and the same unsynced pages. */
  copy(): DiskFile {
    const copy = new DiskFile();
    copy.data = Buffer.from(this.data.subarray(0, this.size));
    copy.size = this.size;
    copy.modifiedMs = this.modifiedMs;
    copy.#durableSize = this.#durableSize;
    copy.#undos = [...this.#undos];
    return copy;
  }

  /** Returns the file after a power failure, in which each unsynced page either survives or is lost. */
  afterPowerCut(random: Seeded): DiskFile {
    const left = new DiskFile();
    left.modifiedMs = this.modifiedMs;
    left.data = this.isDirty ? this.#survivors(random) : Buffer.from(this.data.subarray(0, this.size));
    left.size = left.data.length;
    left.#durableSize = left.size;
    return left;
  }

  #survivors(random: Seeded): Buffer {
    const durable = this.#durable();
    const size = this.#survivingSize(random);
    const result = Buffer.alloc(size);
    durable.copy(result, 0, 0, Math.min(size, durable.length));
    // Keep everything, nothing, or a random choice of pages.
    const share = random.pick([0, 0.5, 0.5, 1]);
    for (let page = 0; page < size; page += PAGE) {
      const end = Math.min(page + PAGE, size, this.size);
      if (end > page && random.chance(share)) this.data.copy(result, page, page, end);
    }
    return result;
  }

  #survivingSize(random: Seeded): number {
    const [low, high] = [Math.min(this.size, this.#durableSize), Math.max(this.size, this.#durableSize)];
    return random.pick([low, high, low + random.int(high - low + 1)]);
  }

  #durable(): Buffer {
    const durable = Buffer.alloc(this.#durableSize);
    this.data.copy(durable, 0, 0, Math.min(this.size, this.#durableSize));
    for (const { at, bytes } of this.#undos.toReversed()) {
      if (at < durable.length) bytes.copy(durable, at, 0, Math.min(bytes.length, durable.length - at));
    }
    return durable;
  }

  /** Saves the bytes that are about to change, if the disk or a sync in progress has them. */
  #keep(from: number, to: number): void {
    let limit = this.#durableSize;
    for (const mark of this.#marks) limit = Math.max(limit, mark.size);
    const end = Math.min(to, limit);
    if (end > from) this.#undos.push({ at: from, bytes: Buffer.from(this.data.subarray(from, end)) });
  }

  #reserve(size: number): void {
    if (size <= this.data.length) return;
    const larger = Buffer.allocUnsafe(Math.max(size, 2 * this.data.length, 256));
    this.data.copy(larger, 0, 0, this.size);
    this.data = larger;
  }
}
