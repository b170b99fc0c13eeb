/**
 * Request and response frames: size, header, body. Encoded frames start with the four-byte size; frames to decode do
 * not, because the connection has already stripped it. `clientId` is never compact, even in the flexible header. An
 * ApiVersions response always uses header version 0, so that a client can parse it before it knows the broker's
 * versions.
 */
import { ApiKey, firstFlexibleVersion } from './apis.ts';
import { type Allocate, decodeMessage, decodePrefix, encodeFrame, encodeInto } from './codec.ts';
import type { Omission, Writer } from './compiler/writer.ts';
import { ProtocolError } from './kafka-error.ts';
import { requestHeader, responseHeader } from './messages/header.ts';
import { inVersions, type Message, type RecordsSource } from './schema.ts';

export interface DecodedRequestHeader {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  /** The position at which the body starts. */
  readonly bodyStart: number;
}

export function requestHeaderVersion(message: Message, version: number): 1 | 2 {
  return inVersions(message.flexible, version) ? 2 : 1;
}

export function responseHeaderVersion(message: Message, version: number): 0 | 1 {
  return message.apiKey !== ApiKey.ApiVersions && inVersions(message.flexible, version) ? 1 : 0;
}

/**
 * Accepts an unsupported API version, because an ApiVersions request from a newer client must get a response. The API
 * key must be known, because it determines the header format.
 */
export function decodeRequestHeader(frame: Uint8Array): DecodedRequestHeader {
  if (frame.length < 8) throw new ProtocolError(`a request of ${frame.length} bytes has no header`);
  const apiKey = int16At(frame, 0);
  const apiVersion = int16At(frame, 2);
  const firstFlexible = firstFlexibleVersion(apiKey);
  if (firstFlexible === undefined) throw new ProtocolError(`unknown API key ${apiKey}`);
  const { value, end } = decodePrefix(requestHeader, apiVersion >= firstFlexible ? 2 : 1, frame);
  return { apiKey, apiVersion, correlationId: value.correlationId, clientId: value.clientId, bodyStart: end };
}

export function encodeRequestFrame<Out, In>(
  message: Message<Out, In>,
  version: number,
  header: { readonly correlationId: number; readonly clientId: string | null },
  value: NoInfer<In>,
): Buffer {
  const frame = encodeFrame((writer) => {
    writer.take(4);
    encodeInto(writer, requestHeader, requestHeaderVersion(message, version), {
      requestApiKey: message.apiKey,
      requestApiVersion: version,
      correlationId: header.correlationId,
      clientId: header.clientId,
    });
    encodeInto(writer, message, version, value);
    putSize(writer);
  }, Buffer.allocUnsafe);
  return frame;
}

/** `allocate` returns the exact-size frame that record sources write into. It must not encode anything. */
export function encodeResponseFrame<Out, In>(
  message: Message<Out, In>,
  version: number,
  correlationId: number,
  value: NoInfer<In>,
  allocate: Allocate = Buffer.allocUnsafe,
): Buffer {
  return encodeFrame((writer) => writeResponse(writer, message, version, correlationId, value), allocate);
}

/** A frame without some of its records, which the connection sends from their files. */
export interface SplitFrame {
  readonly bytes: Buffer;
  readonly omissions: readonly Omission[];
}

export interface FrameTarget {
  readonly allocate: Allocate;
  /** Decides whether records are left out of the frame. Must not encode anything. */
  readonly omits: (source: RecordsSource) => boolean;
}

/** Like `encodeResponseFrame`, but returns a `SplitFrame` if the target omits any records. */
export function encodeResponseFor<Out, In>(
  target: FrameTarget,
  message: Message<Out, In>,
  version: number,
  correlationId: number,
  value: NoInfer<In>,
): Buffer | SplitFrame {
  let omissions: readonly Omission[] = NO_OMISSIONS;
  const bytes = encodeFrame((writer) => {
    writeResponse(writer, message, version, correlationId, value);
    if (writer.hasHoles) omissions = writer.omit(target.omits);
  }, target.allocate);
  return omissions.length === 0 ? bytes : { bytes, omissions };
}

const NO_OMISSIONS: readonly Omission[] = [];

function writeResponse<Out, In>(
  writer: Writer,
  message: Message<Out, In>,
  version: number,
  correlationId: number,
  value: NoInfer<In>,
): void {
  writer.take(4);
  encodeInto(writer, responseHeader, responseHeaderVersion(message, version), { correlationId });
  encodeInto(writer, message, version, value);
  putSize(writer);
}

export function decodeResponseFrame<Out, In>(
  message: Message<Out, In>,
  version: number,
  frame: Uint8Array,
): { readonly correlationId: number; readonly body: Out } {
  const { value, end } = decodePrefix(responseHeader, responseHeaderVersion(message, version), frame);
  return { correlationId: value.correlationId, body: decodeMessage(message, version, frame, end) };
}

export function putSize(writer: Writer): void {
  const size = writer.size - 4;
  if (size > 2147483647) throw new ProtocolError(`a frame of ${size} bytes is too large`);
  writer.buffer.writeInt32BE(size, 0);
}

function int16At(bytes: Uint8Array, position: number): number {
  return (((bytes[position] as number) << 24) >> 16) | (bytes[position + 1] as number);
}
