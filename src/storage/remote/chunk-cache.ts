/**
 * The parts of remote objects that are in memory or on their way there, shared by all readers of a node.
 *
 * Invariants: the cache stays within its capacity, except for one batch that is larger than the room left. A chunk that
 * a reader waits for is not evicted until the reader has used it or has gone, so readers progress however many there
 * are. Returned bytes stay valid beyond the next load only under a BufferLease.
 */
import type { ObjectStore } from '../../object-store/object-store.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import { viewsOf } from './buffer-views.ts';
import { BufferLease, ChunkBuffers } from './chunk-buffers.ts';
import { type Attempt, FAILURE_MS } from './load-cache.ts';

export const CHUNK_BYTES = 1024 * 1024;
/** A smaller chunk counts as this much, which bounds the number of chunks and of requests in flight. */
const MIN_CHARGE_BYTES = 128 * 1024;
/** After this long without a request, a chunk's reader counts as gone. */
const IDLE_MS = 5000;
const ROOM_CHECK_MS = 20;
/** Enough for 300 MB/s from a store that takes 50 ms to respond. */
const MAX_AHEAD_BYTES = 16 * CHUNK_BYTES;

/**
 * `ahead`: a reader will probably need the chunk. `start`: it needs it now. `rest`: it needs it to complete a batch in
 * chunks that it already holds. Each may fill this share of the cache.
 */
const SHARES = { ahead: 2 / 3, start: 7 / 8, rest: 1 } as const;
export type Need = keyof typeof SHARES;

export interface RemoteObject {
  readonly key: string;
  readonly size: number;
}

interface Chunk {
  readonly charge: number;
  readonly lease: BufferLease;
  content: Buffer | Promise<void> | { readonly error: unknown };
  /** `open`: a reader has stopped within the chunk. `passed`: it has read to the chunk's end. */
  use: 'wanted' | 'open' | 'passed';
  usedMs: number;
}

export class ChunkCache {
  readonly #store: Pick<ObjectStore, 'read'>;
  readonly #runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly #capacityBytes: number;
  /** The least recently used chunk comes first. */
  readonly #chunks = new Map<string, Chunk>();
  /** When each sequential reader last read, in ascending order. */
  readonly #readers = new Map<object, number>();
  readonly #buffers = new ChunkBuffers(CHUNK_BYTES);
  #sizeInBytes = 0;
  /** The object whose batch may exceed the capacity. */
  #overdraft: { readonly key: string; readonly sinceMs: number } | null = null;
  #roomCheck: Promise<void> | null = null;

  constructor(store: Pick<ObjectStore, 'read'>, runtime: Pick<Runtime, 'clock' | 'timers'>, capacityBytes: number) {
    this.#store = store;
    this.#runtime = runtime;
    this.#capacityBytes = capacityBytes;
  }

  get sizeInBytes(): number {
    return this.#sizeInBytes;
  }

  /** Returns views of the bytes if they are in memory, and starts no request. */
  peek(object: RemoteObject, position: number, length: number): Buffer[] | null {
    const parts: Buffer[] = [];
    for (const index of indexesOf(position, length)) {
      const content = this.#chunks.get(idOf(object, index))?.content;
      if (!(content instanceof Uint8Array)) return null;
      parts.push(content);
    }
    return viewsOf(parts, position % CHUNK_BYTES, length);
  }

  /** Returns views of the bytes, or loads them. They are kept until the caller calls `release`. */
  get(object: RemoteObject, position: number, length: number): Attempt<Buffer[]> {
    const parts: Buffer[] = [];
    let waiting: Promise<void> | null = null;
    let need: Need = 'start';
    for (const index of indexesOf(position, length)) {
      const content = this.#want(object, index, need)?.content;
      if (content === undefined) return waiting ?? this.#whenRoomMayExist();
      if (content instanceof Promise) waiting ??= content;
      else if (content instanceof Uint8Array) parts.push(content);
      else throw content.error;
      need = 'rest';
    }
    return waiting ?? viewsOf(parts, position % CHUNK_BYTES, length);
  }

  /** Starts to load the bytes. Returns false if there is no room for all of them. */
  loadAhead(object: RemoteObject, position: number, length: number): boolean {
    return indexesOf(position, length).every((index) => this.#want(object, index, 'ahead') !== null);
  }

  /** Called when a reader has used the bytes from `from` on, and has stopped at `to`. */
  release(object: RemoteObject, from: number, to: number): void {
    if (this.#overdraft?.key === object.key) this.#overdraft = null;
    for (const index of indexesOf(from, Math.max(1, to - from))) {
      const chunk = this.#chunks.get(idOf(object, index));
      if (chunk !== undefined) chunk.use = to >= Math.min((index + 1) * CHUNK_BYTES, object.size) ? 'passed' : 'open';
    }
  }

  /** Drops corrupt bytes, so that a repaired object is read again. */
  forget(object: RemoteObject, position: number, length: number): void {
    for (const index of indexesOf(position, length)) {
      const id = idOf(object, index);
      if (this.#chunks.get(id)?.content instanceof Uint8Array) this.#remove(id);
    }
  }

  /** Returns how far a sequential reader may read ahead, which is its share among all current ones. */
  aheadBytes(reader: object): number {
    this.#readers.delete(reader);
    this.#readers.set(reader, this.#runtime.clock.monotonicMs());
    this.#forgetIdleReaders();
    return Math.min(MAX_AHEAD_BYTES, Math.ceil((this.#capacityBytes * SHARES.ahead) / this.#readers.size));
  }

  /** Frees the memory of the readers that have gone. */
  sweep(): void {
    this.#forgetIdleReaders();
    for (const [id, chunk] of this.#chunks) if (this.#isIdle(chunk)) this.#remove(id);
    this.#buffers.clear();
  }

  #forgetIdleReaders(): void {
    const nowMs = this.#runtime.clock.monotonicMs();
    for (const [reader, usedMs] of this.#readers) {
      if (nowMs - usedMs < IDLE_MS) return;
      this.#readers.delete(reader);
    }
  }

  /** Returns null if there is no room. */
  #want(object: RemoteObject, index: number, need: Need): Chunk | null {
    const id = idOf(object, index);
    const nowMs = this.#runtime.clock.monotonicMs();
    const known = this.#chunks.get(id);
    if (known !== undefined && 'error' in known.content) {
      if (nowMs - known.usedMs < FAILURE_MS) return known;
      this.#remove(id);
    } else if (known !== undefined) {
      known.use = 'wanted';
      known.usedMs = nowMs;
      this.#chunks.delete(id);
      this.#chunks.set(id, known);
      return known;
    }
    const size = Math.min(CHUNK_BYTES, object.size - index * CHUNK_BYTES);
    const charge = Math.max(this.#buffers.allocationFor(size), MIN_CHARGE_BYTES);
    if (!this.#makeRoom(charge, need) && !(need === 'rest' && this.#mayOverdraw(object))) return null;
    const bytes = this.#buffers.take(size);
    const settle = (content: Chunk['content']): void => {
      chunk.content = content;
      chunk.usedMs = this.#runtime.clock.monotonicMs();
    };
    const content = this.#store.read(object.key, bytes, index * CHUNK_BYTES).then(
      () => settle(bytes),
      (error: unknown) => settle({ error }),
    );
    const chunk: Chunk = { charge, lease: new BufferLease([bytes]), content, use: 'wanted', usedMs: nowMs };
    this.#chunks.set(id, chunk);
    this.#sizeInBytes += charge;
    return chunk;
  }

  #makeRoom(bytes: number, need: Need): boolean {
    const fits = (): boolean => this.#sizeInBytes + bytes <= this.#capacityBytes * SHARES[need];
    for (const use of need === 'ahead' ? ['passed'] : ['passed', 'open']) {
      for (const [id, chunk] of this.#chunks) {
        if (fits()) return true;
        if ((chunk.use === use && !(chunk.content instanceof Promise)) || this.#isIdle(chunk)) this.#remove(id);
      }
    }
    return fits();
  }

  #mayOverdraw({ key }: RemoteObject): boolean {
    const nowMs = this.#runtime.clock.monotonicMs();
    const current = this.#overdraft;
    if (current !== null && current.key !== key && nowMs - current.sinceMs < IDLE_MS) return false;
    this.#overdraft = { key, sinceMs: nowMs };
    return true;
  }

  #isIdle({ content, usedMs }: Chunk): boolean {
    if (content instanceof Promise) return false;
    return this.#runtime.clock.monotonicMs() - usedMs >= (content instanceof Uint8Array ? IDLE_MS : FAILURE_MS);
  }

  #remove(id: string): void {
    const chunk = this.#chunks.get(id);
    // A read that has failed may still write to its buffer.
    if (chunk?.content instanceof Uint8Array) chunk.lease.end();
    this.#sizeInBytes -= chunk?.charge ?? 0;
    this.#chunks.delete(id);
  }

  #whenRoomMayExist(): Promise<void> {
    this.#roomCheck ??= pause(this.#runtime, ROOM_CHECK_MS, { unref: true }).then(() => {
      this.#roomCheck = null;
    });
    return this.#roomCheck;
  }
}

function idOf({ key }: RemoteObject, index: number): string {
  return `${index}:${key}`;
}

function indexesOf(position: number, length: number): number[] {
  const first = Math.floor(position / CHUNK_BYTES);
  const count = length <= 0 ? 0 : Math.ceil((position + length) / CHUNK_BYTES) - first;
  return Array.from({ length: count }, (_, i) => first + i);
}
