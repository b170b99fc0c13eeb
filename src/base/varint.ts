/**
 * Protocol Buffers varints as Kafka uses them: unsigned (compact lengths, tags), 32-bit zigzag (record framing) and
 * 64-bit zigzag (record timestamps, as a JavaScript number).
 *
 * To avoid allocation, a read stores its end position in `varintEnd`. That is -1, and the returned value 0, if the
 * varint is truncated at `end`, too long for its width, or (for 64 bits) outside the safe integer range. Callers must
 * check `varintEnd` before using the value. As in Kafka, overlong encodings of small values are accepted.
 */

/** The position after the most recently read varint, or -1 if it was invalid. */
export let varintEnd = 0;

/** Reads a value in [0, 2^32-1] from at most five bytes. */
export function readUnsignedVarint(bytes: Uint8Array, at: number, end: number): number {
  let value = 0;
  let shift = 0;
  let i = at;
  while (i < end) {
    const byte = bytes[i++] as number;
    if (shift === 28 && byte > 0x0f) break;
    value |= (byte & 0x7f) << shift;
    if (byte < 0x80) {
      varintEnd = i;
      return value >>> 0;
    }
    shift += 7;
  }
  varintEnd = -1;
  return 0;
}

/** Reads a zigzag value in [-2^31, 2^31-1]. */
export function readVarint(bytes: Uint8Array, at: number, end: number): number {
  const raw = readUnsignedVarint(bytes, at, end);
  return (raw >>> 1) ^ -(raw & 1);
}

/**
 * Reads a zigzag value of up to three bytes without a store to `varintEnd`, and without checking for an end. Returns four
 * times the value plus its size, or 0 if the varint is longer.
 */
export function peekShortVarint(bytes: Uint8Array, at: number): number {
  let raw = bytes[at] as number;
  let size = 1;
  if (raw > 0x7f) {
    raw = (raw & 0x7f) | ((bytes[at + size++] as number) << 7);
    if (raw > 0x3fff) raw = (raw & 0x3fff) | ((bytes[at + size++] as number) << 14);
    if (raw > 0x1f_ffff) return 0;
  }
  return (((raw >> 1) ^ -(raw & 1)) << 2) | size;
}

/** Reads a 64-bit zigzag value from at most ten bytes. The value must be a safe integer. */
export function readVarlong(bytes: Uint8Array, at: number, end: number): number {
  let low = 0;
  let high = 0;
  let i = at;
  for (let n = 0; n < 10 && i < end; n++) {
    const byte = bytes[i++] as number;
    // The first four bytes hold the low 28 bits. The rest is summed in units of 2^28, which is exact up to 2^53 units.
    if (n < 4) low |= (byte & 0x7f) << (7 * n);
    else high += (byte & 0x7f) * 2 ** (7 * (n - 4));
    if (byte < 0x80) return n === 9 && byte > 1 ? notAVarint() : unzigzag(low, high, i);
  }
  return notAVarint();
}

function unzigzag(low: number, high: number, end: number): number {
  // value = (raw >>> 1) with the sign in bit 0; |value| <= 2^53-1 holds when raw < 2^54, that is high < 2^26.
  if (high >= 2 ** 26) return notAVarint();
  varintEnd = end;
  const magnitude = high * 2 ** 27 + (low >>> 1);
  if ((low & 1) === 0) return magnitude;
  if (magnitude === Number.MAX_SAFE_INTEGER) return notAVarint();
  return -magnitude - 1;
}

function notAVarint(): number {
  varintEnd = -1;
  return 0;
}

/** Writes a value in [0, 2^32-1] and returns the position after it. The target must have room for five bytes. */
export function writeUnsignedVarint(target: Uint8Array, at: number, value: number): number {
  let rest = value >>> 0;
  let i = at;
  while (rest > 0x7f) {
    target[i++] = (rest & 0x7f) | 0x80;
    rest >>>= 7;
  }
  target[i++] = rest;
  return i;
}

/** Writes a zigzag value in [-2^31, 2^31-1] and returns the position after it. */
export function writeVarint(target: Uint8Array, at: number, value: number): number {
  return writeUnsignedVarint(target, at, (value << 1) ^ (value >> 31));
}

/**
 * Writes a safe integer in zigzag encoding and returns the position after it. The target must have room for ten bytes.
 */
export function writeVarlong(target: Uint8Array, at: number, value: number): number {
  if (value >= -0x40000000 && value < 0x40000000) return writeVarint(target, at, value);
  // Compute the zigzag value (2v if v >= 0, else -2v-1) in two parts, split at bit 28, to stay within safe integers.
  const half = value < 0 ? -value - 1 : value;
  let low = (half % 2 ** 27) * 2 + (value < 0 ? 1 : 0);
  let high = Math.floor(half / 2 ** 27);
  let i = at;
  for (let n = 0; n < 4; n++) {
    target[i++] = (low & 0x7f) | 0x80;
    low >>>= 7;
  }
  while (high > 0x7f) {
    target[i++] = (high & 0x7f) | 0x80;
    high >>>= 7;
  }
  target[i++] = high;
  return i;
}

/** Returns the number of bytes that `writeUnsignedVarint` writes. */
export function unsignedVarintSize(value: number): number {
  const raw = value >>> 0;
  if (raw < 0x80) return 1;
  if (raw < 0x4000) return 2;
  if (raw < 0x20_0000) return 3;
  return raw < 0x1000_0000 ? 4 : 5;
}

/** Returns the number of bytes that `writeVarint` writes. */
export function varintSize(value: number): number {
  return unsignedVarintSize((value << 1) ^ (value >> 31));
}

/** Returns the number of bytes that `writeVarlong` writes. */
export function varlongSize(value: number): number {
  if (value >= -0x40000000 && value < 0x40000000) return varintSize(value);
  const half = value < 0 ? -value - 1 : value;
  return 4 + unsignedVarintSize(Math.floor(half / 2 ** 27));
}
