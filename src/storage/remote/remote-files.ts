/** Cached access to the manifests, indexes and records of a node's remote segments. */
import type { ObjectStore } from '../../object-store/object-store.ts';
import { int32At, int64At } from '../../protocol/batch/batch.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { OFFSET_INDEX_ENTRY_BYTES } from '../segment/offset-index.ts';
import { TIME_INDEX_ENTRY_BYTES } from '../segment/time-index.ts';
import { decodeTransactionIndex, type IndexedTransaction } from '../segment/transaction-index.ts';
import { ChunkCache, type RemoteObject } from './chunk-cache.ts';
import { type Attempt, LoadCache, whenLoaded } from './load-cache.ts';
import type { BatchPosition } from './remote-batches.ts';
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
/** About 100 bytes each. */
const MAX_ABORTED_TRANSACTIONS = 100_000;

/** An aborted transaction. The marker's offset is infinite if the marker is in a local segment. */
export type RemoteAbort = Pick<IndexedTransaction, 'producerId' | 'firstOffset' | 'lastOffset'>;

export function logObject(segment: RemoteSegment): RemoteObject {
  return { key: objectKey(segment, LOG_OBJECT), size: segment.sizeInBytes };
}

export class RemoteFiles {
  readonly store: ObjectStore;
  readonly chunks: ChunkCache;
  /** The aborted transactions with records in a segment. */
  readonly aborts: LoadCache<readonly RemoteAbort[]>;
  readonly #manifests: LoadCache<Manifest>;

  constructor(store: ObjectStore, runtime: Pick<Runtime, 'clock' | 'timers'>, cacheBytes: number) {
    this.store = store;
    this.chunks = new ChunkCache(store, runtime, cacheBytes);
    this.aborts = new LoadCache(runtime.clock, MAX_ABORTED_TRANSACTIONS, ({ length }) => length + 10);
    this.#manifests = new LoadCache(runtime.clock, MAX_MANIFESTS);
  }

  manifest(segment: RemoteSegment): Attempt<Manifest> {
    return this.#manifests.get(segment.id, () => readManifest(this.store, segment));
  }

  /** Returns the position from which to search for the batch that contains `offset`. */
  positionBefore(segment: RemoteSegment, offset: number): Attempt<BatchPosition> {
    const start = { position: 0, offset: segment.startOffset };
    if (offset <= segment.startOffset) return start;
    const isBefore = (bytes: Buffer, at: number): boolean => segment.startOffset + int32At(bytes, at) <= offset;
    const entry = this.#lastEntry(segment, 'offset', isBefore);
    if (entry instanceof Promise) return entry;
    const position = entry === null ? 0 : int32At(entry, 4);
    if (position >= 0 && position < segment.sizeInBytes) return position === 0 ? start : { position, offset: -1 };
    throw this.#corruptIndex(segment, 'offset');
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
    const index = this.chunks.get(object, position, size);
    if (index instanceof Promise) return index;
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
