/** The records that a producer sends, and its results. */

/** A key or value that needs no serializer: bytes, a string (encoded as UTF-8), or null. */
export type Data = Uint8Array | string | null;

/** A record header. A string value is encoded as UTF-8. */
export interface Header {
  readonly key: string;
  readonly value: Uint8Array | string | null;
}

/** A record without its topic, for `sendAll`. */
export interface TopicRecord<K = Data, V = Data> {
  /** The target partition. By default the partitioner chooses one. */
  readonly partition?: number | undefined;
  readonly key?: K | null | undefined;
  /** The value. Null is a tombstone. */
  readonly value: V | null;
  readonly headers?: readonly Header[] | undefined;
  /** In epoch milliseconds. Defaults to the current time. */
  readonly timestamp?: number | undefined;
}

/** A record to send. */
export interface ProducerRecord<K = Data, V = Data> extends TopicRecord<K, V> {
  readonly topic: string;
}

/** Where a sent record was stored. */
export interface RecordMetadata {
  readonly topic: string;
  readonly partition: number;
  /** -1 with acks 0. */
  readonly offset: number;
  readonly timestamp: number;
}

/** A run of records from one `sendAll` call that were stored at consecutive offsets. */
export interface StoredRange {
  readonly topic: string;
  readonly partition: number;
  /** -1 with acks 0. */
  readonly baseOffset: number;
  readonly count: number;
}

/** Sees every record before it is sent, and its outcome. Exceptions are ignored. */
export interface ProducerInterceptor {
  readonly onSend?: (record: ProducerRecord<unknown, unknown>) => ProducerRecord<unknown, unknown>;
  readonly onAcknowledgement?: (
    metadata: RecordMetadata | null,
    error: Error | null,
    record: ProducerRecord<unknown, unknown>,
  ) => void;
}

/** The outcome of a batch from a bulk writer. */
export interface BulkResult {
  readonly topic: string;
  readonly partition: number;
  readonly count: number;
  /** The offset of the first record, or -1 if the batch has failed or the broker did not report it. */
  readonly baseOffset: number;
  readonly error: Error | null;
}
