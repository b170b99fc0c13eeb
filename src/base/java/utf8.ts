/**
 * Decodes UTF-8 like Java's String. Both put U+FFFD where bytes are no text, but Java puts a single one for a surrogate
 * that was encoded on its own, where Node puts one for each of its bytes.
 */
const ENCODED_SURROGATE = /\xed[\xa0-\xbf][\x80-\xbf]?/;
const REPLACEMENT = '\ufffd';

export function javaUtf8Text(bytes: Buffer): string {
  const text = bytes.toString();
  if (!text.includes(REPLACEMENT + REPLACEMENT)) return text;
  const parts = bytes.toString('latin1').split(ENCODED_SURROGATE);
  return parts.map((part) => Buffer.from(part, 'latin1').toString()).join(REPLACEMENT);
}
