/**
 * Iterated SHA-1. PKCS12 files from Java 9 to 15 need several hundred thousand iterations, which take most of a second
 * with one call to Node's crypto each.
 */
const START = Int32Array.of(0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0);
const CONSTANTS = Int32Array.of(0x5a827999, 0x6ed9eba1, 0x8f1bbcdc, 0xca62c1d6);

/** Hashes the digest repeatedly, `times` times. */
export function sha1Chain(digest: Buffer, times: number): Buffer {
  const state = Int32Array.from({ length: 5 }, (_, i) => digest.readInt32BE(4 * i));
  const words = new Int32Array(80);
  for (let i = 0; i < times; i++) {
    words.set(state);
    // The padding of a 20-byte message: a one bit, zeros, and the length in bits.
    words[5] = 0x80000000;
    words.fill(0, 6, 15);
    words[15] = 160;
    state.set(START);
    addBlock(state, words);
  }
  const result = Buffer.alloc(20);
  for (let i = 0; i < 5; i++) result.writeInt32BE(state[i] as number, 4 * i);
  return result;
}

function addBlock(state: Int32Array, words: Int32Array): void {
  for (let i = 16; i < 80; i++) {
    const mixed =
      (words[i - 3] as number) ^ (words[i - 8] as number) ^ (words[i - 14] as number) ^ (words[i - 16] as number);
    words[i] = (mixed << 1) | (mixed >>> 31);
  }
  let [a, b, c, d, e] = state as unknown as [number, number, number, number, number];
  for (let i = 0; i < 80; i++) {
    const quarter = (i / 20) | 0;
    const chosen = quarter === 0 ? (b & c) | (~b & d) : quarter === 2 ? (b & c) | (b & d) | (c & d) : b ^ c ^ d;
    const next = (((a << 5) | (a >>> 27)) + chosen + e + (CONSTANTS[quarter] as number) + (words[i] as number)) | 0;
    e = d;
    d = c;
    c = (b << 30) | (b >>> 2);
    b = a;
    a = next;
  }
  state[0] = (state[0] as number) + a;
  state[1] = (state[1] as number) + b;
  state[2] = (state[2] as number) + c;
  state[3] = (state[3] as number) + d;
  state[4] = (state[4] as number) + e;
}
