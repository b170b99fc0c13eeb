/**
 * Decodes the fetched chunks into records, one at a time. The partition's position advances with each record, so it
 * always points to the next one. A chunk is dropped immediately after a seek.
 */

import { ProtocolError } from '../../protocol/kafka-error.ts';
import { ChunkReader } from './fetch/fetched-partition.ts';
import type { Fetcher } from './fetch/fetcher.ts';
import type { ConsumerRecord } from './record.ts';
import { deserialized, RecordCopier } from './record-copier.ts';
import type { ConsumerSettings } from './settings.ts';
import type { TopicPartitionState } from './topic-partition-state.ts';

interface Reading {
  readonly state: TopicPartitionState;
  readonly reader: ChunkReader;
  /** The value of `restarts` when the chunk was taken. */
  readonly restarts: number;
}

export class RecordReader<K, V> {
  readonly #fetcher: Fetcher;
  readonly #settings: ConsumerSettings;
  readonly #copier = new RecordCopier();
  #reading: Reading | undefined;

  constructor(fetcher: Fetcher, settings: ConsumerSettings) {
    this.#fetcher = fetcher;
    this.#settings = settings;
  }

  /** The partition of the last returned record. */
  get state(): TopicPartitionState | undefined {
    return this.#reading?.state;
  }

  /** Returns undefined if no data is left. Throws for an unreadable record, and throws again on the next call. */
  next(): ConsumerRecord<K, V> | undefined {
    for (;;) {
      const reading = this.#reading;
      if (reading === undefined || reading.restarts !== reading.state.restarts) {
        if (!this.#open()) return undefined;
        continue;
      }
      if (reading.state.paused) {
        this.#fetcher.giveBack(reading.state, reading.reader.chunk);
        this.#close();
        continue;
      }
      const record = this.#read(reading);
      if (record !== undefined) return record;
      this.#leave(reading);
    }
  }

  #open(): boolean {
    this.#close();
    const taken = this.#fetcher.take();
    if (taken === undefined) return false;
    const { state, fetched } = taken;
    this.#reading = { state, reader: new ChunkReader(fetched, this.#settings.checkCrcs), restarts: state.restarts };
    return true;
  }

  /**
   * Moves the position past a finished chunk, which may end with records that are not returned, such as transaction
   * markers.
   */
  #leave({ state, reader }: Reading): void {
    const { chunk } = reader;
    const place = { offset: Math.max(reader.nextOffset, chunk.nextOffset), leaderEpoch: chunk.leaderEpoch };
    if (state.consumed === state.position) state.consumed = place;
    state.position = place;
    this.#close();
  }

  /** Records hold copies of their bytes, so the chunk's memory can be reused. */
  #close(): void {
    if (this.#reading === undefined) return;
    this.#copier.forget();
    this.#fetcher.recycle(this.#reading.reader.chunk);
    this.#reading = undefined;
  }

  #read({ state, reader }: Reading): ConsumerRecord<K, V> | undefined {
    let offset = reader.nextOffset;
    try {
      const cursor = reader.next();
      if (cursor === undefined) return undefined;
      offset = cursor.offset;
      const record = deserialized<K, V>(this.#copier.copy(state, cursor, reader.leaderEpoch), this.#settings);
      state.position = { offset: offset + 1, leaderEpoch: reader.leaderEpoch };
      return record;
    } catch (error) {
      state.position = { offset, leaderEpoch: reader.leaderEpoch };
      this.#fetcher.rewind(state);
      throw error instanceof ProtocolError ? reader.corrupt(error) : error;
    }
  }
}
