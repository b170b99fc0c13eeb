/**
 * What Confluent's three converters share: subjects, schema ids and the wire format. A record waits for the registry
 * only if its schema is new. An outage, a missing permission or a rejected schema is never a bad record.
 */

import { EXIT, KtsError } from '../../../../base/kts-error.ts';
import { BoundedMap, getOrCreate } from '../../../../base/maps.ts';
import { shellQuoted } from '../../../../base/shell-words.ts';
import { ConfigError } from '../../../../config/config-error.ts';
import { schemaOfRecord } from '../../../../schemas/contexts.ts';
import { InvalidSchemaError, SchemaDataError } from '../../../../schemas/errors.ts';
import { checkSubjectRules } from '../../../../schemas/record-encoder.ts';
import { RegistryError } from '../../../../schemas/registry-api.ts';
import { ifFound, ifVisible, RegistryClient } from '../../../../schemas/registry-client.ts';
import { registryClientOptions } from '../../../../schemas/registry-properties.ts';
import { isTemporaryStatus } from '../../../../schemas/registry-transport.ts';
import { payloadRuleProblem } from '../../../../schemas/rules.ts';
import { type ParsedSchema, parseSchema, type SchemaSource, type SchemaType } from '../../../../schemas/schema.ts';
import { registeredSource } from '../../../../schemas/schema-cache.ts';
import { encodeFrame, readFrame } from '../../../../schemas/wire-format.ts';
import { DataError, RejectedSchemaError } from '../../data/data-error.ts';
import type { TypedValue } from '../../data/record.ts';
import type { Schema } from '../../data/schema.ts';
import { perSchema } from '../../data/schema-builders.ts';
import type { Value } from '../../data/value.ts';
import { getBoolean, getString } from '../../plugin/config.ts';
import { KeyError } from '../../plugin/key-error.ts';
import {
  type ConfigKey,
  type Converter,
  type ConverterContext,
  type ConverterPlugin,
  type Properties,
  RetriableError,
} from '../../plugin/plugin.ts';
import { REGISTRY_KEYS } from './registry-keys.ts';

export interface FormatWriter {
  /** The schema to register. */
  readonly text: string;
  /** The name for the record name strategies. */
  readonly name: string | undefined;
  readonly messageIndexes?: readonly number[];
  /** Whether a null value is written instead of becoming a tombstone. */
  readonly writesNull?: boolean;
  write(value: Value): Uint8Array;
}

export interface WrittenSchema {
  readonly source: SchemaSource;
  readonly parsed: ParsedSchema;
  /** The schema's version in the record's subject, if it has one. */
  readonly version: number | undefined;
}

/** Receives a whole record, with its schema id. */
export type FormatReader = (record: Buffer) => TypedValue;

export interface RegistryFormat {
  readonly className: string;
  readonly type: SchemaType;
  readonly config: readonly ConfigKey[];
  writer(schema: Schema, config: Properties): FormatWriter;
  reader(written: WrittenSchema, config: Properties): FormatReader;
}

/** The magic byte and the schema id. */
export const PREFIX_BYTES = 5;
/** A full cache is emptied, and refilled by the records that follow. */
const MAX_CACHED_SCHEMAS = 1000;

/** Whether the registry has rejected this schema or id, which a retry would not change. */
function isRejection(error: KtsError): boolean {
  // A 404 without one of the registry's own codes comes from a proxy or a wrong path.
  if (error instanceof RegistryError)
    return [400, 409, 413, 422].includes(error.status) || (error.status === 404 && error.code !== 404);
  // A rule that kts cannot apply is reported as refused.
  return error instanceof DataError || error instanceof InvalidSchemaError || error.exitCode === EXIT.refused;
}

function rejectedSchema(subject: string, error: KtsError): RejectedSchemaError {
  const hint =
    error instanceof RegistryError && error.status === 409
      ? `to accept the new schema, run kts schemas compatibility ${shellQuoted(subject)} --set NONE, and restart the task`
      : undefined;
  return new RejectedSchemaError(`subject ${subject}: ${error.message}`, { hint, cause: error });
}

/**
 * Turns the compatibility check off for a new subject, unless somebody has chosen a level. BACKWARD, the default, rejects
 * ordinary migrations such as a new required column.
 */
async function allowMigrations(client: RegistryClient, subject: string): Promise<void> {
  try {
    if ((await ifFound(client.versions(subject))) !== undefined) return;
    const [own, inherited] = await Promise.all([
      client.config(subject),
      client.config(subject, { defaultToGlobal: true }),
    ]);
    if (own?.compatibilityLevel !== undefined || (inherited?.compatibilityLevel ?? 'BACKWARD') !== 'BACKWARD') return;
    await client.setConfig(subject, { compatibilityLevel: 'NONE' });
  } catch (error) {
    // Registering needs no permission for the config, and not every registry has that route.
    if (!(error instanceof RegistryError) || error.status >= 500 || isTemporaryStatus(error.status)) throw error;
  }
}

class RegistryConverter implements Converter {
  readonly #format: RegistryFormat;
  readonly #config: Properties;
  readonly #context: ConverterContext;
  readonly #part: 'key' | 'value';
  readonly #writerOf: (schema: Schema) => {
    readonly writer: FormatWriter;
    readonly prefixByTopic: Map<string, Buffer>;
  };
  /** By subject and schema text, for connectors that build equal schemas repeatedly. */
  readonly #ids = new BoundedMap<string, number>(MAX_CACHED_SCHEMAS);
  /** By id and topic, because each context of a registry has its own ids. */
  readonly #readers = new BoundedMap<string, FormatReader>(MAX_CACHED_SCHEMAS);
  #client: RegistryClient | undefined;

  constructor(format: RegistryFormat, config: Properties, context: ConverterContext, part: 'key' | 'value') {
    this.#format = format;
    this.#config = config;
    this.#context = context;
    this.#part = part;
    this.#writerOf = perSchema((schema) => ({
      writer: format.writer(schema, config),
      prefixByTopic: new BoundedMap(MAX_CACHED_SCHEMAS),
    }));
  }

  encode(topic: string, { schema, value }: TypedValue): Uint8Array | null | Promise<Uint8Array> {
    if (schema === null) {
      if (value === null) return null;
      throw new DataError(
        `${this.#name} needs a ${this.#part} with a schema; use JsonConverter or StringConverter for this one`,
      );
    }
    const { writer, prefixByTopic } = this.#writerOf(schema);
    if (value === null && !writer.writesNull) return null;
    const payload = writer.write(value);
    const prefix = prefixByTopic.get(topic);
    if (prefix !== undefined) return Buffer.concat([prefix, payload]);
    return this.#idOf(topic, writer).then((id) =>
      Buffer.concat([getOrCreate(prefixByTopic, topic, () => encodeFrame(id, writer.messageIndexes)), payload]),
    );
  }

  decode(topic: string, data: Uint8Array | null): TypedValue | Promise<TypedValue> {
    if (data === null) return { schema: null, value: null };
    const record = Buffer.from(data.buffer, data.byteOffset, data.length);
    const id = readFrame(record, [], this.#part)?.id as number | undefined;
    if (id === undefined) {
      throw new DataError(
        `unknown magic byte: the ${this.#part} does not start with a schema id, so ${this.#name} cannot read it`,
      );
    }
    const read = (reader: FormatReader): TypedValue => {
      try {
        return reader(record);
      } catch (error) {
        throw error instanceof SchemaDataError ? new DataError(`schema ${id}: ${error.message}`) : error;
      }
    };
    const key = `${id} ${topic}`;
    const reader = this.#readers.get(key);
    if (reader !== undefined) return read(reader);
    return this.#readerOf(topic, id).then((loaded) => read(getOrCreate(this.#readers, key, () => loaded)));
  }

  get #name(): string {
    return this.#format.className.replace(/.*\./, '');
  }

  #subjectOf(topic: string, name: string | undefined): string {
    const strategy = getString(this.#config, `${this.#part}.subject.name.strategy`);
    if (strategy.endsWith('.TopicNameStrategy')) return `${topic}-${this.#part}`;
    if (name === undefined) throw new DataError(`${strategy} needs a ${this.#part} that is a named struct`);
    return strategy.endsWith('.TopicRecordNameStrategy') ? `${topic}-${name}` : name;
  }

  async #idOf(topic: string, { text, name }: FormatWriter): Promise<number> {
    const subject = this.#subjectOf(topic, name);
    const key = `${subject} ${text}`;
    const known = this.#ids.get(key);
    if (known !== undefined) return known;
    const source = { schemaType: this.#format.type, schema: text, references: [] };
    const options = { normalize: getBoolean(this.#config, 'normalize.schemas') };
    const registers = getBoolean(this.#config, 'auto.register.schemas');
    const send = async (client: RegistryClient): Promise<number> => {
      await checkSubjectRules(client, subject, registers);
      if (registers && this.#context.followsMigrations) await allowMigrations(client, subject);
      if (registers) return client.register(subject, source, options);
      const found = await ifFound(client.lookup(subject, source, options));
      if (found !== undefined) return found.id;
      throw new DataError(
        "it does not have the record's schema; register the schema, or set auto.register.schemas=true",
      );
    };
    const id = await this.#request(`subject ${subject}`, send, (error) => rejectedSchema(subject, error));
    this.#ids.set(key, id);
    return id;
  }

  async #readerOf(topic: string, id: number): Promise<FormatReader> {
    const topicSubject = `${topic}-${this.#part}`;
    const written = await this.#request(`schema ${id}`, async (client): Promise<WrittenSchema> => {
      const found = await schemaOfRecord(client, id, topicSubject);
      const problem =
        found.schemaType === this.#format.type
          ? payloadRuleProblem(found.ruleSet)
          : `${this.#name} cannot read ${found.schemaType}`;
      if (problem !== undefined) throw new DataError(problem);
      const source = await registeredSource(client, found, found.subject ?? topicSubject);
      const parsed = await parseSchema(source);
      const listed = await ifVisible(
        client.lookup(this.#subjectOf(topic, parsed.name ?? ''), found, { deleted: true }),
      ).catch((error: unknown) => {
        if (error instanceof KtsError && isRejection(error)) return undefined;
        throw error;
      });
      return { source, parsed, version: listed?.version };
    });
    try {
      return this.#format.reader(written, this.#config);
    } catch (error) {
      if (!(error instanceof DataError)) throw error;
      // Every record with this id fails in the same way, and none of them needs another request.
      return () => {
        throw new DataError(`schema ${id}: ${error.message}`);
      };
    }
  }

  async #request<T>(
    about: string,
    send: (client: RegistryClient) => Promise<T>,
    rejection = (error: KtsError): Error => new DataError(`${about}: ${error.message}`),
  ): Promise<T> {
    try {
      const { runtime, logger } = this.#context;
      const properties = new Map(Object.entries(this.#config));
      const url = getString(this.#config, 'schema.registry.url');
      // The worker retries, and can stop the task between its attempts.
      this.#client ??= new RegistryClient({
        ...(await registryClientOptions(url, properties, runtime.files, (line) => logger.warn(line))),
        maxRetries: 1,
        retriesWaitMs: 0,
      });
      return await send(this.#client);
    } catch (error) {
      if (error instanceof KtsError && isRejection(error)) throw rejection(error);
      const isOutage = error instanceof KtsError && error.exitCode === EXIT.unreachable;
      const reason = (error as Error).message;
      throw new RetriableError(isOutage ? reason : `the schema registry request for ${about} failed: ${reason}`, {
        cause: error,
      });
    }
  }
}

export function registryConverter(format: RegistryFormat): ConverterPlugin {
  return {
    type: 'converter',
    className: format.className,
    config: [...REGISTRY_KEYS, ...format.config],
    create(config, context) {
      if (context.role === 'header') throw new ConfigError(`${format.className} cannot convert headers`);
      try {
        new RegistryClient({ url: getString(config, 'schema.registry.url') });
      } catch {
        // The value is not quoted, because it may contain a password.
        throw new KeyError(
          'schema.registry.url',
          'invalid schema.registry.url; use http://HOST:PORT or https://HOST:PORT',
        );
      }
      return new RegistryConverter(format, config, context, context.role);
    },
  };
}
