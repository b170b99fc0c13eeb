/**
 * Kafka's JsonConverter. In an envelope the schema is usually several times larger than the payload, so its bytes are
 * printed once per schema, and recognised without parsing when they are read again.
 */
import { isUtf8 } from 'node:buffer';
import { asError } from '../../../../base/as-error.ts';
import { type Json, printJson } from '../../../../schemas/json.ts';
import { DataError } from '../../data/data-error.ts';
import type { TypedValue } from '../../data/record.ts';
import type { Schema } from '../../data/schema.ts';
import { perSchema } from '../../data/schema-builders.ts';
import type { Converter, ConverterPlugin, Properties } from '../../plugin/plugin.ts';
import { readSchema, schemaJson } from './schema-json.ts';
import { compilePrinter, type Printer, type PrintSettings, schemalessJson } from './value-printer.ts';
import { compileReader, parseJson, type Reader, readSchemaless } from './value-reader.ts';

interface Encoding {
  /** The envelope up to the payload. */
  readonly prefix: Buffer;
  readonly print: Printer;
}

interface Decoding {
  readonly schema: Schema | null;
  readonly read: Reader;
}

const SCHEMA_LABEL = '{"schema":';
const PAYLOAD_LABEL = ',"payload":';
const PAYLOAD_LABEL_BYTES = Buffer.from(PAYLOAD_LABEL);
const CLOSING_BRACE = 0x7d;
const SCHEMALESS_ENCODING: Encoding = {
  prefix: Buffer.from(`${SCHEMA_LABEL}null${PAYLOAD_LABEL}`),
  print: schemalessJson,
};
const SCHEMALESS_DECODING: Decoding = { schema: null, read: readSchemaless };
/** Bounds the schema cache by the size of the schemas' text, beside `schemas.cache.size`. */
const MAX_CACHED_CHARACTERS = 4 * 1024 * 1024;

class JsonConverter implements Converter {
  readonly #hasEnvelope: boolean;
  readonly #settings: PrintSettings;
  readonly #cacheSize: number;
  readonly #encodingOf: (schema: Schema) => Encoding;
  /** The decoding of every record, if records do not carry their schemas. */
  readonly #fixed: Decoding | undefined;
  /** By the schema's compact text. */
  readonly #decodings = new Map<string, Decoding>();
  #cachedCharacters = 0;
  /** The previous envelope up to its payload. */
  #last: { readonly prefix: Buffer; readonly decoding: Decoding } | undefined;

  constructor(config: Properties) {
    const isEnabled = (key: string): boolean => config[key] !== 'false';
    this.#hasEnvelope = isEnabled('schemas.enable');
    this.#cacheSize = Number(config['schemas.cache.size'] ?? 1000);
    this.#settings = {
      hasNumericDecimals: config['decimal.format'] === 'NUMERIC',
      replacesNullWithDefault: isEnabled('replace.null.with.default'),
    };
    this.#encodingOf = perSchema((schema) => ({
      prefix: Buffer.from(this.#hasEnvelope ? SCHEMA_LABEL + schemaJson(schema, this.#settings) + PAYLOAD_LABEL : ''),
      print: compilePrinter(schema, this.#settings),
    }));
    const content = config['schema.content'];
    if (!this.#hasEnvelope) this.#fixed = SCHEMALESS_DECODING;
    else if (content) this.#fixed = this.#decodingOf(parseJson(content));
  }

  encode(_topic: string, { schema, value }: TypedValue): Uint8Array | null {
    if (schema === null && value === null) return null;
    const { prefix, print } = schema === null ? SCHEMALESS_ENCODING : this.#encodingOf(schema);
    const payload = print(value);
    if (!this.#hasEnvelope) return Buffer.from(payload);
    const bytes = Buffer.allocUnsafe(prefix.length + Buffer.byteLength(payload) + 1);
    bytes.set(prefix);
    bytes.write(payload, prefix.length);
    bytes[bytes.length - 1] = CLOSING_BRACE;
    return bytes;
  }

  decode(_topic: string, data: Uint8Array | null): TypedValue {
    if (data === null) return { schema: null, value: null };
    if (!isUtf8(data)) throw new DataError('the record is not JSON: it is not valid UTF-8');
    const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
    if (this.#fixed === undefined) return this.#decodeKnown(bytes) ?? this.#decodeEnvelope(bytes);
    const text = bytes.toString();
    const isEmpty = this.#fixed.schema === null && /^[ \t\r\n]*$/.test(text);
    return { schema: this.#fixed.schema, value: isEmpty ? null : this.#fixed.read(parseJson(text)) };
  }

  /** Decodes an envelope in the compact form that converters write, if its schema is in the cache. */
  #decodeKnown(bytes: Buffer): TypedValue | undefined {
    if (bytes[bytes.length - 1] !== CLOSING_BRACE) return undefined;
    let known = this.#last;
    if (known === undefined || known.prefix.compare(bytes, 0, Math.min(bytes.length, known.prefix.length)) !== 0) {
      const end = bytes.indexOf(PAYLOAD_LABEL_BYTES);
      if (end < 0 || bytes.toString('latin1', 0, SCHEMA_LABEL.length) !== SCHEMA_LABEL) return undefined;
      const decoding = this.#decodings.get(bytes.toString('utf8', SCHEMA_LABEL.length, end));
      if (decoding === undefined) return undefined;
      known = { prefix: Buffer.from(bytes.subarray(0, end + PAYLOAD_LABEL.length)), decoding };
      this.#last = known;
    }
    let payload: Json;
    try {
      payload = parseJson(bytes.toString('utf8', known.prefix.length, bytes.length - 1));
    } catch {
      // The envelope may have further members. Parsing all of it gives the right error.
      return undefined;
    }
    return { schema: known.decoding.schema, value: known.decoding.read(payload) };
  }

  #decodeEnvelope(bytes: Buffer): TypedValue {
    const envelope = parseJson(bytes.toString());
    if (!(envelope instanceof Map && envelope.size === 2 && envelope.has('schema') && envelope.has('payload'))) {
      throw new DataError(
        'JsonConverter with schemas.enable requires "schema" and "payload" fields and may not contain additional fields; the record was written without a schema, so set schemas.enable=false here or, if the sink needs schemas as the JDBC sink does, schemas.enable=true on the source connector',
      );
    }
    const { schema, read } = this.#decodingOf(envelope.get('schema') as Json);
    return { schema, value: read(envelope.get('payload') as Json) };
  }

  #decodingOf(json: Json): Decoding {
    if (json === null) return SCHEMALESS_DECODING;
    const text = printJson(json);
    const cached = this.#decodings.get(text);
    if (cached !== undefined) return cached;
    const { replacesNullWithDefault } = this.#settings;
    // The strings of `json` are slices of the whole record, which the cache must not keep alive.
    const schema = readSchema(parseJson(text), replacesNullWithDefault);
    const decoding = { schema, read: compileReader(schema, replacesNullWithDefault) };
    for (const oldest of this.#decodings.keys()) {
      if (this.#decodings.size < this.#cacheSize && this.#cachedCharacters + text.length <= MAX_CACHED_CHARACTERS)
        break;
      this.#decodings.delete(oldest);
      this.#cachedCharacters -= oldest.length;
    }
    this.#decodings.set(text, decoding);
    this.#cachedCharacters += text.length;
    return decoding;
  }
}

function checkSchemaContent(content: string): string | undefined {
  try {
    new JsonConverter({ 'schema.content': content });
    return undefined;
  } catch (error) {
    return asError(error).message;
  }
}

export const jsonConverter: ConverterPlugin = {
  type: 'converter',
  className: 'org.apache.kafka.connect.json.JsonConverter',
  config: [
    {
      name: 'schemas.enable',
      type: 'boolean',
      defaultValue: 'true',
      documentation: 'Whether each record is an envelope of a schema and a payload.',
    },
    {
      name: 'schemas.cache.size',
      type: 'int',
      defaultValue: '1000',
      documentation: 'The maximum number of parsed schemas to keep.',
    },
    {
      name: 'schema.content',
      type: 'string',
      defaultValue: null,
      documentation: 'The schema of all records that a sink reads. The records then have no envelope.',
      check: checkSchemaContent,
    },
    {
      name: 'decimal.format',
      type: 'string',
      defaultValue: 'BASE64',
      documentation: 'How decimals are written: BASE64 or NUMERIC. Both forms can be read.',
      choices: ['BASE64', 'NUMERIC'],
    },
    {
      name: 'replace.null.with.default',
      type: 'boolean',
      defaultValue: 'true',
      documentation: "Whether a null is replaced by its field's default value.",
    },
  ],
  create: (config) => new JsonConverter(config),
};
