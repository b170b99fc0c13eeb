/**
 * Compiles the codec of one message at one version. There are two implementations with identical behaviour, which tests
 * compare: closures, which are cheap to create, and generated source, which runs faster. A codec starts as closures and
 * switches to generated source after a few dozen uses or one large message, if the process allows code generation. A
 * command that uses each message once or twice therefore never pays for code generation.
 */
import { uuidFromBytes } from '../../base/uuid.ts';
import { writeUnsignedVarint } from '../../base/varint.ts';
import { functionFromSource } from '../../runtime/modules/code-generation.ts';
import { structDecoder } from './decode-closures.ts';
import { DECODE_HELPERS, decoderSource } from './decode-source.ts';
import { structEncoder, tagsEncoder } from './encode-closures.ts';
import { ENCODE_HELPERS, encoderSource } from './encode-source.ts';
import { EMPTY_BUFFER, isAbsentValue, type StructPlan } from './plan.ts';
import * as readerHelpers from './reader.ts';
import { type Cursor, Reader } from './reader.ts';
import type { Writer } from './writer.ts';
import * as writerHelpers from './writer.ts';

/** Stores the message's end position in `cursor`. The caller must have checked that the range is within `bytes`. */
export type DecodeFunction = (bytes: Buffer, start: number, end: number, cursor: Cursor) => unknown;
export type EncodeFunction = (writer: Writer, value: unknown) => void;

const HELPERS: Readonly<Record<string, unknown>> = {
  ...readerHelpers,
  ...writerHelpers,
  uuidFromBytes,
  isAbsentValue,
  writeTags,
  emptyBuffer: EMPTY_BUFFER,
  writeUnsignedVarint,
};
const DECODE_VALUES = DECODE_HELPERS.map(helper);
const ENCODE_VALUES = ENCODE_HELPERS.map(helper);

/** Generating code costs about as much as it saves on a few hundred small messages, or on one message of this size. */
const USES_AS_CLOSURES = 64;
const LARGE_BYTES = 8 * 1024;
/** The size in bytes is unknown before encoding, so the encoder counts array elements. */
const LARGE_ELEMENTS = 1000;

/** `replace` receives the generated decoder when it takes over. */
export function compileDecoder(
  plan: StructPlan,
  version: number,
  replace: (decode: DecodeFunction) => void,
): DecodeFunction {
  const closures = closureDecoder(plan);
  let usesLeft = USES_AS_CLOSURES;
  return (bytes, start, end, cursor) => {
    if (usesLeft > 0 && end - start < LARGE_BYTES) {
      usesLeft--;
      return closures(bytes, start, end, cursor);
    }
    const decode = generatedDecoder(plan, version) ?? closures;
    replace(decode);
    return decode(bytes, start, end, cursor);
  };
}

/** `replace` receives the generated encoder when it takes over. */
export function compileEncoder(
  plan: StructPlan,
  version: number,
  replace: (encode: EncodeFunction) => void,
): EncodeFunction {
  const closures = closureEncoder(plan, version);
  let usesLeft = USES_AS_CLOSURES;
  return (writer, value) => {
    if (usesLeft > 0 && !isLargeMessage(value)) {
      usesLeft--;
      closures(writer, value);
      return;
    }
    const encode = generatedEncoder(plan, version) ?? closures;
    replace(encode);
    encode(writer, value);
  };
}

export function isLargeMessage(value: unknown): boolean {
  return elementsLeft(value, LARGE_ELEMENTS) <= 0;
}

/** Subtracts the number of elements in a struct's arrays, at any depth, from `limit`. Stops once none are left. */
function elementsLeft(struct: unknown, limit: number): number {
  if (typeof struct !== 'object' || struct === null || ArrayBuffer.isView(struct)) return limit;
  let left = limit;
  // This runs for most responses, and `Object.values` would allocate.
  for (const name in struct) {
    const member = (struct as Record<string, unknown>)[name];
    if (!Array.isArray(member)) continue;
    left -= member.length;
    for (let i = 0; i < member.length && left > 0; i++) left = elementsLeft(member[i], left);
  }
  return left;
}

/** Returns null if code generation is disallowed. */
export function generatedDecoder(plan: StructPlan, version: number): DecodeFunction | null {
  const make = functionFromSource(DECODE_HELPERS, decoderSource(plan, version));
  return make === null ? null : (make(...(DECODE_VALUES as never[])) as DecodeFunction);
}

/** Returns null if code generation is disallowed. */
export function generatedEncoder(plan: StructPlan, version: number): EncodeFunction | null {
  const { body, plans } = encoderSource(plan, version);
  const make = functionFromSource([...ENCODE_HELPERS, 'k'], body);
  return make === null ? null : (make(...(ENCODE_VALUES as never[]), plans as never) as EncodeFunction);
}

export function closureDecoder(plan: StructPlan): DecodeFunction {
  const decode = structDecoder(plan);
  return (bytes, start, end, cursor) => {
    const reader = new Reader(bytes, start, end);
    const value = decode(reader);
    cursor.position = reader.position;
    return value;
  };
}

export function closureEncoder(plan: StructPlan, version: number): EncodeFunction {
  return structEncoder(plan, version);
}

function helper(name: string): unknown {
  const value = HELPERS[name];
  if (value === undefined) throw new TypeError(`generated code has no helper ${name}`);
  return value;
}

const TAG_ENCODERS = new WeakMap<StructPlan, ReturnType<typeof tagsEncoder>>();

/** Structs with unknown tags are rare, so generated code delegates them to the closure encoder. */
function writeTags(writer: Writer, plan: StructPlan, version: number, members: Record<string, unknown>): void {
  let encode = TAG_ENCODERS.get(plan);
  if (encode === undefined) {
    encode = tagsEncoder(plan, version);
    TAG_ENCODERS.set(plan, encode);
  }
  encode(writer, members);
}
