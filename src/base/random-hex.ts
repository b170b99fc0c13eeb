/** Returns two hexadecimal digits for each of `size` random bytes, for a unique name or a token. */
export function randomHex(random: { bytes(size: number): Uint8Array }, size: number): string {
  return Buffer.from(random.bytes(size)).toString('hex');
}
