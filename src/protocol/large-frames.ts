/** Encodes and decodes response frames in steps. Slower in total than frames.ts, but it never holds the event loop for long. */

import { getOrCreate } from '../base/maps.ts';
import type { PureSteps } from '../base/steps.ts';
import { type Allocate, decodePrefix, encodeInto } from './codec.ts';
import { type StepDecoder, stepDecoder } from './compiler/decode-steps.ts';
import { type StepEncoder, stepEncoder } from './compiler/encode-steps.ts';
import { planMessage } from './compiler/plan.ts';
import { Reader } from './compiler/reader.ts';
import { Writer } from './compiler/writer.ts';
import { decodeResponseFrame, putSize, responseHeaderVersion } from './frames.ts';
import { responseHeader } from './messages/header.ts';
import type { Message } from './schema.ts';

/** By message and version. */
const ENCODERS = new WeakMap<Message, StepEncoder[]>();
const DECODERS = new WeakMap<Message, StepDecoder[]>();
const LARGE_FRAME_BYTES = 16 * 1024;

/** Returns the same bytes as `encodeResponseFrame`. Calls `onErrorCode` if they have an error code other than NONE. */
export function* encodeResponseInSteps(
  message: Message,
  version: number,
  correlationId: number,
  value: unknown,
  allocate: Allocate,
  onErrorCode?: () => void,
): PureSteps<Buffer> {
  const encoders = getOrCreate(ENCODERS, message, () => []);
  encoders[version] ??= stepEncoder(planMessage(message, version), version);
  const writer = new Writer();
  writer.take(4);
  encodeInto(writer, responseHeader, responseHeaderVersion(message, version), { correlationId });
  yield* encoders[version](writer, value as Record<string, unknown>);
  putSize(writer);
  if (writer.hasErrorCode) onErrorCode?.();
  return writer.finish(allocate);
}

/** Returns the same body as `decodeResponseFrame`. A small frame takes one step. */
export function* decodeResponseInSteps<Out, In>(
  message: Message<Out, In>,
  version: number,
  frame: Buffer,
): PureSteps<Out> {
  if (frame.length < LARGE_FRAME_BYTES) return decodeResponseFrame(message, version, frame).body;
  const decoders = getOrCreate(DECODERS, message, () => []);
  decoders[version] ??= stepDecoder(planMessage(message, version), version);
  const { end } = decodePrefix(responseHeader, responseHeaderVersion(message, version), frame);
  return (yield* decoders[version](new Reader(frame, end, frame.length))) as Out;
}
