/**
 * Writes a name, such as a group id, as one segment of a URL path. The browser code shares this file.
 *
 * Percent-encoding is not enough: nginx decodes `%2F` if `proxy_pass` has a URI, and browsers resolve `.` and `..` even
 * if they are encoded. Such a name is written as `~~` and its percent-encoding with `~` in place of `%`.
 */

const PREFIX = '~~';
const NEEDS_ESCAPING = /[/\\%\p{Cc}]|^\.\.?$|^~~/u;

export function encodeSegment(name: string | number | boolean): string {
  const encoded = encodeURIComponent(name);
  return NEEDS_ESCAPING.test(String(name)) ? PREFIX + encoded.replaceAll('~', '%7E').replaceAll('%', '~') : encoded;
}

/** Takes a segment after percent-decoding. Anything that `encodeSegment` would not have written is the name itself. */
export function unescapeSegment(segment: string): string {
  if (!segment.startsWith(PREFIX)) return segment;
  try {
    const name = decodeURIComponent(segment.slice(PREFIX.length).replaceAll('~', '%'));
    return encodeSegment(name) === segment ? name : segment;
  } catch {
    return segment;
  }
}
