/**
 * Decodes the fetched chunks into records, one at a time. The partition's position advances with each record, so it
 * always points to the next one. A chunk is dropped immediately after a seek.
 */

import type { RecordCursor, RecordHeader } from '../../protocol/batch/record.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';
import { RecordDeserializationError } from './deserialization-error.ts';
import { ChunkReader } from './fetch/fetched-partition.ts';
import type { Fetcher } from './fetch/fetcher.ts';
import type { ConsumerRecord } from './record.ts';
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
  readonly #bytes = new ByteCopier();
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
    this.#bytes.forget();
    this.#fetcher.recycle(this.#reading.reader.chunk);
    this.#reading = undefined;
  }

  #read({ state, reader }: Reading): ConsumerRecord<K, V> | undefined {
    let offset = reader.nextOffset;
    try {
      const cursor = reader.next();
      if (cursor === undefined) return undefined;
      offset = cursor.offset;
      const record = this.#record(state, cursor, reader.leaderEpoch);
      state.position = { offset: offset + 1, leaderEpoch: reader.leaderEpoch };
      return record;
    } catch (error) {
      state.position = { offset, leaderEpoch: reader.leaderEpoch };
      this.#fetcher.rewind(state);
      throw error instanceof ProtocolError ? reader.corrupt(error) : error;
    }
  }

  #record(state: TopicPartitionState, cursor: RecordCursor, leaderEpoch: number): ConsumerRecord<K, V> {
    const { bytes, offset, keyLength, valueLength } = cursor;
    const key = keyLength < 0 ? null : this.#bytes.cut(bytes, cursor.keyStart, keyLength);
    const value = valueLength < 0 ? null : this.#bytes.cut(bytes, cursor.valueStart, valueLength);
    return {
      topic: state.topic,
      partition: state.partition,
      offset,
      timestamp: cursor.timestamp,
      timestampType: cursor.isLogAppendTime ? 'LogAppendTime' : 'CreateTime',
      leaderEpoch,
      key: this.#deserialize('key', key, state, offset) as K | null,
      value: this.#deserialize('value', value, state, offset) as V | null,
      headers: cursor.hasHeaders ? cursor.headers.map(copyHeader) : cursor.headers,
    };
  }

  #deserialize(part: 'key' | 'value', bytes: Buffer | null, { topic, partition }: TopicPartitionState, offset: number) {
    const { keyDeserializer, valueDeserializer } = this.#settings;
    const deserialize = part === 'key' ? keyDeserializer : valueDeserializer;
    if (deserialize === undefined) return bytes;
    try {
      return deserialize(topic, bytes);
    } catch (cause) {
      throw new RecordDeserializationError({ topic, partition, offset, part, cause });
    }
  }
}

function copyHeader({ key, value }: RecordHeader): RecordHeader {
  return { key, value: value === null ? null : Buffer.from(value) };
}

const BLOCK_BYTES = 16 * 1024;

/**
 * Copies keys and values out of the response. A response can exceed a megabyte, and a view would keep all of it in
 * memory for as long as the program keeps the value. Neighbouring small records share one copied block, which is
 * cheaper than copying each.
 */
class ByteCopier {
  #source: Uint8Array | undefined;
  #start = 0;
  #end = 0;
  #copy: Buffer = Buffer.alloc(0);

  /** Copies these bytes of `source`, which must be read from front to back. */
  cut(source: Uint8Array, start: number, length: number): Buffer {
    if (source !== this.#source || start < this.#start || start + length > this.#end) {
      this.#source = source;
      this.#start = start;
      this.#end = start + Math.max(length, Math.min(BLOCK_BYTES, source.length - start));
      this.#copy = Buffer.allocUnsafeSlow(this.#end - start);
      this.#copy.set(source.subarray(start, this.#end));
    }
    return Buffer.from(this.#copy.buffer, start - this.#start, length);
  }

  /** `source` may be overwritten after this call. */
  forget(): void {
    this.#source = undefined;
  }
}
