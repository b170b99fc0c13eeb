/** The JSON Schema format behind the common interface of schema.ts. Records are validated when written, not when read. */
import { isUtf8 } from 'node:buffer';
import { tryJson } from '../../base/try-json.ts';
import { compareSchemas } from '../comparison.ts';
import { type FieldPath, SchemaDataError } from '../errors.ts';
import { type Json, JsonNumber, parseRecordJson, parseSchemaJson, printJson } from '../json.ts';
import { Budget, MAX_RECORD_STEPS } from '../limits.ts';
import { Sampler } from '../sampler.ts';
import type { Codec, CompatibilityOptions, Incompatibility, LookupForm, ParsedSchema } from '../schema.ts';
import { describeValue, membersOf, narrowed, setProperty } from '../values.ts';
import { jsonIncompatibilities } from './compatibility.ts';
import { loadSchema, type SchemaNode } from './loader.ts';
import { sampleJson } from './sample.ts';
import { Validator } from './validator.ts';

export function parse(schema: string, references: ReadonlyMap<string, string>): ParsedSchema {
  const json = parseSchemaJson(schema);
  return new JsonSchema(json, loadSchema(json, references));
}

class JsonSchema implements ParsedSchema {
  readonly type = 'JSON';
  readonly name: string | undefined;
  readonly #json: Json;
  readonly #root: SchemaNode;
  #codec: Codec | undefined;

  constructor(json: Json, root: SchemaNode) {
    const title = root.keywords.get('title') ?? root.ref?.keywords.get('title');
    this.name = typeof title === 'string' ? title : undefined;
    this.#json = json;
    this.#root = root;
  }

  text(): string {
    return printJson(this.#json, { number: bigDecimalText });
  }

  normalizedText(): string {
    return printJson(this.#json, { number: bigDecimalText, sortKeys: true });
  }

  lookupText({ isNormalized }: LookupForm): string {
    return isNormalized ? this.normalizedText() : this.text();
  }

  serialized(): string {
    return this.text();
  }

  resolvedText(): string {
    return this.text();
  }

  incompatibilities(writer: ParsedSchema, options: CompatibilityOptions = {}): Incompatibility[] {
    return compareSchemas<JsonSchema>(this, writer, options, (other, comparison) =>
      jsonIncompatibilities(this.#root, other.#root, comparison),
    );
  }

  codec(): Codec {
    this.#codec ??= jsonCodec(this.#root, this.name);
    return this.#codec;
  }
}

/** Confluent reads a fraction or an exponent as a BigDecimal, and stores what its `toString` returns. */
function bigDecimalText({ text }: JsonNumber): string {
  const [, sign, whole, fraction = '', exponent = '0'] = /^(-?)(\d+)(?:\.(\d+))?(?:[eE](.{1,9}))?$/.exec(text) ?? [];
  if (whole === undefined) return text;
  const digits = (whole + fraction).replace(/^0+(?=\d)/, '');
  const scale = fraction.length - Number(exponent);
  const adjusted = digits.length - 1 - scale;
  const prefix = digits === '0' ? '' : sign;
  if (scale === 0) return prefix + digits;
  if (scale > 0 && adjusted >= -6) {
    const padded = digits.padStart(scale + 1, '0');
    return `${prefix}${padded.slice(0, -scale)}.${padded.slice(-scale)}`;
  }
  return `${prefix}${digits[0]}${digits.length > 1 ? '.' : ''}${digits.slice(1)}E${adjusted < 0 ? '' : '+'}${adjusted}`;
}

function jsonCodec(root: SchemaNode, name: string | undefined): Codec {
  const newBudget = () =>
    new Budget((reason) => new SchemaDataError(`validating the record ${reason}`), MAX_RECORD_STEPS);
  const write = (json: Json): Buffer => {
    const violation = new Validator(newBudget()).check(root, json);
    if (violation !== undefined) throw new SchemaDataError(violation.problem(), violation.path);
    return Buffer.from(printJson(json));
  };
  return {
    name,
    messageIndexes: undefined,
    toJson(payload) {
      const text = payloadText(payload);
      return isOneLineOfJson(text) ? text : printJson(parseRecordJson(text));
    },
    fromJson: (text) => write(parseRecordJson(text)),
    decode: (payload) => toValue(parseRecordJson(payloadText(payload))),
    encode: (value) => write(fromValue(value, [], newBudget())),
    sample: (random, nowMs) => printJson(sampleJson(root, new Sampler(random, nowMs))),
  };
}

function payloadText(payload: Buffer): string {
  if (!isUtf8(payload)) throw new SchemaDataError('the payload is not UTF-8 text; it may have another schema');
  return payload.toString();
}

function isOneLineOfJson(text: string): boolean {
  return tryJson(text) !== undefined && !/[\n\r\t]/.test(text);
}

function toValue(json: Json): unknown {
  if (json instanceof JsonNumber)
    return json.isIntegral && json.text.length > 15 ? narrowed(BigInt(json.text)) : json.value;
  if (Array.isArray(json)) return json.map(toValue);
  if (!(json instanceof Map)) return json;
  const object = {};
  for (const [key, member] of json) setProperty(object, key, toValue(member));
  return object;
}

/** Converts a value as `JSON.stringify` does, but keeps bigints and rejects what that would replace with null. */
function fromValue(original: unknown, path: FieldPath, budget: Budget): Json {
  if (original instanceof Uint8Array) return Buffer.from(original).toString('base64');
  const convertible = original as { toJSON?: () => unknown } | null | undefined;
  const value = typeof convertible?.toJSON === 'function' ? convertible.toJSON() : original;
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value === 'bigint' || Number.isFinite(value)) return new JsonNumber(String(value));
  return budget.nested(() => {
    if (Array.isArray(value)) return Array.from(value, (item, i) => fromValue(item, [...path, i], budget));
    const members = membersOf(value);
    if (members === undefined) throw new SchemaDataError(`JSON cannot represent ${describeValue(value)}`, path);
    return new Map([...members].map(([key, member]) => [String(key), fromValue(member, [...path, key], budget)]));
  });
}
