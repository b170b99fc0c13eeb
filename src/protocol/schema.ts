/**
 * The schema language for everything that Kafka serializes: requests, responses, headers, metadata records, coordinator
 * records and on-disk files. A schema is a TypeScript value from which the message type is inferred.
 *
 * One object shape covers all versions of a message: a field that a version lacks decodes to its default. Encoding a
 * non-default value for such a field throws a ProtocolError unless the field is ignorable. A value to encode may omit a
 * field if and only if the field declares a default.
 */

import { getOrCreate } from '../base/maps.ts';
import type { Uuid } from '../base/uuid.ts';
import type { FileRange } from '../runtime/runtime.ts';

/** `0+`, `3-12`, `5` or `none`, as in Kafka's message definitions. */
export type VersionText = string;

/**
 * Wire types. `int64` is a number in the safe integer range; `bigint64` has the same encoding, for fields that use the
 * full range.
 */
export type Primitive =
  | 'bool'
  | 'int8'
  | 'int16'
  | 'uint16'
  | 'int32'
  | 'uint32'
  | 'int64'
  | 'bigint64'
  | 'float64'
  | 'string'
  | 'bytes'
  | 'records'
  | 'uuid';

/**
 * Record batches in a file or a cache. They are copied into the frame during encoding, or lent to the connection. `copyTo`
 * must write exactly `sizeInBytes` bytes.
 */
export interface RecordsSource {
  readonly sizeInBytes: number;
  copyTo(target: Uint8Array, position: number): void;
  /** Present if the bytes are in a file. Returns null if they must be copied after all. */
  lend?(): FileRange | null;
  /** Present if the bytes are in a cache. */
  lendMemory?(): LentMemory;
}

/** Views whose content does not change until `release` is called. */
export interface LentMemory {
  readonly parts: readonly Uint8Array[];
  /** The memory that cannot be freed meanwhile, which may be more than the size of the views. */
  readonly retainedBytes: number;
  release(): void;
}

/** Copies records into a new buffer, unless they are already in memory. */
export function bytesOfRecords(records: Uint8Array | RecordsSource): Uint8Array {
  if (records instanceof Uint8Array) return records;
  const bytes = Buffer.allocUnsafe(records.sizeInBytes);
  records.copyTo(bytes, 0);
  return bytes;
}

/** The default of `bytes` fields. */
export const EMPTY_BYTES: Uint8Array = new Uint8Array(0);
/** The default of struct fields: a struct with every field at its own default. */
export const STRUCT_DEFAULT: unique symbol = Symbol('struct default');

interface PrimitiveOut {
  bool: boolean;
  int8: number;
  int16: number;
  uint16: number;
  int32: number;
  uint32: number;
  int64: number;
  bigint64: bigint;
  float64: number;
  string: string;
  /** A view into the decoded frame. */
  bytes: Buffer;
  /** A view into the decoded frame. */
  records: Buffer;
  uuid: Uuid;
}

interface PrimitiveIn extends Omit<PrimitiveOut, 'bytes' | 'records'> {
  bytes: Uint8Array;
  records: Uint8Array | RecordsSource;
}

export interface StructSpec {
  readonly name: string;
  readonly fields: Readonly<Record<string, Field>>;
}

export interface FieldSpec {
  /** A primitive, a struct, or an array of either. */
  readonly type: Primitive | StructSpec;
  readonly array: boolean;
  readonly versions: VersionText;
  /** Versions in which null may be written. */
  readonly nullable: VersionText;
  /** Versions in which the field is tagged, with the number `tag`. */
  readonly tagged: VersionText;
  readonly tag: number;
  /** If a default is declared, a value to encode may omit the field. */
  readonly default: unknown;
  readonly hasDefault: boolean;
  /** If true, versions that lack the field silently drop its value. */
  readonly ignorable: boolean;
  /** Overrides the message's flexible versions (RequestHeader.clientId only). */
  readonly flexible: VersionText | undefined;
  readonly mapKey: boolean;
  readonly entityType: string | undefined;
}

/**
 * `Out` is the decoded type, `In` is the type to encode, and `Optional` is whether the field may be omitted when
 * encoding.
 */
export interface Field<Out = unknown, In = unknown, Optional extends boolean = boolean> {
  readonly spec: FieldSpec;
  readonly out?: Out;
  readonly in?: In;
  readonly optional?: Optional;
}

export interface FieldOptions {
  readonly nullable?: VersionText;
  readonly tagged?: VersionText;
  readonly tag?: number;
  readonly default?: unknown;
  readonly ignorable?: boolean;
  readonly flexible?: VersionText;
  readonly mapKey?: boolean;
  readonly entityType?: string;
}

type Fields = Readonly<Record<string, Field>>;
type OutOf<F> = F extends Field<infer Out, unknown, boolean> ? Out : never;
type InOf<F> = F extends Field<unknown, infer In, boolean> ? In : never;

/** A tagged field that the schema does not define, written by a newer version of Kafka. */
export interface UnknownTag {
  readonly tag: number;
  readonly data: Uint8Array;
}

/**
 * Structs in stored data (records and files) keep unknown tagged fields so that they survive a rewrite. The property is
 * present only if there are any. Requests and responses skip unknown tags.
 */
export interface WithUnknownTags {
  readonly unknownTags?: readonly UnknownTag[];
}

export type StructOut<F extends Fields> = { readonly [K in keyof F]: OutOf<F[K]> } & WithUnknownTags;
export type StructIn<F extends Fields> = {
  readonly [K in keyof F as F[K] extends Field<unknown, unknown, true> ? never : K]: InOf<F[K]>;
} & {
  readonly [K in keyof F as F[K] extends Field<unknown, unknown, true> ? K : never]?: InOf<F[K]>;
} & WithUnknownTags;

/** A struct and the types of its fields, created by `struct`. */
export interface Struct<F extends Fields = Fields> extends StructSpec {
  readonly fields: F;
}

type Nullable<O> = O extends { readonly nullable: VersionText } ? null : never;
type IsOptional<O> = O extends { readonly default: unknown } ? true : false;

type ElementOut<E> = E extends Primitive ? PrimitiveOut[E] : E extends Struct<infer F> ? StructOut<F> : never;
type ElementIn<E> = E extends Primitive ? PrimitiveIn[E] : E extends Struct<infer F> ? StructIn<F> : never;

function makeField(
  type: Primitive | StructSpec,
  array: boolean,
  versions: VersionText,
  options: FieldOptions,
): FieldSpec {
  return {
    type,
    array,
    versions,
    nullable: options.nullable ?? 'none',
    tagged: options.tagged ?? 'none',
    tag: options.tag ?? -1,
    default: options.default,
    hasDefault: 'default' in options,
    ignorable: options.ignorable ?? false,
    flexible: options.flexible,
    mapKey: options.mapKey ?? false,
    entityType: options.entityType,
  };
}

type PrimitiveField<P extends Primitive, O> = Field<
  PrimitiveOut[P] | Nullable<O>,
  PrimitiveIn[P] | Nullable<O>,
  IsOptional<O>
>;

function primitive<P extends Primitive>(kind: P) {
  return <const O extends FieldOptions = Record<never, never>>(
    versions: VersionText,
    options?: O,
  ): PrimitiveField<P, O> => ({
    spec: makeField(kind, false, versions, options ?? {}),
  });
}

export const bool = primitive('bool');
export const int8 = primitive('int8');
export const int16 = primitive('int16');
export const uint16 = primitive('uint16');
export const int32 = primitive('int32');
export const uint32 = primitive('uint32');
export const int64 = primitive('int64');
export const bigint64 = primitive('bigint64');
export const float64 = primitive('float64');
export const string = primitive('string');
export const bytes = primitive('bytes');
export const records = primitive('records');
export const uuid = primitive('uuid');

/** A named struct type, for `of` and `array`. */
export function struct<F extends Fields>(name: string, fields: F): Struct<F> {
  return { name, fields };
}

/** A field that holds one struct. */
export function of<F extends Fields, const O extends FieldOptions = Record<never, never>>(
  type: Struct<F>,
  versions: VersionText,
  options?: O,
): Field<StructOut<F> | Nullable<O>, StructIn<F> | Nullable<O>, IsOptional<O>> {
  return { spec: makeField(type, false, versions, options ?? {}) };
}

/** A field that holds an array of primitives or structs. */
export function array<E extends Primitive | Struct, const O extends FieldOptions = Record<never, never>>(
  element: E,
  versions: VersionText,
  options?: O,
): Field<readonly ElementOut<E>[] | Nullable<O>, readonly ElementIn<E>[] | Nullable<O>, IsOptional<O>> {
  return { spec: makeField(element, true, versions, options ?? {}) };
}

export type MessageKind =
  'request' | 'response' | 'header' | 'data' | 'metadata' | 'coordinator-key' | 'coordinator-value';

export interface MessageOptions {
  readonly name: string;
  readonly kind: MessageKind;
  /** The API key of a request or response, or the type id of a record. */
  readonly apiKey?: number;
  readonly versions: VersionText;
  readonly flexible: VersionText;
  readonly restored?: true | undefined;
}

/** A schema with its inferred types, from which encoders and decoders are compiled. */
export interface Message<Out = unknown, In = unknown> extends StructSpec {
  readonly kind: MessageKind;
  readonly apiKey: number;
  /** The versions that Kafka 4 defines, from which a sender chooses. */
  readonly validVersions: VersionRange | null;
  /** Whether the versions from 0 up to `validVersions` can also be encoded and decoded. */
  readonly hasOldVersions: boolean;
  readonly flexible: VersionText;
  readonly out?: Out;
  readonly in?: In;
}

/** The type that a message decodes to. */
export type Decoded<M> = M extends Message<infer Out, unknown> ? Out : never;
/** The type that a message is encoded from. */
export type Encodable<M> = M extends Message<unknown, infer In> ? In : never;

export function message<F extends Fields>(options: MessageOptions, fields: F): Message<StructOut<F>, StructIn<F>> {
  return {
    name: options.name,
    kind: options.kind,
    apiKey: options.apiKey ?? -1,
    validVersions: parseVersions(options.versions),
    hasOldVersions: options.restored ?? false,
    flexible: options.flexible,
    fields,
  };
}

/** Reports whether Kafka 4 has removed this version of a request or response. */
export function isOldVersion({ hasOldVersions, validVersions }: Message, version: number): boolean {
  return hasOldVersions && version >= 0 && version < (validVersions?.min ?? 0);
}

export interface VersionRange {
  readonly min: number;
  /** 32767 for an open-ended range. */
  readonly max: number;
}

export const OPEN_VERSION = 32767;

/** Returns null for `none`. */
export function parseVersions(text: VersionText): VersionRange | null {
  if (text === 'none') return null;
  const dash = text.indexOf('-');
  if (dash > 0) return { min: Number(text.slice(0, dash)), max: Number(text.slice(dash + 1)) };
  if (text.endsWith('+')) return { min: Number(text.slice(0, -1)), max: OPEN_VERSION };
  return { min: Number(text), max: Number(text) };
}

/** Caches the few dozen ranges that the schemas use, because each frame's header version is looked up in one. */
const PARSED_VERSIONS = new Map<VersionText, VersionRange | null>();

export function inVersions(text: VersionText, version: number): boolean {
  const range = getOrCreate(PARSED_VERSIONS, text, () => parseVersions(text));
  return range !== null && version >= range.min && version <= range.max;
}
