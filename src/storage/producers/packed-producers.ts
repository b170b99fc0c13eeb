/**
 * Producers that have written only a few batches, stored outside the heap. An application that creates a producer for each request
 * leaves millions of them. Each batch takes one row in the format of a producer snapshot, instead of objects of six times that size.
 *
 * Invariants: the rows are sorted by producer id, and then by offset. A producer's rows are in one page, and no page is empty.
 */
import { int64At } from '../../protocol/batch/batch.ts';
import { batchAt, ENTRY_BYTES, entryAt, writeEntry } from './producer-snapshot.ts';
import type { ProducerEntry } from './producer-state.ts';

const MIN_PAGE_BYTES = 8 * ENTRY_BYTES;
const MAX_PAGE_BYTES = 128 * ENTRY_BYTES;

interface Page {
  bytes: Buffer;
  /** The length of the used part. */
  end: number;
}

export class PackedProducers {
  #pages: Page[] = [];
  size = 0;

  get allocatedBytes(): number {
    return this.#pages.reduce((sum, { bytes }) => sum + bytes.length, 0);
  }

  /** Returns a copy. */
  get(producerId: number): ProducerEntry | undefined {
    const page = this.#pages[this.#pageIndexOf(producerId)];
    const at = page === undefined ? 0 : positionOf(page, producerId);
    return page !== undefined && isRowOf(page, at, producerId) ? unpack(page, at) : undefined;
  }

  /** The producer must be absent. */
  add(entry: ProducerEntry): void {
    const batches = [...entry.batches.toArray(), ...(hasOwnTimestamp(entry) ? [undefined] : [])];
    const length = lengthOf(entry);
    const page = this.#pageWithRoom(entry.producerId, length);
    let at = positionOf(page, entry.producerId);
    page.bytes.copyWithin(at + length, at, page.end);
    page.end += length;
    for (const batch of batches) {
      writeEntry(page.bytes, at, entry, batch, batch?.timestamp ?? entry.lastTimestamp);
      at += ENTRY_BYTES;
    }
    this.size++;
  }

  delete(producerId: number): void {
    const index = this.#pageIndexOf(producerId);
    const page = this.#pages[index];
    const at = page === undefined ? 0 : positionOf(page, producerId);
    if (page === undefined || !isRowOf(page, at, producerId)) return;
    const next = positionOf(page, producerId + 1);
    page.bytes.copyWithin(at, next, page.end);
    page.end -= next - at;
    if (page.end === 0) this.#pages.splice(index, 1);
    this.size--;
  }

  /** Deletes the matching producers, and frees their memory. */
  deleteIf(matches: (entry: ProducerEntry) => boolean): void {
    for (const page of this.#pages) {
      const { bytes, end } = page;
      let from = 0;
      page.end = 0;
      for (const entry of entriesOf({ bytes, end })) {
        const length = lengthOf(entry);
        if (matches(entry)) this.size--;
        else page.end += from === page.end ? length : bytes.copy(bytes, page.end, from, from + length);
        from += length;
      }
      if (page.end > 0 && page.end < bytes.length / 4) page.bytes = withRoom(bytes.subarray(0, page.end));
    }
    this.#pages = this.#pages.filter(({ end }) => end > 0);
  }

  /** Yields copies. Nothing may change meanwhile. */
  *entries(): Generator<ProducerEntry> {
    for (const page of this.#pages) yield* entriesOf(page);
  }

  /** Returns -1 if there is none. */
  highestIdBelow(producerId: number): number {
    const page = this.#pages[this.#pageIndexOf(producerId - 1)];
    const at = page === undefined ? 0 : positionOf(page, producerId);
    return page === undefined || at === 0 ? -1 : int64At(page.bytes, at - ENTRY_BYTES);
  }

  /** Returns the last page that starts at or before the id, or else the first one. */
  #pageIndexOf(producerId: number): number {
    const pages = this.#pages;
    return Math.max(0, countWhile(pages.length, (index) => int64At((pages[index] as Page).bytes, 0) <= producerId) - 1);
  }

  /** A full page is split where the new rows belong. Ids mostly ascend, so that leaves the pages nearly full. */
  #pageWithRoom(producerId: number, length: number): Page {
    const index = this.#pageIndexOf(producerId);
    const page = this.#pages[index];
    if (page === undefined) return this.#insertPage(0, Buffer.alloc(0));
    if (page.end + length > MAX_PAGE_BYTES) {
      const at = positionOf(page, producerId);
      const following = this.#insertPage(index + 1, page.bytes.subarray(at, page.end));
      page.end = at;
      if (following.end === 0 || at + length > MAX_PAGE_BYTES) return following;
    }
    if (page.end + length > page.bytes.length) page.bytes = withRoom(page.bytes.subarray(0, page.end));
    return page;
  }

  #insertPage(index: number, rows: Buffer): Page {
    const page = { bytes: withRoom(rows), end: rows.length };
    this.#pages.splice(index, 0, page);
    return page;
  }
}

/** Copies rows into a buffer that has room for another producer, unless it has the maximum size. */
function withRoom(rows: Buffer): Buffer {
  const bytes = Buffer.allocUnsafeSlow(Math.min(MAX_PAGE_BYTES, MIN_PAGE_BYTES + 2 * rows.length));
  bytes.set(rows);
  return bytes;
}

/** A binary search. The items that match must come first. */
function countWhile(length: number, matches: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (matches(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the position of the first row whose id is not lower. */
function positionOf({ bytes, end }: Page, producerId: number): number {
  return ENTRY_BYTES * countWhile(end / ENTRY_BYTES, (row) => int64At(bytes, row * ENTRY_BYTES) < producerId);
}

/** A transaction marker changes only the entry's timestamp, which then needs a last row without a batch. */
function hasOwnTimestamp({ batches, lastTimestamp }: ProducerEntry): boolean {
  return batches.last?.timestamp !== lastTimestamp;
}

function lengthOf(entry: ProducerEntry): number {
  return (entry.batches.length + Number(hasOwnTimestamp(entry))) * ENTRY_BYTES;
}

function isRowOf({ bytes, end }: Page, at: number, producerId: number): boolean {
  return at < end && int64At(bytes, at) === producerId;
}

function unpack(page: Page, first: number): ProducerEntry {
  const entry = entryAt(page.bytes, first);
  for (let at = first + ENTRY_BYTES; isRowOf(page, at, entry.producerId); at += ENTRY_BYTES) {
    const batch = batchAt(page.bytes, at);
    if (batch.lastOffset >= 0) entry.batches.add(batch);
    entry.lastTimestamp = batch.timestamp;
  }
  return entry;
}

function* entriesOf(page: Page): Generator<ProducerEntry> {
  for (let at = 0; at < page.end;) {
    const entry = unpack(page, at);
    at += lengthOf(entry);
    yield entry;
  }
}
