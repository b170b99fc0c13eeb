/**
 * RC2 decryption (RFC 2268). OpenSSL 1 and older Java releases encrypt the certificates in a PKCS12 file with it, and
 * Node's OpenSSL no longer supports it.
 */

/** PITABLE, the RFC's random permutation. */
const PI = Buffer.from(
  'd978f9c419ddb5ed28e9fd794aa0d89dc67e37832b76538e624c6488448bfba2179a59f587b34f1361456d8d09817d32bd8f40eb86b77b0bf09521225c6b4e82' +
    '54d66593ce60b21c7356c014a78cf1dc1275ca1f3bbee4d1423dd430a33cb6266fbf0eda4669075727f21d9bbc944303f811c7f690ef3ee706c3d52fc8661ed7' +
    '08e8eade8052eef784aa72ac354d6a2a961ad2715a1549744b9fd05e0418a4ecc2e0416e0f51cbcc2491af50a1f47039997c3a8523b8b47afc02365b25559731' +
    '2d5dfa98e38a92ae05df2910676cbac9d300e6cfe19ea82c6316013f58e289a90d38341bab33ffb0bb480c5fb9b1cd2ec5f3db47e5a59c770aa62068fe7fc1ad',
  'hex',
);

const BLOCK = 8;
const ROTATIONS = [1, 2, 3, 5] as const;

/** Expands the key to the 64-word schedule, with all key bits effective. */
function expandKey(key: Uint8Array): Uint16Array {
  const bytes = new Uint8Array(128);
  const size = key.length;
  bytes.set(key);
  const at = (index: number): number => bytes[index] as number;
  for (let i = size; i < 128; i++) bytes[i] = PI[(at(i - 1) + at(i - size)) & 0xff] as number;
  bytes[128 - size] = PI[at(128 - size)] as number;
  for (let i = 127 - size; i >= 0; i--) bytes[i] = PI[at(i + 1) ^ at(i + size)] as number;
  return Uint16Array.from({ length: 64 }, (_, i) => at(2 * i) | (at(2 * i + 1) << 8));
}

/** Decrypts a block in place. The 16-bit typed arrays wrap the arithmetic to a word. */
function decryptBlock(words: Uint16Array, key: Uint16Array): void {
  const word = (index: number): number => words[index & 3] as number;
  for (let round = 15; round >= 0; round--) {
    for (let i = 3; i >= 0; i--) {
      const turned = (word(i) >>> (ROTATIONS[i] as number)) | (word(i) << (16 - (ROTATIONS[i] as number)));
      const mixed = (word(i + 3) & word(i + 2)) + (~word(i + 3) & word(i + 1));
      words[i] = turned - (key[4 * round + i] as number) - mixed;
    }
    if (round !== 11 && round !== 5) continue;
    for (let i = 3; i >= 0; i--) words[i] = word(i) - (key[word(i + 3) & 63] as number);
  }
}

/** Decrypts in CBC mode and removes the PKCS7 padding. */
export function decryptRc2(encrypted: Uint8Array, keyBytes: Uint8Array, iv: Uint8Array): Buffer {
  if (encrypted.length === 0 || encrypted.length % BLOCK !== 0) throw new RangeError('RC2 needs whole blocks');
  const key = expandKey(keyBytes);
  const plain = Buffer.alloc(encrypted.length);
  const words = new Uint16Array(BLOCK / 2);
  for (let at = 0; at < encrypted.length; at += BLOCK) {
    for (let i = 0; i < 4; i++)
      words[i] = (encrypted[at + 2 * i] as number) | ((encrypted[at + 2 * i + 1] as number) << 8);
    decryptBlock(words, key);
    const before = at === 0 ? iv : encrypted.subarray(at - BLOCK, at);
    for (let i = 0; i < BLOCK; i++)
      plain[at + i] = (((words[i >> 1] as number) >>> (8 * (i & 1))) & 0xff) ^ (before[i] as number);
  }
  const padding = plain[plain.length - 1] as number;
  if (padding === 0 || padding > BLOCK) throw new RangeError('invalid RC2 padding');
  return plain.subarray(0, plain.length - padding);
}
