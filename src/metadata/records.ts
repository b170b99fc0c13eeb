/**
 * Metadata log records: their framing (frame version 1, record type and record version, all unsigned varints), their
 * versions for each metadata.version, and a union type of all records.
 *
 * The decoder rejects any record that it cannot parse completely (unknown type or version, trailing bytes), because a
 * node that skipped a record would diverge from its cluster.
 */
import { readUnsignedVarint, varintEnd } from '../base/varint.ts';
import { decodeExactly, encodeFrame, encodeInto } from '../protocol/codec.ts';
import type { Writer } from '../protocol/compiler/writer.ts';
import { ProtocolError } from '../protocol/kafka-error.ts';
import * as schemas from '../protocol/records/metadata.ts';
import type { Decoded, Encodable } from '../protocol/schema.ts';
import { MV } from './features.ts';

const FRAME_VERSION = 1;

const TYPES = {
  registerBroker: schemas.registerBrokerRecord,
  unregisterBroker: schemas.unregisterBrokerRecord,
  topic: schemas.topicRecord,
  partition: schemas.partitionRecord,
  config: schemas.configRecord,
  partitionChange: schemas.partitionChangeRecord,
  fenceBroker: schemas.fenceBrokerRecord,
  unfenceBroker: schemas.unfenceBrokerRecord,
  removeTopic: schemas.removeTopicRecord,
  delegationToken: schemas.delegationTokenRecord,
  userScramCredential: schemas.userScramCredentialRecord,
  featureLevel: schemas.featureLevelRecord,
  clientQuota: schemas.clientQuotaRecord,
  producerIds: schemas.producerIdsRecord,
  brokerRegistrationChange: schemas.brokerRegistrationChangeRecord,
  accessControlEntry: schemas.accessControlEntryRecord,
  removeAccessControlEntry: schemas.removeAccessControlEntryRecord,
  noOp: schemas.noOpRecord,
  zkMigrationState: schemas.zkMigrationStateRecord,
  removeUserScramCredential: schemas.removeUserScramCredentialRecord,
  beginTransaction: schemas.beginTransactionRecord,
  endTransaction: schemas.endTransactionRecord,
  abortTransaction: schemas.abortTransactionRecord,
  removeDelegationToken: schemas.removeDelegationTokenRecord,
  registerController: schemas.registerControllerRecord,
  clearElr: schemas.clearElrRecord,
  unregisterController: schemas.unregisterControllerRecord,
} as const;

export type MetadataRecordType = keyof typeof TYPES;

type RecordOf<T extends MetadataRecordType> = {
  readonly type: T;
  readonly version: number;
  readonly value: Decoded<(typeof TYPES)[T]>;
  /**
   * The bytes that the record was decoded from. Kept only for records that snapshots reproduce verbatim, including
   * unknown tags.
   */
  readonly frame?: Uint8Array;
};

export type MetadataRecord = { [T in MetadataRecordType]: RecordOf<T> }[MetadataRecordType];

const TYPE_OF_KEY = new Map<number, MetadataRecordType>(
  (Object.keys(TYPES) as MetadataRecordType[]).map((type) => [TYPES[type].apiKey, type]),
);

/** The image stores these records verbatim, so that the next snapshot reproduces them byte for byte. */
const VERBATIM: ReadonlySet<MetadataRecordType> = new Set([
  'clientQuota',
  'accessControlEntry',
  'userScramCredential',
  'delegationToken',
]);

/** The name that Kafka's tools use, such as `TopicRecord` for `topic`. */
export function recordName(type: MetadataRecordType): string {
  return TYPES[type].name;
}

interface FieldDefault {
  readonly name: string;
  readonly hasDefault: boolean;
  readonly default: unknown;
}

const FIELD_DEFAULTS = new Map<MetadataRecordType, readonly FieldDefault[]>();

function fieldDefaults(type: MetadataRecordType): readonly FieldDefault[] {
  let known = FIELD_DEFAULTS.get(type);
  if (known === undefined) {
    const fields = TYPES[type].fields as Readonly<Record<string, { spec: { hasDefault: boolean; default: unknown } }>>;
    known = Object.entries(fields).map(([name, { spec }]) => ({
      name,
      hasDefault: spec.hasDefault,
      default: spec.default,
    }));
    FIELD_DEFAULTS.set(type, known);
  }
  return known;
}

/** Creates a record of the given type. Omitted fields get the schema's default. */
export function metadataRecord<T extends MetadataRecordType>(
  type: T,
  version: number,
  value: Encodable<(typeof TYPES)[T]>,
): MetadataRecord {
  const full: Record<string, unknown> = {};
  for (const field of fieldDefaults(type)) {
    const given = (value as Record<string, unknown>)[field.name];
    full[field.name] = given === undefined && field.hasDefault ? field.default : given;
  }
  return { type, version, value: full } as unknown as MetadataRecord;
}

function writeRecord(writer: Writer, record: MetadataRecord): void {
  if (record.frame !== undefined) {
    writer.bytes(record.frame);
    return;
  }
  const schema = TYPES[record.type];
  writer.varint(FRAME_VERSION);
  writer.varint(schema.apiKey);
  writer.varint(record.version);
  // The cast is safe: by construction, each union member's value matches its own schema.
  encodeInto(writer, schema as typeof schemas.noOpRecord, record.version, record.value as never);
}

/** Encodes a record for the metadata log or a snapshot. */
export function encodeRecord(record: MetadataRecord): Uint8Array {
  return encodeFrame((writer) => writeRecord(writer, record), Buffer.allocUnsafe);
}

/** Like `encodeRecord` for each record, but returns views of one buffer, which is several times faster. */
export function encodeRecords(records: readonly MetadataRecord[]): Uint8Array[] {
  const ends: number[] = [];
  const writeAll = (writer: Writer): void => {
    for (const record of records) {
      writeRecord(writer, record);
      ends.push(writer.size);
    }
  };
  const { buffer, byteOffset } = encodeFrame(writeAll, Buffer.allocUnsafe);
  return ends.map((end, index) => {
    const start = index === 0 ? 0 : (ends[index - 1] as number);
    return new Uint8Array(buffer, byteOffset + start, end - start);
  });
}

/** Reads a varint and leaves its end in `varintEnd`. */
function frameVarint(bytes: Uint8Array, at: number, what: string): number {
  const value = readUnsignedVarint(bytes, at, bytes.length);
  if (varintEnd < 0) throw new ProtocolError(`metadata record has a truncated or invalid ${what}`);
  return value;
}

/** Returns the record's type without decoding its fields. Throws if the type or the version is unknown. */
export function recordTypeOf(bytes: Uint8Array): MetadataRecordType {
  return readFrame(bytes).type;
}

/** Reads the framing and leaves the start of the fields in `varintEnd`. */
function readFrame(bytes: Uint8Array): { readonly type: MetadataRecordType; readonly version: number } {
  const frameVersion = frameVarint(bytes, 0, 'frame version');
  if (frameVersion !== FRAME_VERSION) throw new ProtocolError(`unknown metadata frame version ${frameVersion}`);
  const key = frameVarint(bytes, varintEnd, 'type');
  const version = frameVarint(bytes, varintEnd, 'version');
  const type = TYPE_OF_KEY.get(key);
  if (type === undefined) throw new ProtocolError(`unknown metadata record type ${key}`);
  const { name, validVersions: range } = TYPES[type];
  if (range === null || version < range.min || version > range.max) {
    throw new ProtocolError(`unknown version ${version} of ${name}`);
  }
  return { type, version };
}

/** Decodes one record value. `bytes` is copied if the record needs to retain it. */
export function decodeRecord(bytes: Uint8Array): MetadataRecord {
  const { type, version } = readFrame(bytes);
  const start = varintEnd;
  const schema = TYPES[type];
  if (!VERBATIM.has(type)) {
    const value = decodeExactly(schema as typeof schemas.noOpRecord, version, bytes, start);
    return { type, version, value } as unknown as MetadataRecord;
  }
  const frame = Buffer.from(bytes);
  const value = decodeExactly(schema as typeof schemas.noOpRecord, version, frame, start);
  return { type, version, value, frame } as unknown as MetadataRecord;
}

/** Returns the RegisterBroker record version that a metadata.version requires. */
export function registerBrokerVersion(metadataVersion: number): number {
  if (metadataVersion >= MV.cordonedDirs) return 4;
  if (metadataVersion >= MV.directoryAssignment) return 3;
  return metadataVersion >= 8 ? 2 : 1;
}

export function partitionVersion(metadataVersion: number): number {
  if (metadataVersion >= MV.elr) return 2;
  return metadataVersion >= MV.directoryAssignment ? 1 : 0;
}

/** PartitionChange records have the same version as Partition records. */
export const partitionChangeVersion = partitionVersion;
