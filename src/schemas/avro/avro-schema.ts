/** The Avro format behind the common interface of schema.ts. */
import { compareSchemas } from '../comparison.ts';
import { inReference, SchemaDataError } from '../errors.ts';
import { parseRecordJson } from '../json.ts';
import { PayloadReader } from '../payload-reader.ts';
import { PayloadWriter } from '../payload-writer.ts';
import { Sampler } from '../sampler.ts';
import type { Codec, CompatibilityOptions, Incompatibility, LookupForm, ParsedSchema } from '../schema.ts';
import { avroIncompatibilities } from './compatibility.ts';
import { type Decoder, jsonDecoder, valueDecoder } from './decoder.ts';
import { encodeAvro } from './encoder.ts';
import { AvroParser } from './parser.ts';
import { printAvro } from './printer.ts';
import { sampleAvro } from './sample.ts';
import { type AvroType, branchName, type NamedType } from './types.ts';

export function parse(schema: string, references: ReadonlyMap<string, string>, isRegistered: boolean): ParsedSchema {
  const parser = new AvroParser(!isRegistered);
  // Two references may name different types of the same schema.
  const parsed = new Set<string>();
  for (const [name, text] of references) {
    if (!parsed.has(text)) inReference(name, () => parser.parse(text));
    parsed.add(text);
  }
  const referenced = [...parser.named.values()];
  return new AvroSchema(parser.parse(schema), referenced);
}

class AvroSchema implements ParsedSchema {
  readonly type = 'AVRO';
  readonly name: string;
  readonly #root: AvroType;
  readonly #referenced: readonly NamedType[];
  #codec: Codec | undefined;

  constructor(root: AvroType, referenced: readonly NamedType[]) {
    this.name = branchName(root);
    this.#root = root;
    this.#referenced = referenced;
  }

  text(): string {
    return printAvro(this.#root, this.#referenced, 'stored');
  }

  normalizedText(): string {
    return printAvro(this.#root, this.#referenced, 'normalized');
  }

  lookupText({ isNormalized, isResolved, isLossy }: LookupForm): string {
    const normalized = isLossy ? 'lossy' : 'normalized';
    return printAvro(this.#root, isResolved ? [] : this.#referenced, isNormalized ? normalized : 'sorted');
  }

  serialized(): string {
    return this.text();
  }

  resolvedText(): string {
    return printAvro(this.#root, [], 'stored');
  }

  incompatibilities(writer: ParsedSchema, options: CompatibilityOptions = {}): Incompatibility[] {
    return compareSchemas<AvroSchema>(this, writer, options, (other, comparison) =>
      avroIncompatibilities(this.#root, other.#root, comparison),
    );
  }

  codec(): Codec {
    this.#codec ??= avroCodec(this.#root);
    return this.#codec;
  }
}

function avroCodec(root: AvroType): Codec {
  const readable = jsonDecoder(root, true);
  const standard = jsonDecoder(root, false);
  const values = valueDecoder(root);
  const readerOf = (payload: Buffer) => new PayloadReader(root.kind === 'bytes' ? withLength(payload) : payload);
  const fits = (payload: Buffer): boolean => {
    const reader = readerOf(payload);
    // Failing is the usual outcome here, and a stack trace costs several times as much as decoding a record.
    const { stackTraceLimit } = Error;
    Reflect.set(Error, 'stackTraceLimit', 0);
    try {
      values(reader);
    } catch (error) {
      if (!(error instanceof SchemaDataError)) throw error;
      return false;
    } finally {
      Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
    }
    return reader.position === reader.end;
  };
  const run = <T>(decode: Decoder<T>, payload: Buffer): T => {
    const reader = readerOf(payload);
    const result = decode(reader);
    const unread = reader.end - reader.position;
    if (unread === 0) return result;
    throw new SchemaDataError(
      `the record ends after ${reader.position} of ${reader.end} bytes; it may have another schema`,
    );
  };
  return {
    name: branchName(root),
    messageIndexes: undefined,
    fits,
    toJson: (payload, style = 'readable') => run(style === 'readable' ? readable : standard, payload),
    fromJson: (text, style = 'readable') => encodeAvro(root, parseRecordJson(text), style === 'readable'),
    decode: (payload) => run(values, payload),
    encode: (value) => encodeAvro(root, value, true),
    sample: (random, nowMs) => sampleAvro(root, new Sampler(random, nowMs)),
  };
}

/** Confluent's serializers write a top-level bytes value without its length. */
function withLength(payload: Buffer): Buffer {
  const writer = new PayloadWriter();
  writer.zigzag(payload.length);
  writer.raw(payload);
  return writer.finish();
}
