/** Decodes fetched records into the batch and messages that handlers receive. Keys and values are views of the response. */
import { CorruptBatchError } from '../../../client/consumer/corrupt-batch-error.ts';
import { ChunkReader, type FetchedPartition } from '../../../client/consumer/fetch/fetched-partition.ts';
import * as header from '../../../protocol/batch/batch.ts';
import { RecordCursor, type RecordHeader } from '../../../protocol/batch/record.ts';
import { ProtocolError } from '../../../protocol/kafka-error.ts';
import { codecFor, isReplaced } from '../codecs.ts';
import type { Batch, KafkaMessage } from '../types/consumer.ts';

function contextOf(bytes: Buffer, at: number) {
  return {
    firstOffset: String(header.baseOffsetAt(bytes, at)),
    firstTimestamp: String(header.baseTimestampAt(bytes, at)),
    partitionLeaderEpoch: header.partitionLeaderEpochAt(bytes, at),
    inTransaction: header.isTransactionalAt(bytes, at),
    isControlBatch: false,
    lastOffsetDelta: header.lastOffsetDeltaAt(bytes, at),
    producerId: String(header.producerIdAt(bytes, at)),
    producerEpoch: header.producerEpochAt(bytes, at),
    firstSequence: header.baseSequenceAt(bytes, at),
    maxTimestamp: String(header.maxTimestampAt(bytes, at)),
    timestampType: header.isLogAppendTimeAt(bytes, at) ? 1 : 0,
    magicByte: header.MAGIC_V2,
  };
}

export function headersOf(list: readonly RecordHeader[]): object {
  const headers: Record<string, unknown> = {};
  for (const { key, value } of list) {
    const entry = Object.hasOwn(headers, key) ? [headers[key], value].flat() : value;
    // Assigning to `__proto__` would let a producer choose the object's prototype.
    if (key === '__proto__')
      Object.defineProperty(headers, key, { value: entry, enumerable: true, configurable: true });
    else headers[key] = entry;
  }
  return headers;
}

function appendMessages(messages: KafkaMessage[], cursor: RecordCursor, from: number, batchContext: object): void {
  const { buffer, byteOffset } = cursor.bytes;
  let timestamp = Number.NaN;
  let timestampText = '';
  while (cursor.next()) {
    if (cursor.offset < from) continue;
    if (cursor.timestamp !== timestamp) {
      timestamp = cursor.timestamp;
      timestampText = String(timestamp);
    }
    const message = {
      magicByte: header.MAGIC_V2,
      attributes: 0,
      timestamp: timestampText,
      offset: String(cursor.offset),
      key: cursor.keyLength < 0 ? null : Buffer.from(buffer, byteOffset + cursor.keyStart, cursor.keyLength),
      value: cursor.valueLength < 0 ? null : Buffer.from(buffer, byteOffset + cursor.valueStart, cursor.valueLength),
      headers: cursor.hasHeaders ? headersOf(cursor.headers) : {},
      isControlRecord: false,
      batchContext,
    };
    messages.push(message as KafkaMessage);
  }
}

async function openWithCodec(records: Buffer, at: number, codec: number): Promise<RecordCursor> {
  const packed = records.subarray(at + header.BATCH_HEADER_BYTES, at + header.batchSizeAt(records, at));
  return RecordCursor.over(records, at, await codecFor(codec).decompress(packed), 0);
}

/** Builds the error for the batch at this position, whose checksum is valid but whose records cannot be read. */
function unreadableBatch(chunk: FetchedPartition, at: number, cause: Error): CorruptBatchError {
  const offset = Math.max(chunk.offset, header.baseOffsetAt(chunk.records, at));
  return new ChunkReader({ ...chunk, offset, records: chunk.records.subarray(at) }, false).corrupt(cause);
}

/** The result ends before a corrupt batch. Throws a `CorruptBatchError` only if the chunk starts with that batch. */
export async function decodeBatch(chunk: FetchedPartition): Promise<Batch> {
  const { records } = chunk;
  // The reader verifies the checksums, and skips control batches and aborted transactions.
  const positions: number[] = [];
  const reader = new ChunkReader(chunk, true, (_, at) => positions.push(at) < 0);
  let corrupt: CorruptBatchError | undefined;
  try {
    reader.next();
  } catch (error) {
    if (error instanceof CorruptBatchError) corrupt = error;
    else if (error instanceof ProtocolError) corrupt = reader.corrupt(error);
    else throw error;
  }
  const messages: KafkaMessage[] = [];
  for (const at of positions) {
    const validCount = messages.length;
    try {
      const codec = header.codecAt(records, at);
      const cursor = isReplaced(codec) ? await openWithCodec(records, at, codec) : RecordCursor.open(records, at);
      appendMessages(messages, cursor, chunk.offset, contextOf(records, at));
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      messages.length = validCount;
      corrupt = unreadableBatch(chunk, at, error);
      break;
    }
  }
  if (corrupt === undefined) return new FetchedBatch(chunk, messages);
  if (corrupt.offset <= chunk.offset) throw corrupt;
  return new FetchedBatch({ ...chunk, nextOffset: corrupt.offset }, messages);
}

/**
 * Returns the records from an offset on for another delivery, in memory that no handler has seen. Returns undefined if
 * a handler has overwritten a key, a value or a header, so that they must be fetched again.
 */
export function remainderOf(chunk: FetchedPartition, offset: number): FetchedPartition | undefined {
  const records = Buffer.from(chunk.records);
  let isIntact = true;
  header.forEachBatch(records, (bytes, at) => {
    isIntact &&= header.crcMatches(bytes, at);
  });
  return isIntact ? { ...chunk, records, offset } : undefined;
}

class FetchedBatch implements Batch {
  readonly topic: string;
  readonly partition: number;
  readonly highWatermark: string;
  readonly fetchedOffset: string;
  readonly messages: KafkaMessage[];
  // The handler may change `messages`, so the bounds are kept separately.
  readonly #first: number;
  readonly #last: number;

  constructor(chunk: FetchedPartition, messages: KafkaMessage[]) {
    this.topic = chunk.topic;
    this.partition = chunk.partition;
    this.highWatermark = String(chunk.highWatermark);
    this.fetchedOffset = String(chunk.offset);
    this.messages = messages;
    this.#first = Number(messages[0]?.offset ?? chunk.offset);
    this.#last = chunk.nextOffset - 1;
  }

  isEmpty(): boolean {
    return this.messages.length === 0;
  }

  firstOffset(): string {
    return String(this.#first);
  }

  /** This may be the offset of a transaction marker, which is not among the messages. */
  lastOffset(): string {
    return String(this.#last);
  }

  offsetLag(): string {
    return String(Number(this.highWatermark) - 1 - this.#last);
  }

  offsetLagLow(): string {
    return String(Number(this.highWatermark) - 1 - this.#first);
  }
}
