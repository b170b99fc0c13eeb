/**
 * Decodes UTF-8 as Java's String does. Both replace invalid bytes with U+FFFD, but Java emits one for an encoded lone
 * surrogate, whereas Node emits one per byte.
 */
const ENCODED_SURROGATE = /\xed[\xa0-\xbf][\x80-\xbf]?/;
const REPLACEMENT = '\ufffd';

export function javaUtf8Text(bytes: Buffer): string {
  const text = bytes.toString();
  if (!text.includes(REPLACEMENT + REPLACEMENT)) return text;
  const parts = bytes.toString('latin1').split(ENCODED_SURROGATE);
  return parts.map((part) => Buffer.from(part, 'latin1').toString()).join(REPLACEMENT);
}
