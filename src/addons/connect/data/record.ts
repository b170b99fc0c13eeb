/** The records that connectors, transforms and converters exchange. */
import type { Schema } from './schema.ts';
import type { Value } from './value.ts';

/** A value with its schema, or with null if it has none. */
export interface TypedValue {
  readonly schema: Schema | null;
  readonly value: Value;
}

export interface Header extends TypedValue {
  readonly key: string;
}

export interface ConnectRecord {
  readonly topic: string;
  /** Null lets the producer choose the partition. */
  readonly partition: number | null;
  readonly keySchema: Schema | null;
  readonly key: Value;
  readonly valueSchema: Schema | null;
  readonly value: Value;
  readonly timestampMs: number | null;
  readonly headers: readonly Header[];
}

/** A source partition or a position in it. It is stored as a JSON object, whose integers are read back as bigints. */
export type SourcePosition = Readonly<Record<string, null | boolean | number | bigint | string>>;

export interface SourceRecord extends ConnectRecord {
  readonly sourcePartition: SourcePosition;
  readonly sourceOffset: SourcePosition;
}

export interface SinkRecord extends ConnectRecord {
  /** Where the record was read. Transforms do not change it. */
  readonly origin: { readonly topic: string; readonly partition: number; readonly offset: number };
}
