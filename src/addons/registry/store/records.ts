/**
 * The records of the `_schemas` topic, in Confluent's format. Compaction compares the bytes of keys, so the order of
 * their fields and their escaping are part of the format.
 */
import { tryJson } from '../../../base/try-json.ts';
import type { RegistrySchema, SubjectConfig } from '../../../schemas/registry-api.ts';

/** A record of the topic as text. A null value is a tombstone. */
export interface LogRecord {
  readonly key: string;
  readonly value: string | null;
  /** Set for a config that inherits each setting that it lacks, as those of earlier releases of kts do. */
  readonly inherits?: boolean;
}

export type RecordKey =
  | { readonly keytype: 'SCHEMA'; readonly subject: string; readonly version: number }
  /** The subject of a global setting is empty. */
  | { readonly keytype: 'CONFIG' | 'MODE' | 'DELETE_SUBJECT' | 'CLEAR_SUBJECT'; readonly subject: string }
  | { readonly keytype: 'CONTEXT'; readonly context: string };

export interface StoredVersion extends RegistrySchema {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly isDeleted: boolean;
}

type VersionKey = Pick<StoredVersion, 'subject' | 'version'>;
type ValueFields = Partial<RegistrySchema> & { readonly id: number; readonly deleted?: boolean };

const SCHEMA_FIELD = ',"schema":"';
/** The start of a value without references or metadata. */
const PLAIN_START = /^\{"subject":"[^"\\]*","version":\d+,"id":(\d{1,9})(?:,"schemaType":"(\w+)")?,"schema":"/;
const LIVE_ENDING = '","deleted":false}';
/** Matches a schema's key as `encodeKey` writes it, if the subject needs no escapes. */
const PLAIN_SCHEMA_KEY = /^\{"keytype":"SCHEMA","subject":"([ !#-[\]-~]+)","version":([1-9]\d{0,8}),"magic":1\}$/;

/**
 * The key of the only record that Confluent does not write. Its value holds the highest id of each context, so that an
 * id is not reused after its schema has been deleted and compacted away. Confluent reads the key as a NOOP and ignores
 * the value. The fields are in reverse order, so that Confluent's own NOOP records do not replace it in compaction.
 */
export const MAX_IDS_KEY = '{"magic":0,"keytype":"NOOP"}';
export const MAX_IDS_VERSION = 1;

/**
 * Marks a config that applies as a whole, as in Confluent's registry, which ignores headers. Earlier releases of kts wrote
 * none, and their configs keep inheriting, so that an upgrade changes no subject's compatibility level.
 */
export const CONFIG_HEADER = { key: 'kts.config.version', value: Buffer.from('2') };

/** Whether a key that kts has written is that of a config. */
export const isConfigKey = (text: string): boolean => text.startsWith('{"keytype":"CONFIG"');

/** The record that Confluent's registry writes to find the end of the topic. It does not affect the state. */
export const NOOP_RECORD: LogRecord = { key: '{"keytype":"NOOP","magic":0}', value: null };

/** Like JSON.stringify, but with Jackson's escapes: upper-case hex digits, and escaped surrogate pairs. */
function toJson(value: object): string {
  return JSON.stringify(value).replace(/\\\\|\\u([0-9a-f]{4})|([\ud800-\udfff])/g, (match, hex, surrogate) => {
    const digits: string | undefined = hex ?? surrogate?.charCodeAt(0).toString(16);
    return digits === undefined ? match : `\\u${digits.toUpperCase()}`;
  });
}

export function encodeKey(key: RecordKey): string {
  const { keytype } = key;
  if (keytype === 'CONTEXT') return toJson({ keytype, tenant: 'default', context: key.context, magic: 0 });
  const subject = key.subject || undefined;
  if (keytype === 'SCHEMA') return toJson({ keytype, subject, version: key.version, magic: 1 });
  return toJson({ keytype, subject, magic: 0 });
}

/** Decodes the most frequent form of key quickly. Returns undefined for any other key. */
export function decodePlainKey(text: string): RecordKey | undefined {
  const match = PLAIN_SCHEMA_KEY.exec(text);
  return match === null ? undefined : { keytype: 'SCHEMA', subject: match[1] as string, version: Number(match[2]) };
}

/** Returns undefined for a type of record that does not affect the state, such as NOOP. Throws if `text` is invalid. */
export function decodeKey(text: string): RecordKey | undefined {
  const { keytype, subject, version, context } = JSON.parse(text);
  if (keytype === 'CONTEXT') return { keytype, context: String(context) };
  if (keytype === 'SCHEMA') {
    if (!Number.isInteger(version)) throw new Error('the key has no version');
    return { keytype, subject: String(subject ?? ''), version };
  }
  const isKnown = ['CONFIG', 'MODE', 'DELETE_SUBJECT', 'CLEAR_SUBJECT'].includes(keytype);
  return isKnown ? { keytype, subject: String(subject ?? '') } : undefined;
}

export function encodeVersion(stored: StoredVersion): string {
  const { subject, version, id, references, metadata, ruleSet, schema, isDeleted: deleted } = stored;
  const schemaType = stored.schemaType === 'AVRO' ? undefined : stored.schemaType;
  return toJson({ subject, version, id, schemaType, references, metadata, ruleSet, schema, deleted });
}

/** A version from the topic. Its text stays undecoded until it is needed, which keeps the start quick and the heap small. */
class LoggedVersion implements StoredVersion {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly schemaType: RegistrySchema['schemaType'];
  readonly references: RegistrySchema['references'];
  readonly metadata: RegistrySchema['metadata'];
  readonly ruleSet: unknown;
  readonly isDeleted: boolean;
  /** The schema text, or the whole value of the record until it is decoded. */
  #text: string;
  #isDecoded: boolean;

  constructor({ subject, version }: VersionKey, fields: ValueFields, value: string) {
    this.subject = subject;
    this.version = version;
    this.id = fields.id;
    this.schemaType = fields.schemaType || 'AVRO';
    this.references = Array.isArray(fields.references) && fields.references.length > 0 ? fields.references : undefined;
    this.metadata = fields.metadata ?? undefined;
    this.ruleSet = fields.ruleSet ?? undefined;
    this.isDeleted = fields.deleted === true;
    this.#text = fields.schema ?? value;
    this.#isDecoded = fields.schema !== undefined;
  }

  get schema(): string {
    if (!this.#isDecoded) this.#text = String(JSON.parse(this.#text).schema);
    this.#isDecoded = true;
    return this.#text;
  }
}

/** Returns the fields before the schema if the value has the usual layout, which ends with the schema and `deleted`. */
function leadingFields(value: string): ValueFields | undefined {
  const schemaAt = value.indexOf(SCHEMA_FIELD);
  if (schemaAt < 0 || !value.endsWith(LIVE_ENDING)) return undefined;
  // No other field may follow the schema. Within a string, a quotation mark always follows a backslash.
  const nextFieldAt = value.indexOf(',"', schemaAt + SCHEMA_FIELD.length);
  if (nextFieldAt !== value.length - LIVE_ENDING.length + 1) return undefined;
  const plain = PLAIN_START.exec(value);
  if (plain !== null) return { id: Number(plain[1]), schemaType: (plain[2] ?? 'AVRO') as RegistrySchema['schemaType'] };
  return tryJson(`${value.slice(0, schemaAt)}}`) as ValueFields | undefined;
}

/** Throws if `value` is invalid. */
export function decodeVersion(key: VersionKey, value: string): StoredVersion {
  const leading = leadingFields(value);
  if (leading !== undefined && Number.isInteger(leading.id) && leading.schema === undefined)
    return new LoggedVersion(key, leading, value);
  const fields: ValueFields = JSON.parse(value);
  if (!Number.isInteger(fields.id) || typeof fields.schema !== 'string')
    throw new Error('the value has no id or no schema');
  return new LoggedVersion(key, fields, value);
}

export function softDeleted(stored: StoredVersion): StoredVersion {
  // Spreading does not copy the accessor.
  return { ...stored, schema: stored.schema, isDeleted: true };
}

/** Encodes the value of any record other than a schema: the fields of the key, followed by `fields`. */
export function encodeValue(key: RecordKey, fields: object): string {
  if (key.keytype === 'CONTEXT') return toJson({ tenant: 'default', context: key.context });
  return toJson({ subject: key.subject || undefined, ...fields });
}

export function decodeConfig(text: string): SubjectConfig {
  const { subject: _, offset: _offset, ts: _ts, ...config } = JSON.parse(text);
  return Object.fromEntries(Object.entries(config).filter(([, value]) => value !== null));
}
