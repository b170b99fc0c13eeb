/**
 * A map for millions of entries that are rarely read, such as finished transactional ids. Entries are rows of JSON, which are appended
 * to a page. A full page is compressed and leaves the heap, so similar names and values take a few bytes each.
 *
 * Invariants: a `Page` is replaced instead of changed, so a copy of the list of pages is a snapshot. At least half of the rows of a
 * compressed page are live.
 */
import { zlibModule } from '../../runtime/modules/builtin-modules.ts';
import type { Random } from '../../runtime/runtime.ts';
import { HashIndex } from './hash-index.ts';

const MAX_ROWS = 128;
/** Reading one entry decompresses its page, which takes about 40 µs at this length. */
const MAX_PAGE_LENGTH = 16 * 1024;
/** The measured size of the objects that hold a compressed page. */
const PAGE_OVERHEAD_BYTES = 320;

interface Page {
  /** The rows of the open page, which may have grown beyond `rowCount`, or the compressed lines of a full one. */
  readonly content: string[] | Uint8Array;
  readonly rowCount: number;
  readonly liveCount: number;
  /** One bit for each row. */
  readonly deleted: bigint;
}

export type Entry<Value> = readonly [key: string, value: Value];

/** `Value` must survive a round trip through JSON. */
export class PackedMap<Value> {
  readonly #random: Random;
  /** Keeps a client from choosing keys with equal hashes. It is drawn for the first entry. */
  #seed: number | null = null;
  /** A location is the number of a page times `MAX_ROWS`, plus the number of a row. */
  readonly #locations = new HashIndex();
  readonly #pages: (Page | null)[] = [emptyPage()];
  readonly #freeNumbers: number[] = [];
  #openNumber = 0;
  #openLength = 0;
  #compressedBytes = 0;
  #lastRead: { readonly content: Uint8Array; readonly rows: string[] } | null = null;

  constructor(random: Random) {
    this.#random = random;
  }

  get size(): number {
    return this.#locations.size;
  }

  get allocatedBytes(): number {
    return this.size === 0 ? 0 : this.#locations.allocatedBytes + this.#compressedBytes + this.#openLength;
  }

  /** Returns a copy. */
  get(key: string): Value | undefined {
    return this.#find(key)?.value;
  }

  /** The key must be absent. */
  add(key: string, value: Value): void {
    this.#append(key, JSON.stringify([key, value]));
  }

  /** Removes an entry, and returns its value. */
  take(key: string): Value | undefined {
    const found = this.#find(key);
    if (found === undefined) return undefined;
    this.#locations.delete(this.#hashOf(key), found.location);
    const number = Math.floor(found.location / MAX_ROWS);
    const page = this.#pages[number] as Page;
    const deleted = page.deleted | bitOf(found.location % MAX_ROWS);
    this.#pages[number] = { ...page, liveCount: page.liveCount - 1, deleted };
    if (number !== this.#openNumber) this.#dissolveIfSparse(number);
    return found.value;
  }

  /** Returns the current entries, one page at a time. Later changes do not affect the result. */
  snapshot(): IteratorObject<Entry<Value>[]> {
    const pages = this.#pages.filter((page) => page !== null && page.liveCount > 0) as Page[];
    return pages.values().map((page) => this.#liveRows(page).map(([, row]) => JSON.parse(row) as Entry<Value>));
  }

  #find(key: string): { location: number; value: Value } | undefined {
    if (this.size === 0) return undefined;
    let entry: Entry<Value> | undefined;
    const location = this.#locations.find(this.#hashOf(key), (candidate) => {
      const rows = this.#rowsOf(this.#pages[Math.floor(candidate / MAX_ROWS)] as Page);
      entry = JSON.parse(rows[candidate % MAX_ROWS] as string) as Entry<Value>;
      return entry[0] === key;
    });
    return location === undefined ? undefined : { location, value: (entry as Entry<Value>)[1] };
  }

  #append(key: string, row: string): void {
    const page = this.#pages[this.#openNumber] as Page;
    (page.content as string[]).push(row);
    this.#pages[this.#openNumber] = { ...page, rowCount: page.rowCount + 1, liveCount: page.liveCount + 1 };
    this.#locations.add(this.#hashOf(key), this.#openNumber * MAX_ROWS + page.rowCount);
    this.#openLength += row.length;
    if (page.rowCount + 1 === MAX_ROWS || this.#openLength >= MAX_PAGE_LENGTH) this.#closePage();
  }

  #closePage(): void {
    const number = this.#openNumber;
    const page = this.#pages[number] as Page;
    // The copy frees the rest of zlib's output buffer.
    const content = new Uint8Array(zlibModule().deflateRawSync((page.content as string[]).join('\n'), { level: 3 }));
    this.#pages[number] = { ...page, content };
    this.#compressedBytes += content.length + PAGE_OVERHEAD_BYTES;
    this.#openNumber = this.#freeNumbers.pop() ?? this.#pages.length;
    this.#pages[this.#openNumber] = emptyPage();
    this.#openLength = 0;
    this.#dissolveIfSparse(number);
  }

  /** Moves the live rows of a compressed page to the open one. */
  #dissolveIfSparse(number: number): void {
    const page = this.#pages[number] as Page;
    if (2 * page.liveCount >= page.rowCount) return;
    for (const [index, row] of this.#liveRows(page)) {
      const [key] = JSON.parse(row) as Entry<Value>;
      this.#locations.delete(this.#hashOf(key), number * MAX_ROWS + index);
      this.#append(key, row);
    }
    this.#compressedBytes -= page.content.length + PAGE_OVERHEAD_BYTES;
    this.#pages[number] = null;
    this.#freeNumbers.push(number);
  }

  #liveRows(page: Page): [index: number, row: string][] {
    const rows = this.#rowsOf(page).entries().take(page.rowCount);
    return rows.filter(([index]) => (page.deleted & bitOf(index)) === 0n).toArray();
  }

  #rowsOf({ content }: Page): string[] {
    if (Array.isArray(content)) return content;
    if (this.#lastRead?.content !== content) {
      this.#lastRead = { content, rows: zlibModule().inflateRawSync(content).toString().split('\n') };
    }
    return this.#lastRead.rows;
  }

  #hashOf(key: string): number {
    this.#seed ??= this.#random.int(2 ** 31);
    let hash = this.#seed;
    for (let at = 0; at < key.length; at++) {
      hash = Math.imul(hash ^ key.charCodeAt(at), 0x9e3779b1);
      hash ^= hash >>> 15;
    }
    return hash >>> 0 || 1;
  }
}

function emptyPage(): Page {
  return { content: [], rowCount: 0, liveCount: 0, deleted: 0n };
}

function bitOf(row: number): bigint {
  return 1n << BigInt(row);
}
