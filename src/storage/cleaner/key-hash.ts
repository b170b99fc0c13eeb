/**
 * MD5 of a record key, which represents the key in the cleaner's offset map, as in Kafka. With a weaker hash, a client
 * could craft a colliding key and remove another key's latest value from the log. Node's MD5 is ten times slower for
 * short keys.
 */

/** The four words of the most recently computed hash. */
export const hash = new Int32Array(4);

const BLOCK_BYTES = 64;
const START = [0x67452301, 0xefcdab89 | 0, 0x98badcfe | 0, 0x10325476] as const;
const SINES = Int32Array.from({ length: 64 }, (_, i) => Math.floor(Math.abs(Math.sin(i + 1)) * 2 ** 32) | 0);
const words = new Int32Array(16);

/** Hashes bytes[start, end) and stores the result in `hash`. */
export function hashKey(bytes: Uint8Array, start: number, end: number): void {
  hash[0] = START[0];
  hash[1] = START[1];
  hash[2] = START[2];
  hash[3] = START[3];
  let at = start;
  for (; end - at >= BLOCK_BYTES; at += BLOCK_BYTES) {
    for (let w = 0; w < 16; w++) words[w] = wordAt(bytes, at + 4 * w);
    mixBlock();
  }
  let w = 0;
  for (; end - at >= 4; at += 4) words[w++] = wordAt(bytes, at);
  // MD5 padding: a single 1 bit after the key, and the length in bits at the end of the last block.
  let last = 0x80 << (8 * (end - at));
  for (let i = 0; at + i < end; i++) last |= bytes[at + i]! << (8 * i);
  words[w++] = last;
  if (w > 14) {
    words.fill(0, w);
    mixBlock();
    w = 0;
  }
  while (w < 14) words[w++] = 0;
  words[14] = (end - start) << 3;
  words[15] = (end - start) >>> 29;
  mixBlock();
}

function wordAt(bytes: Uint8Array, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
}

function rotateLeft(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits));
}

/** RFC 1321: four rounds over the sixteen words. */
function mixBlock(): void {
  const m = words;
  const t = SINES;
  let a = hash[0]!;
  let b = hash[1]!;
  let c = hash[2]!;
  let d = hash[3]!;
  for (let i = 0; i < 16; i += 4) {
    a = (rotateLeft((a + (d ^ (b & (c ^ d))) + m[i]! + t[i]!) | 0, 7) + b) | 0;
    d = (rotateLeft((d + (c ^ (a & (b ^ c))) + m[i + 1]! + t[i + 1]!) | 0, 12) + a) | 0;
    c = (rotateLeft((c + (b ^ (d & (a ^ b))) + m[i + 2]! + t[i + 2]!) | 0, 17) + d) | 0;
    b = (rotateLeft((b + (a ^ (c & (d ^ a))) + m[i + 3]! + t[i + 3]!) | 0, 22) + c) | 0;
  }
  for (let i = 16; i < 32; i += 4) {
    a = (rotateLeft((a + (c ^ (d & (b ^ c))) + m[(5 * i + 1) & 15]! + t[i]!) | 0, 5) + b) | 0;
    d = (rotateLeft((d + (b ^ (c & (a ^ b))) + m[(5 * i + 6) & 15]! + t[i + 1]!) | 0, 9) + a) | 0;
    c = (rotateLeft((c + (a ^ (b & (d ^ a))) + m[(5 * i + 11) & 15]! + t[i + 2]!) | 0, 14) + d) | 0;
    b = (rotateLeft((b + (d ^ (a & (c ^ d))) + m[(5 * i) & 15]! + t[i + 3]!) | 0, 20) + c) | 0;
  }
  for (let i = 32; i < 48; i += 4) {
    a = (rotateLeft((a + (b ^ c ^ d) + m[(3 * i + 5) & 15]! + t[i]!) | 0, 4) + b) | 0;
    d = (rotateLeft((d + (a ^ b ^ c) + m[(3 * i + 8) & 15]! + t[i + 1]!) | 0, 11) + a) | 0;
    c = (rotateLeft((c + (d ^ a ^ b) + m[(3 * i + 11) & 15]! + t[i + 2]!) | 0, 16) + d) | 0;
    b = (rotateLeft((b + (c ^ d ^ a) + m[(3 * i + 14) & 15]! + t[i + 3]!) | 0, 23) + c) | 0;
  }
  for (let i = 48; i < 64; i += 4) {
    a = (rotateLeft((a + (c ^ (b | ~d)) + m[(7 * i) & 15]! + t[i]!) | 0, 6) + b) | 0;
    d = (rotateLeft((d + (b ^ (a | ~c)) + m[(7 * i + 7) & 15]! + t[i + 1]!) | 0, 10) + a) | 0;
    c = (rotateLeft((c + (a ^ (d | ~b)) + m[(7 * i + 14) & 15]! + t[i + 2]!) | 0, 15) + d) | 0;
    b = (rotateLeft((b + (d ^ (c | ~a)) + m[(7 * i + 5) & 15]! + t[i + 3]!) | 0, 21) + c) | 0;
  }
  hash[0] = hash[0]! + a;
  hash[1] = hash[1]! + b;
  hash[2] = hash[2]! + c;
  hash[3] = hash[3]! + d;
}
