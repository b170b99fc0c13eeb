/**
 * Relays a large Fetch or ShareFetch response as it arrives. Its size is sent before its leader hints have been read, so the
 * hints cannot be rewritten. They are replaced with padding, and the client finds the new leader through Metadata instead.
 */
import { unsignedVarintSize, writeUnsignedVarint } from '../../base/varint.ts';
import { FIXED_SIZE } from '../../protocol/compiler/plan.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';
import { type FieldSpec, inVersions, type Message, type Primitive, type StructSpec } from '../../protocol/schema.ts';
import type { Relay } from './relay.ts';

const SIZE_AND_CORRELATION_ID_BYTES = 8;
const MAX_HINT_BYTES = 1024 * 1024;
const EMPTY_ARRAY = 1;
const NO_TAGGED_FIELDS = 0;
/** Tags that no message defines, of one byte and of two. Clients skip unknown tagged fields (KIP-482). */
const PADDING_TAGS = [127, 128];

export async function passTaggedFields(relay: Relay): Promise<void> {
  for (let count = await relay.passVarint(); count > 0; count--) {
    await relay.passVarint();
    await relay.pass(await relay.passVarint());
  }
}

export async function passCompactBytes(relay: Relay): Promise<void> {
  await relay.pass(Math.max(0, (await relay.passVarint()) - 1));
}

function isUntagged({ versions, tagged }: FieldSpec, version: number): boolean {
  return inVersions(versions, version) && !inVersions(tagged, version);
}

async function passValue(relay: Relay, type: Primitive | StructSpec, version: number): Promise<void> {
  if (typeof type === 'string') {
    // Any other primitive begins with its length plus one, because all versions with leader hints are flexible.
    const size = FIXED_SIZE[type];
    return size === 0 ? passCompactBytes(relay) : relay.pass(size);
  }
  for (const { spec } of Object.values(type.fields)) await passField(relay, spec, version);
  await passTaggedFields(relay);
}

async function passField(relay: Relay, field: FieldSpec, version: number): Promise<void> {
  if (!isUntagged(field, version)) return;
  const count = field.array ? (await relay.passVarint()) - 1 : 1;
  for (let index = 0; index < count; index++) await passValue(relay, field.type, version);
}

/** Returns a section of tagged fields that has exactly `size` bytes and no meaning. */
export function padding(size: number): Buffer {
  if (size === 1) return Buffer.of(NO_TAGGED_FIELDS);
  for (const tag of PADDING_TAGS) {
    const lengthAt = 1 + unsignedVarintSize(tag);
    const length = [1, 2, 3]
      .map((lengthBytes) => size - lengthAt - lengthBytes)
      .find((candidate) => candidate >= 0 && lengthAt + unsignedVarintSize(candidate) + candidate === size);
    if (length === undefined) continue;
    const bytes = Buffer.alloc(size);
    bytes[0] = 1;
    writeUnsignedVarint(bytes, 1, tag);
    writeUnsignedVarint(bytes, lengthAt, length);
    return bytes;
  }
  throw new ProtocolError('a response ends with invalid tagged fields');
}

/** `frameBytes` includes the size prefix. The message's last field must be `nodeEndpoints`. */
export async function streamResponse(
  relay: Relay,
  message: Message,
  version: number,
  frameBytes: number,
): Promise<void> {
  const end = relay.position + frameBytes;
  await relay.pass(SIZE_AND_CORRELATION_ID_BYTES);
  await passTaggedFields(relay);
  const { nodeEndpoints, ...others } = message.fields;
  for (const { spec } of Object.values(others)) await passField(relay, spec, version);
  const hintBytes = end - relay.position;
  if (hintBytes < 1 || hintBytes > MAX_HINT_BYTES) throw new ProtocolError('a response does not match its size');
  const noHints = nodeEndpoints && isUntagged(nodeEndpoints.spec, version) ? [EMPTY_ARRAY] : [];
  await relay.replace(hintBytes, Buffer.concat([Buffer.from(noHints), padding(hintBytes - noHints.length)]));
}
