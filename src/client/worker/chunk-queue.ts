/**
 * One partition's fetched batches, which are decoded one record at a time as handlers become free.
 *
 * Offsets can start again lower, after a log truncation or in a recreated topic. The records after such a restart are
 * returned only when all earlier ones are finished, so the offsets of unfinished records always ascend.
 */
import { ProtocolError } from '../../protocol/kafka-error.ts';
import { ChunkReader, type FetchedPartition } from '../consumer/fetch/fetched-partition.ts';
import type { ConsumerRecord } from '../consumer/record.ts';
import { RecordCopier } from '../consumer/record-copier.ts';

interface QueuedChunk {
  fetched: FetchedPartition;
  readonly isRestart: boolean;
}

export interface ChunkSource {
  readonly settings: { readonly checkCrcs: boolean };
  recycle(chunk: FetchedPartition): void;
}

export class ChunkQueue {
  /** The offset after the last returned record or skipped batch, or -1 before the first chunk. */
  offset = -1;
  /** The leader epoch of the batch before `offset`. */
  leaderEpoch = -1;
  bytes = 0;
  readonly #source: ChunkSource;
  readonly #chunks: QueuedChunk[] = [];
  readonly #copier = new RecordCopier();
  #reader: ChunkReader | undefined;
  #endOffset = -1;

  constructor(source: ChunkSource) {
    this.#source = source;
  }

  /** The size of the chunks after the first. */
  get waitingBytes(): number {
    return this.bytes - (this.#chunks[0]?.fetched.records.length ?? 0);
  }

  /** The lowest offset at which the log starts again. No higher offset may be committed. */
  get restartOffset(): number {
    const unopened = this.#chunks.slice(this.#reader === undefined ? 0 : 1);
    return Math.min(...unopened.filter(({ isRestart }) => isRestart).map(({ fetched }) => fetched.offset));
  }

  add(fetched: FetchedPartition): void {
    if (this.offset < 0) this.offset = fetched.offset;
    this.#chunks.push({ fetched, isRestart: fetched.offset < this.#endOffset });
    this.#endOffset = fetched.nextOffset;
    this.bytes += fetched.records.length;
  }

  /** Copies the latest chunk out of its response, all of which it would keep in memory. */
  detachLatest(): void {
    const latest = this.#chunks.at(-1);
    if (latest === undefined) return;
    const { fetched } = latest;
    const isOpen = this.#reader?.chunk === fetched;
    latest.fetched = { ...fetched, records: Buffer.from(fetched.records), ...(isOpen && { offset: this.offset }) };
    if (isOpen) this.#open(latest.fetched);
    this.#source.recycle(fetched);
  }

  /** Throws a CorruptBatchError at a batch that cannot be read. */
  next(hasUnfinished: boolean): ConsumerRecord | undefined {
    for (let first = this.#chunks[0]; first !== undefined; first = this.#chunks[0]) {
      if (this.#reader === undefined && first.isRestart && hasUnfinished) return undefined;
      const record = this.#read(this.#reader ?? this.#open(first.fetched));
      if (record !== undefined) return record;
      this.#close(first.fetched);
    }
    return undefined;
  }

  #open(fetched: FetchedPartition): ChunkReader {
    if (fetched.offset !== this.offset) this.leaderEpoch = -1;
    this.offset = fetched.offset;
    this.#copier.forget();
    this.#reader = new ChunkReader(fetched, this.#source.settings.checkCrcs);
    return this.#reader;
  }

  #read(reader: ChunkReader): ConsumerRecord | undefined {
    try {
      const cursor = reader.next();
      if (cursor === undefined) return undefined;
      const record = this.#copier.copy(reader.chunk, cursor, reader.leaderEpoch);
      this.offset = record.offset + 1;
      this.leaderEpoch = record.leaderEpoch;
      return record;
    } catch (error) {
      throw error instanceof ProtocolError ? reader.corrupt(error) : error;
    }
  }

  #close(fetched: FetchedPartition): void {
    this.offset = fetched.nextOffset;
    this.leaderEpoch = fetched.leaderEpoch;
    this.bytes -= fetched.records.length;
    this.#chunks.shift();
    this.#reader = undefined;
    this.#copier.forget();
    this.#source.recycle(fetched);
  }
}
