/**
 * The LZ4 frame format with independent blocks, as Kafka writes and requires it. Blocks are compressed in TypeScript,
 * because the native package is no faster, and decompressed natively when it is available and the block is large
 * enough. The native decoder is up to three times as fast in a consumer. On a busy node both cost the same, because it
 * returns a new buffer for each block.
 */

import { ProtocolError } from '../kafka-error.ts';
import { nativeLz4 } from './native.ts';
import { ScratchBuffer } from './scratch-buffer.ts';

const MAGIC = 0x184d2204;
const VERSION_BITS = 0x40;
const VERSION_MASK = 0xc0;
const INDEPENDENT_BIT = 0x20;
const BLOCK_CHECKSUM_BIT = 0x10;
const CONTENT_SIZE_BIT = 0x08;
const CONTENT_CHECKSUM_BIT = 0x04;
const DICTIONARY_BIT = 0x01;
const UNCOMPRESSED_BIT = 0x8000_0000;
/** Kafka's block size. Its code in the frame descriptor is 4. */
const BLOCK_BYTES = 64 * 1024;
const BLOCK_CODE = 4;

/**
 * Decompresses the block bytes[from, end) into out[start, limit). Returns the end of the output, or -1 if the block is
 * corrupt or does not fit.
 */
export type Lz4BlockDecoder = (
  bytes: Uint8Array,
  from: number,
  end: number,
  out: Uint8Array,
  start: number,
  limit: number,
) => number;

function corrupt(what: string): ProtocolError {
  return new ProtocolError(`corrupt lz4 data: ${what}`);
}

function read32(bytes: Uint8Array, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
}

function write32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >>> 8;
  bytes[at + 2] = value >>> 16;
  bytes[at + 3] = value >>> 24;
}

const PRIME_1 = 0x9e3779b1;
const PRIME_2 = 0x85ebca77;
const PRIME_3 = 0xc2b2ae3d;
const PRIME_4 = 0x27d4eb2f;
const PRIME_5 = 0x165667b1;

function rotl(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits));
}

function round(lane: number, input: number): number {
  return Math.imul(rotl((lane + Math.imul(input, PRIME_2)) | 0, 13), PRIME_1);
}

/** xxHash32 with seed 0, unsigned. */
export function xxhash32(bytes: Uint8Array, start = 0, end = bytes.length): number {
  let at = start;
  let hash: number;
  if (end - start >= 16) {
    let a = (PRIME_1 + PRIME_2) | 0;
    let b = PRIME_2 | 0;
    let c = 0;
    let d = -PRIME_1 | 0;
    for (; at + 16 <= end; at += 16) {
      a = round(a, read32(bytes, at));
      b = round(b, read32(bytes, at + 4));
      c = round(c, read32(bytes, at + 8));
      d = round(d, read32(bytes, at + 12));
    }
    hash = (rotl(a, 1) + rotl(b, 7) + rotl(c, 12) + rotl(d, 18)) | 0;
  } else hash = PRIME_5;
  hash = (hash + (end - start)) | 0;
  for (; at + 4 <= end; at += 4) {
    hash = Math.imul(rotl((hash + Math.imul(read32(bytes, at), PRIME_3)) | 0, 17), PRIME_4);
  }
  for (; at < end; at++) hash = Math.imul(rotl((hash + Math.imul(bytes[at]!, PRIME_5)) | 0, 11), PRIME_1);
  hash = Math.imul(hash ^ (hash >>> 15), PRIME_2);
  hash = Math.imul(hash ^ (hash >>> 13), PRIME_3);
  return (hash ^ (hash >>> 16)) >>> 0;
}

/** Below this a native call costs more than it saves. */
const NATIVE_FROM_BYTES = 2048;
const SIZE_BYTES = 4;
/** Joins the size prefix and a block of the usual size for the native call. Allocated on first use. */
let nativeInput: Buffer | null = null;

const decompressBlock: Lz4BlockDecoder = (bytes, from, end, out, start, limit) => {
  const size = end - from;
  const native = size < NATIVE_FROM_BYTES || size > BLOCK_BYTES ? null : nativeLz4();
  if (native === null) return decompressLz4Block(bytes, from, end, out, start, limit);
  nativeInput ??= Buffer.allocUnsafeSlow(SIZE_BYTES + BLOCK_BYTES);
  write32(nativeInput, 0, limit - start);
  nativeInput.set(bytes.subarray(from, end), SIZE_BYTES);
  try {
    const block = native.uncompressSync(nativeInput.subarray(0, SIZE_BYTES + size));
    out.set(block, start);
    return start + block.length;
  } catch {
    return -1;
  }
};

/** Longer runs are faster with the methods of typed arrays, whose calls are expensive. */
const MAX_WORD_COPY_BYTES = 128;
const COPY_STEP_BYTES = 8;

/** Copies forwards in words of four bytes. Rounds `size` up to COPY_STEP_BYTES, for which both sides must have room. */
function copyWords(source: DataView, from: number, target: DataView, to: number, size: number): void {
  for (let i = 0; i < size; i += COPY_STEP_BYTES) {
    target.setInt32(to + i, source.getInt32(from + i, true), true);
    target.setInt32(to + i + 4, source.getInt32(from + i + 4, true), true);
  }
}

/** Copies a match. An overlapping match is periodic, so each step doubles the bytes copied. */
function copyLongMatch(out: Uint8Array, from: number, start: number, size: number): void {
  const end = start + size;
  for (let to = start; to < end; to += to - from) out.copyWithin(to, from, Math.min(to, from + end - to));
}

/** The pure TypeScript implementation. It may overwrite bytes between the end of its output and `limit`. */
export const decompressLz4Block: Lz4BlockDecoder = (bytes, from, end, out, start, limit) => {
  const input = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const output = new DataView(out.buffer, out.byteOffset, out.length);
  let at = from;
  let to = start;
  while (at < end) {
    const token = bytes[at++]!;
    let size = token >>> 4;
    if (size === 15) {
      let more: number;
      do {
        if (at >= end) return -1;
        more = bytes[at++]!;
        size += more;
      } while (more === 255);
    }
    if (size > 0) {
      if (size > end - at || size > limit - to) return -1;
      if (size > MAX_WORD_COPY_BYTES) out.set(bytes.subarray(at, at + size), to);
      else if (size + COPY_STEP_BYTES <= Math.min(end - at, limit - to)) copyWords(input, at, output, to, size);
      else for (let i = 0; i < size; i++) out[to + i] = bytes[at + i]!;
      at += size;
      to += size;
    }
    if (at === end) return to;
    if (end - at < 2) return -1;
    const offset = bytes[at]! | (bytes[at + 1]! << 8);
    at += 2;
    size = token & 15;
    if (size === 15) {
      let more: number;
      do {
        if (at >= end) return -1;
        more = bytes[at++]!;
        size += more;
      } while (more === 255);
    }
    size += 4;
    if (offset === 0 || offset > to - start || size > limit - to) return -1;
    if (size > MAX_WORD_COPY_BYTES) copyLongMatch(out, to - offset, to, size);
    else if (offset >= 4 && size + COPY_STEP_BYTES <= limit - to) copyWords(output, to - offset, output, to, size);
    else for (let i = 0; i < size; i++) out[to + i] = out[to - offset + i]!;
    to += size;
  }
  return end === from ? start : -1;
};

const HASH_BITS = 13;
/** The latest position of each hash. A position fits 16 bits, and the table fits the processor's first cache. */
const table = new Uint16Array(1 << HASH_BITS);
/** The format requires the last five bytes to be literals, and no match may start in the last twelve. */
const LAST_LITERALS = 5;
const MATCH_SAFETY = 12;
/** Holds the latest compressed block, which may be a little larger than its input. Allocated on first use. */
let packedBlock: Buffer | null = null;

/** Compresses one block of up to 64 KiB. The result is valid until the next call. */
function compressLz4Block(bytes: Uint8Array): Uint8Array {
  packedBlock ??= Buffer.allocUnsafeSlow(BLOCK_BYTES + 512);
  const out = packedBlock;
  const length = bytes.length;
  const input = new DataView(bytes.buffer, bytes.byteOffset, length);
  const output = new DataView(out.buffer, out.byteOffset, out.length);
  table.fill(0);
  let literal = 0;
  let at = 1;
  let to = 0;
  let misses = 64;
  while (at <= length - MATCH_SAFETY) {
    const word = input.getInt32(at, true);
    const slot = Math.imul(word, PRIME_1) >>> (32 - HASH_BITS);
    const candidate = table[slot]!;
    table[slot] = at;
    if (input.getInt32(candidate, true) !== word) {
      at += misses++ >>> 6;
      continue;
    }
    const size = 4 + matchingBytes(input, candidate + 4, at + 4, length - LAST_LITERALS);
    const literals = at - literal;
    to = writeToken(out, to, literals, size - 4);
    if (literals > MAX_WORD_COPY_BYTES) out.set(bytes.subarray(literal, at), to);
    else copyWords(input, literal, output, to, literals);
    output.setUint16(to + literals, at - candidate, true);
    to = writeLengthRest(out, to + literals + 2, size - 4);
    at += size;
    literal = at;
    misses = 64;
  }
  to = writeToken(out, to, length - literal, 0);
  out.set(bytes.subarray(literal), to);
  return out.subarray(0, to + length - literal);
}

/** Counts the bytes from `at` that equal those from `earlier`, up to `end`. Four bytes after `end` must be readable. */
function matchingBytes(input: DataView, earlier: number, at: number, end: number): number {
  const most = end - at;
  for (let size = 0; size < most; size += 4) {
    const difference = input.getInt32(earlier + size) ^ input.getInt32(at + size);
    if (difference !== 0) return Math.min(most, size + (Math.clz32(difference) >>> 3));
  }
  return most;
}

/** Starts a sequence. Returns the position of its literals. */
function writeToken(out: Uint8Array, start: number, literals: number, matchCode: number): number {
  out[start] = (Math.min(literals, 15) << 4) | Math.min(matchCode, 15);
  return writeLengthRest(out, start + 1, literals);
}

function writeLengthRest(out: Uint8Array, start: number, size: number): number {
  let to = start;
  if (size < 15) return to;
  let rest = size - 15;
  for (; rest >= 255; rest -= 255) out[to++] = 255;
  out[to++] = rest;
  return to;
}

const HEADER_BYTES = 7;
const HEADER = frameHeader();

function frameHeader(): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  write32(header, 0, MAGIC);
  header[4] = VERSION_BITS | INDEPENDENT_BIT;
  header[5] = BLOCK_CODE << 4;
  header[6] = xxhash32(header, 4, 6) >>> 8;
  return header;
}

/** Writes one frame of independent 64 KiB blocks without checksums, as Kafka's producer does. */
export function compressLz4(bytes: Uint8Array): Buffer {
  const parts: Uint8Array[] = [HEADER];
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
    const block = bytes.subarray(at, at + BLOCK_BYTES);
    const packed = compressLz4Block(block);
    const isSmaller = packed.length < block.length;
    const size = Buffer.allocUnsafe(4);
    write32(size, 0, isSmaller ? packed.length : block.length | UNCOMPRESSED_BIT);
    parts.push(size, isSmaller ? Buffer.from(packed) : block);
  }
  parts.push(Buffer.alloc(4));
  return Buffer.concat(parts);
}

/** Changes a frame from `compressLz4` for message format v0, whose header checksum also covers the magic (KIP-57). */
export function useOldHeaderChecksum(frame: Buffer): void {
  frame[6] = xxhash32(frame, 0, 6) >>> 8;
}

interface FrameDescriptor {
  readonly blockBytes: number;
  readonly blockChecksum: boolean;
  readonly contentChecksum: boolean;
  /** Position of the first block. */
  readonly at: number;
}

function readDescriptor(bytes: Uint8Array, start: number, ignoresChecksum: boolean): FrameDescriptor {
  if (bytes.length - start < HEADER_BYTES) throw corrupt('no frame header');
  if (read32(bytes, start) !== MAGIC) throw corrupt('no frame magic');
  const flags = bytes[start + 4]!;
  const blockCode = (bytes[start + 5]! >>> 4) & 7;
  if ((flags & VERSION_MASK) !== VERSION_BITS) throw corrupt('unknown frame version');
  if ((flags & INDEPENDENT_BIT) === 0) throw corrupt('dependent blocks are not supported');
  if ((flags & DICTIONARY_BIT) !== 0) throw corrupt('dictionaries are not supported');
  if (blockCode < BLOCK_CODE) throw corrupt('unknown block size');
  const at = start + 6 + ((flags & CONTENT_SIZE_BIT) !== 0 ? 8 : 0);
  if (at >= bytes.length) throw corrupt('truncated frame header');
  const isValid = ignoresChecksum || bytes[at] === ((xxhash32(bytes, start + 4, at) >>> 8) & 0xff);
  if (!isValid) throw corrupt('wrong header checksum');
  return {
    blockBytes: 1 << (2 * blockCode + 8),
    blockChecksum: (flags & BLOCK_CHECKSUM_BIT) !== 0,
    contentChecksum: (flags & CONTENT_CHECKSUM_BIT) !== 0,
    at: at + 1,
  };
}

export interface DecompressLz4Options {
  readonly maxBytes: number;
  /** Creates the error to throw if the output exceeds `maxBytes`. */
  readonly tooLarge: () => Error;
  readonly scratch?: ScratchBuffer | undefined;
  readonly decodeBlock?: Lz4BlockDecoder;
  readonly ignoresHeaderChecksum?: boolean;
}

/** Decompresses one frame. As in Kafka, the content checksum is skipped and trailing bytes are ignored. */
export function decompressLz4(bytes: Uint8Array, options: DecompressLz4Options): Uint8Array {
  const {
    maxBytes,
    tooLarge,
    scratch = new ScratchBuffer(),
    decodeBlock = decompressBlock,
    ignoresHeaderChecksum = false,
  } = options;
  const frame = readDescriptor(bytes, 0, ignoresHeaderChecksum);
  let out = scratch.reserve(Math.max(frame.blockBytes, bytes.length * 4), maxBytes);
  let to = 0;
  let at = frame.at;
  for (;;) {
    if (bytes.length - at < 4) throw corrupt('truncated block header');
    const word = read32(bytes, at);
    at += 4;
    if (word === 0) break;
    const size = word & 0x7fff_ffff;
    if (size > frame.blockBytes || size > bytes.length - at) throw corrupt('block extends past the end of the frame');
    // A block expands to at most 255 times its size, and to no more than the frame's block size.
    const most = word < 0 ? size : Math.min(frame.blockBytes, size * 255);
    if (Math.min(to + most, maxBytes) > out.length) out = scratch.reserve(to + most, maxBytes, out.subarray(0, to));
    if (word < 0) {
      if (size > out.length - to) throw tooLarge();
      out.set(bytes.subarray(at, at + size), to);
      to += size;
    } else {
      const limit = Math.min(out.length, to + frame.blockBytes);
      const end = decodeBlock(bytes, at, at + size, out, to, limit);
      if (end < 0) throw limit - to < most ? tooLarge() : corrupt('invalid block');
      to = end;
    }
    at += size;
    if (frame.blockChecksum) at = checked(bytes, at, xxhash32(bytes, at - size, at));
  }
  if (frame.contentChecksum && bytes.length - at < 4) throw corrupt('truncated checksum');
  return out.subarray(0, to);
}

function checked(bytes: Uint8Array, at: number, hash: number): number {
  if (bytes.length - at < 4) throw corrupt('truncated checksum');
  if (read32(bytes, at) !== (hash | 0)) throw corrupt('wrong checksum');
  return at + 4;
}
