/**
 * Decodes responses strictly, with no bytes allowed after the message. The product's decoder ignores such bytes, as
 * Kafka does.
 */
import { decodeExactly, decodePrefix } from '../../src/protocol/codec.ts';
import { responseHeaderVersion } from '../../src/protocol/frames.ts';
import { responseHeader } from '../../src/protocol/messages/header.ts';
import type { Message } from '../../src/protocol/schema.ts';

export function decodeExactResponse<Out, In>(
  message: Message<Out, In>,
  version: number,
  frame: Uint8Array,
): { readonly correlationId: number; readonly body: Out } {
  const { value, end } = decodePrefix(responseHeader, responseHeaderVersion(message, version), frame);
  return { correlationId: value.correlationId, body: decodeExactly(message, version, frame, end) };
}
