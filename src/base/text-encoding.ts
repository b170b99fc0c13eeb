/**
 * Detects the encoding of a text file. Windows editors and shells may write a byte-order mark or UTF-16. The mark is
 * never part of the text.
 */

export interface TextMark {
  readonly encoding: 'UTF-8' | 'UTF-16LE' | 'UTF-16BE';
  readonly size: number;
}

/** Returns the leading byte-order mark, if any. */
export function textMark(bytes: Uint8Array): TextMark | undefined {
  const [first, second, third] = bytes;
  if (first === 0xef && second === 0xbb && third === 0xbf) return { encoding: 'UTF-8', size: 3 };
  if (first === 0xff && second === 0xfe) return { encoding: 'UTF-16LE', size: 2 };
  if (first === 0xfe && second === 0xff) return { encoding: 'UTF-16BE', size: 2 };
  return undefined;
}

/**
 * Detects UTF-16 without a byte-order mark if the text starts with two ASCII characters; no other encoding pairs each
 * with a zero byte.
 */
export function looksLikeUtf16(bytes: Uint8Array): TextMark['encoding'] | undefined {
  const isPlain = (byte = 0) => byte === 9 || byte === 10 || byte === 13 || (byte >= 0x20 && byte < 0x7f);
  const [a, b, c, d] = bytes;
  if (isPlain(a) && b === 0 && isPlain(c) && d === 0) return 'UTF-16LE';
  if (a === 0 && isPlain(b) && c === 0 && isPlain(d)) return 'UTF-16BE';
  return undefined;
}

/** Decodes a configuration file in the detected encoding, or in `otherwise` if none is detected. */
export function decodeText(bytes: Uint8Array, otherwise: 'utf8' | 'latin1'): string {
  const mark = textMark(bytes);
  const encoding = mark?.encoding ?? looksLikeUtf16(bytes);
  const text = Buffer.from(bytes.buffer, bytes.byteOffset + (mark?.size ?? 0), bytes.length - (mark?.size ?? 0));
  if (encoding === undefined) return text.toString(otherwise);
  if (encoding === 'UTF-8') return text.toString('utf8');
  if (encoding === 'UTF-16LE') return text.toString('utf16le');
  return Buffer.from(text.subarray(0, text.length & ~1))
    .swap16()
    .toString('utf16le');
}
