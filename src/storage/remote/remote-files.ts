/** Cached access to the manifests, indexes and records of a node's remote segments. */
import { type ObjectStore, ObjectStoreError } from '../../object-store/object-store.ts';
import { int32At, int64At } from '../../protocol/batch/batch.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { decodeProducerSnapshot } from '../producers/producer-snapshot.ts';
import { OFFSET_INDEX_ENTRY_BYTES } from '../segment/offset-index.ts';
import { TIME_INDEX_ENTRY_BYTES } from '../segment/time-index.ts';
import { decodeTransactionIndex, type IndexedTransaction } from '../segment/transaction-index.ts';
import { joinViews } from './buffer-views.ts';
import { ChunkCache, type RemoteObject } from './chunk-cache.ts';
import { type Attempt, LoadCache, whenLoaded } from './load-cache.ts';
import { type BatchPosition, seekBatch } from './remote-batches.ts';
import type { RemoteSegment } from './remote-segments.ts';
import {
  corruptObject,
  INDEXES_OBJECT,
  indexesBytes,
  LOG_OBJECT,
  type Manifest,
  objectKey,
  readIndex,
  readManifest,
} from './segment-objects.ts';

const MAX_MANIFESTS = 8192;
const MAX_POSITIONS = 8192;
/** About 100 bytes each. */
const MAX_ABORTED_TRANSACTIONS = 100_000;

/** An aborted transaction. The marker's offset is infinite if the marker is in a local segment. */
export type RemoteAbort = Pick<IndexedTransaction, 'producerId' | 'firstOffset' | 'lastOffset'>;

export function logObject(segment: RemoteSegment): RemoteObject {
  return { key: objectKey(segment, LOG_OBJECT), size: segment.sizeInBytes };
}

function startOf({ startOffset }: RemoteSegment): BatchPosition {
  return { position: 0, offset: startOffset };
}

export class RemoteFiles {
  readonly store: ObjectStore;
  readonly chunks: ChunkCache;
  /** The aborted transactions with records in a segment. */
  readonly aborts: LoadCache<readonly RemoteAbort[]>;
  readonly runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly #manifests: LoadCache<Manifest>;
  /** A reader that waits for its records must not need the index again, which they may have evicted. */
  readonly #positions: LoadCache<BatchPosition>;

  constructor(store: ObjectStore, runtime: Pick<Runtime, 'clock' | 'timers'>, cacheBytes: number) {
    this.store = store;
    this.runtime = runtime;
    this.#positions = new LoadCache(runtime.clock, MAX_POSITIONS);
    this.chunks = new ChunkCache(store, runtime, cacheBytes);
    this.aborts = new LoadCache(runtime.clock, MAX_ABORTED_TRANSACTIONS, ({ length }) => length + 10);
    this.#manifests = new LoadCache(runtime.clock, MAX_MANIFESTS);
  }

  manifest(segment: RemoteSegment): Attempt<Manifest> {
    return this.#manifests.get(segment.id, () => readManifest(this.store, segment));
  }

  /** Returns the position of the batch that contains `offset`, or of the next one. */
  positionOf(segment: RemoteSegment, offset: number): Attempt<BatchPosition> {
    if (offset <= segment.startOffset) return startOf(segment);
    return this.#positions.get(`${segment.id}:${offset}`, () => this.#seek(segment, offset));
  }

  /** An index has no checksum. If it is corrupt, the records can still be found from the segment's start. */
  async #seek(segment: RemoteSegment, startOffset: number): Promise<BatchPosition> {
    const seekFrom = (from: BatchPosition): Promise<BatchPosition> =>
      seekBatch(this.store, this.chunks, { segment, object: logObject(segment), from, startOffset });
    try {
      return await seekFrom(await whenLoaded(() => this.#indexedPosition(segment, startOffset)));
    } catch (error) {
      if (!(error instanceof ObjectStoreError) || error.failure !== 'corrupt') throw error;
      return seekFrom(startOf(segment));
    }
  }

  /** Returns an offset from which the segment has at least `tailBytes` bytes left, or else its start offset. */
  startOfTail(segment: RemoteSegment, tailBytes: number): Attempt<number> {
    const position = segment.sizeInBytes - tailBytes;
    if (position <= 0) return segment.startOffset;
    const entry = this.#lastEntry(segment, 'offset', (bytes, at) => int32At(bytes, at + 4) <= position);
    if (entry instanceof Promise) return entry;
    return segment.startOffset + (entry === null ? 0 : int32At(entry, 0));
  }

  #indexedPosition(segment: RemoteSegment, offset: number): Attempt<BatchPosition> {
    const isBefore = (bytes: Buffer, at: number): boolean => segment.startOffset + int32At(bytes, at) <= offset;
    const entry = this.#lastEntry(segment, 'offset', isBefore);
    if (entry instanceof Promise) return entry;
    const position = entry === null ? 0 : int32At(entry, 4);
    if (position < 0 || position >= segment.sizeInBytes) throw this.#corruptIndex(segment, 'offset');
    return position === 0 ? startOf(segment) : { position, offset: -1 };
  }

  /** Returns the first offset of the oldest transaction that is open at the segment's end, or else the offset after it. */
  async stableOffset(segment: RemoteSegment): Promise<number> {
    const { indexes } = await whenLoaded(() => this.manifest(segment));
    const bytes = await readIndex(this.store, segment, indexes.producerSnapshot);
    return decodeProducerSnapshot(bytes, objectKey(segment, INDEXES_OBJECT)).reduce(
      (stable, { currentTxnFirstOffset: first }) => (first >= 0 ? Math.min(stable, first) : stable),
      segment.endOffset + 1,
    );
  }

  /** Returns an offset before which the segment has no record with a timestamp of at least `timestamp`. */
  offsetBefore(segment: RemoteSegment, timestamp: number): Attempt<number> {
    const entry = this.#lastEntry(segment, 'timestamp', (bytes, at) => int64At(bytes, at) < timestamp);
    if (entry instanceof Promise) return entry;
    const offset = segment.startOffset + (entry === null ? 0 : int32At(entry, 8));
    if (offset >= segment.startOffset && offset <= segment.endOffset) return offset;
    throw this.#corruptIndex(segment, 'timestamp');
  }

  /** Returns the aborted transactions whose markers are in the segment. */
  async transactionIndex(segment: RemoteSegment): Promise<readonly IndexedTransaction[]> {
    if (segment.hasNoAborts) return [];
    const { indexes } = await whenLoaded(() => this.manifest(segment));
    const entries = decodeTransactionIndex(await readIndex(this.store, segment, indexes.transaction));
    const isInSegment = ({ lastOffset }: IndexedTransaction): boolean =>
      lastOffset >= segment.startOffset && lastOffset <= segment.endOffset;
    if (entries?.every(isInSegment) !== true) throw this.#corruptIndex(segment, 'transaction');
    segment.hasNoAborts = entries.length === 0;
    return entries;
  }

  /** Returns the last entry of an index for which `isBefore` holds, or null. */
  #lastEntry(
    segment: RemoteSegment,
    name: 'offset' | 'timestamp',
    isBefore: (bytes: Buffer, at: number) => boolean,
  ): Attempt<Buffer | null> {
    const manifest = this.manifest(segment);
    if (manifest instanceof Promise) return manifest;
    const { position, size } = manifest.indexes[name];
    const entryBytes = name === 'offset' ? OFFSET_INDEX_ENTRY_BYTES : TIME_INDEX_ENTRY_BYTES;
    if (size % entryBytes !== 0) throw this.#corruptIndex(segment, name);
    const object = { key: objectKey(segment, INDEXES_OBJECT), size: indexesBytes(manifest) };
    const views = this.chunks.get(object, position, size);
    if (views instanceof Promise) return views;
    const index = joinViews(views);
    this.chunks.release(object, position, position + size);
    let low = 0;
    let high = size / entryBytes;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isBefore(index, middle * entryBytes)) low = middle + 1;
      else high = middle;
    }
    return low === 0 ? null : index.subarray((low - 1) * entryBytes);
  }

  #corruptIndex(segment: RemoteSegment, name: string): Error {
    return corruptObject(
      this.store,
      objectKey(segment, INDEXES_OBJECT),
      `its ${name} index does not match the segment`,
    );
  }
}
