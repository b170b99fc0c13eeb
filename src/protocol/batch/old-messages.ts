/**
 * Messages from before Kafka 0.11 (formats v0 and v1), which old logs and old clients use. A message has an offset, a
 * size, a checksum, and either one record or several records compressed into its value. Format v0 has no timestamps.
 */

import { CODEC, DecompressedTooLargeError, decompress } from '../compression/compression.ts';
import { decompressLz4 } from '../compression/lz4.ts';
import type { ScratchBuffer } from '../compression/scratch-buffer.ts';
import { ProtocolError } from '../kafka-error.ts';
import { batchSizeAt, CODEC_MASK, int32At, int64At, magicAt, NO_TIMESTAMP, TIMESTAMP_TYPE_BIT } from './batch.ts';
import { DEFAULT_MAX_DECOMPRESSED_BYTES } from './record.ts';

const ATTRIBUTES_AT = 17;
const TIMESTAMP_AT = 18;
/** The minimum message size: offset, size, checksum, magic, attributes, key length and value length. */
export const MIN_MESSAGE_BYTES = 26;

export interface OldHeader {
  readonly offset: number;
  readonly magic: number;
  /** A CODEC value. Anything but none marks a wrapper message that contains other messages. */
  readonly codec: number;
  readonly timestamp: number;
  readonly isLogAppendTime: boolean;
}

export interface OldMessage extends OldHeader {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  /** The complete message as stored. */
  readonly bytes: Buffer;
}

export function oldHeaderAt(bytes: Uint8Array, at: number): OldHeader {
  const magic = magicAt(bytes, at);
  const attributes = bytes[at + ATTRIBUTES_AT] as number;
  return {
    offset: int64At(bytes, at),
    magic,
    codec: attributes & CODEC_MASK,
    timestamp: magic === 0 ? NO_TIMESTAMP : int64At(bytes, at + TIMESTAMP_AT),
    isLogAppendTime: magic !== 0 && (attributes & TIMESTAMP_TYPE_BIT) !== 0,
  };
}

/** Parses the message of `size` bytes at `at`. Its key and value are views of `source`. */
export function oldMessageAt(source: Buffer, at: number, size: number): OldMessage {
  const { offset, magic, codec, timestamp, isLogAppendTime } = oldHeaderAt(source, at);
  const bytes = source.subarray(at, at + size);
  const keyAt = TIMESTAMP_AT + (magic === 0 ? 0 : 8);
  const key = sized(bytes, keyAt);
  const value = sized(bytes, keyAt + 4 + (key?.length ?? 0));
  return { offset, magic, codec, timestamp, isLogAppendTime, key, value, bytes };
}

function sized(message: Buffer, at: number): Buffer | null {
  const length = at + 4 > message.length ? message.length : int32At(message, at);
  if (length > message.length - at - 4) throw new ProtocolError('a field extends past the end of a legacy message');
  return length < 0 ? null : message.subarray(at + 4, at + 4 + length);
}

/**
 * Returns the message itself, or the inner messages of a compressed wrapper. In v1, inner offsets are relative to the
 * first inner message, and the wrapper has the offset of the last one.
 */
export function oldRecords(outer: OldMessage): readonly OldMessage[] {
  if (outer.codec === CODEC.none) return [outer];
  const bytes = decompressWrapper(outer, DEFAULT_MAX_DECOMPRESSED_BYTES);
  const inner: OldMessage[] = [];
  // A producer may have left an incomplete message at the end.
  for (let at = 0, size = 0; bytes.length - at >= MIN_MESSAGE_BYTES; at += size) {
    size = batchSizeAt(bytes, at);
    if (size < MIN_MESSAGE_BYTES) throw new ProtocolError('a legacy message has an invalid size');
    if (size > bytes.length - at) break;
    inner.push(oldMessageAt(bytes, at, size));
  }
  const last = inner.at(-1);
  if (last === undefined) throw new ProtocolError('a compressed legacy message has no records');
  if (inner.some(({ codec }) => codec !== CODEC.none))
    throw new ProtocolError('a compressed legacy message contains compressed messages');
  const { isLogAppendTime } = outer;
  const first = outer.magic === 0 || outer.offset === 0 ? 0 : outer.offset - last.offset;
  if (first < 0) throw new ProtocolError('a legacy message has a lower offset than its inner records');
  return inner.map((record) => {
    const timestamp = isLogAppendTime && record.magic !== 0 ? outer.timestamp : record.timestamp;
    return { ...record, offset: first + record.offset, timestamp, isLogAppendTime };
  });
}

/** Returns the inner message set of a compressed wrapper. See `decompress` for `scratch`. */
export function decompressWrapper(
  { magic, codec, value }: OldMessage,
  maxBytes: number,
  scratch?: ScratchBuffer,
): Buffer {
  if (value === null) throw new ProtocolError('a compressed legacy message has no value');
  const tooLarge = () => new DecompressedTooLargeError(`legacy messages decompress to more than ${maxBytes} bytes`);
  // The first Kafka clients with LZ4 computed the header checksum over the wrong range.
  const bytes =
    magic === 0 && codec === CODEC.lz4
      ? decompressLz4(value, { maxBytes, tooLarge, scratch, ignoresHeaderChecksum: true })
      : decompress(codec, value, maxBytes, scratch);
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
