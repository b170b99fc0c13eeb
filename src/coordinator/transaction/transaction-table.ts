/**
 * The transactional ids of one coordinator partition. Decisions and clients see the committed state. An uncommitted
 * write only blocks the next one (Kafka's pending transition).
 *
 * Some applications, such as Flink, use an id for only one transaction. Finished ids that have not been used recently are therefore packed.
 */
import type { ShardContext } from '../coordinator-shard.ts';
import { type Entry, PackedMap } from '../packing/packed-map.ts';
import { PendingWrites, type TimelineState } from '../timeline.ts';
import { isFinished, NO_PARTITIONS, type TransactionMetadata, type TransactionState } from './transaction-metadata.ts';

/** The measured size of an id that is not packed, with its history in `LateRequests`. */
export const TRANSACTIONAL_ID_BYTES = 1000;

type PackedMetadata = readonly [
  state: TransactionState,
  producerId: number,
  previousProducerId: number,
  nextProducerId: number,
  producerEpoch: number,
  lastProducerEpoch: number,
  timeoutMs: number,
  clientTransactionVersion: number,
  startTimestampMs: number,
  lastUpdateTimestampMs: number,
];

export interface TableListener {
  /** Called, in log order, for each write that was not committed immediately. */
  committed(transactionalId: string, metadata: TransactionMetadata): void;
  /** Called when an id is packed or removed. */
  retired(metadata: TransactionMetadata): void;
}

type TableContext = Pick<ShardContext<unknown>, 'timeline' | 'random' | 'unpackedBytes'>;

export class TransactionTable implements TimelineState {
  readonly #context: TableContext;
  readonly #listener: TableListener;
  /** The least recently written id comes first. */
  readonly #objects = new Map<string, TransactionMetadata>();
  readonly #packed: PackedMap<PackedMetadata>;
  readonly #pending = new PendingWrites<TransactionMetadata | null>();
  /** The number of objects that the last packing left. */
  #keptCount = 0;

  constructor(context: TableContext, listener: TableListener) {
    this.#context = context;
    this.#listener = listener;
    this.#packed = new PackedMap(context.random);
    context.timeline.register(this);
  }

  get size(): number {
    return this.#objects.size + this.#packed.size;
  }

  get estimatedBytes(): number {
    return this.#objects.size * TRANSACTIONAL_ID_BYTES + this.#packed.allocatedBytes;
  }

  /** The ids that are not packed. They include all that have an open transaction. */
  get objects(): ReadonlyMap<string, TransactionMetadata> {
    return this.#objects;
  }

  get(transactionalId: string): TransactionMetadata | undefined {
    const metadata = this.#objects.get(transactionalId);
    if (metadata !== undefined) return metadata;
    const packed = this.#packed.get(transactionalId);
    return packed && unpack(packed);
  }

  hasPendingWrite(transactionalId: string): boolean {
    return this.#pending.get(transactionalId) !== undefined;
  }

  /** Applies the record at `offset`. Null removes the id. */
  set(transactionalId: string, metadata: TransactionMetadata | null, offset: number): void {
    if (offset <= this.#context.timeline.committedOffset) this.#apply(transactionalId, metadata);
    else this.#pending.put(transactionalId, metadata, offset);
  }

  commit(offset: number): void {
    this.#pending.commit(offset, (transactionalId, metadata) => {
      this.#apply(transactionalId, metadata);
      if (metadata !== null) this.#listener.committed(transactionalId, metadata);
    });
  }

  /** Returns all ids as they are now, one page at a time. The first page has those that are not packed. */
  snapshot(): IteratorObject<Entry<TransactionMetadata>[]> {
    const packed = this.#packed.snapshot().map((page) => page.map(([id, value]) => [id, unpack(value)] as const));
    return Iterator.concat([[...this.#objects]], packed);
  }

  #apply(transactionalId: string, metadata: TransactionMetadata | null): void {
    const previous = this.#objects.get(transactionalId);
    if (previous === undefined) this.#packed.take(transactionalId);
    else this.#objects.delete(transactionalId);
    if (metadata !== null) this.#objects.set(transactionalId, metadata);
    else if (previous !== undefined) this.#listener.retired(previous);
    this.#packIfGrown();
  }

  /** Packs many ids at once, so that the open transactions are rarely searched. The newer half stays. */
  #packIfGrown(): void {
    const half = Math.floor(this.#context.unpackedBytes / TRANSACTIONAL_ID_BYTES / 2);
    this.#keptCount = Math.min(this.#keptCount, this.#objects.size);
    if (this.#objects.size <= this.#keptCount + half) return;
    const finished = [...this.#objects].filter(
      ([id, metadata]) => isFinished(metadata) && metadata.partitions.size === 0 && !this.hasPendingWrite(id),
    );
    for (const [transactionalId, metadata] of finished.slice(0, Math.max(0, finished.length - half))) {
      this.#objects.delete(transactionalId);
      this.#packed.add(transactionalId, pack(metadata));
      this.#listener.retired(metadata);
    }
    this.#keptCount = this.#objects.size;
  }
}

function pack(metadata: TransactionMetadata): PackedMetadata {
  return [
    metadata.state,
    metadata.producerId,
    metadata.previousProducerId,
    metadata.nextProducerId,
    metadata.producerEpoch,
    metadata.lastProducerEpoch,
    metadata.timeoutMs,
    metadata.clientTransactionVersion,
    metadata.startTimestampMs,
    metadata.lastUpdateTimestampMs,
  ];
}

function unpack(packed: PackedMetadata): TransactionMetadata {
  const [state, producerId, previousProducerId, nextProducerId, producerEpoch, lastProducerEpoch, ...rest] = packed;
  const [timeoutMs, clientTransactionVersion, startTimestampMs, lastUpdateTimestampMs] = rest;
  return {
    producerId,
    previousProducerId,
    nextProducerId,
    producerEpoch,
    lastProducerEpoch,
    timeoutMs,
    state,
    partitions: NO_PARTITIONS,
    startTimestampMs,
    lastUpdateTimestampMs,
    clientTransactionVersion,
  };
}
