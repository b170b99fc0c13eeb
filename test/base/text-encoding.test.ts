/** Text files as editors and shells save them. */
import { describe, expect, it } from 'vitest';
import { decodeText, looksLikeUtf16, textMark } from '../../src/base/text-encoding.ts';

const TEXT = 'log.dirs=/größe\r\nnode.id=1\r\n';
const bigEndian = (text: string) => Buffer.from(text, 'utf16le').swap16();

describe('a configuration', () => {
  it.each([
    ['UTF-8', Buffer.from(TEXT)],
    ['UTF-8 with a mark', Buffer.from(`\uFEFF${TEXT}`)],
    ['UTF-16 with a mark', Buffer.from(`\uFEFF${TEXT}`, 'utf16le')],
    ['UTF-16 of the other order with a mark', bigEndian(`\uFEFF${TEXT}`)],
    ['UTF-16 without a mark', Buffer.from(TEXT, 'utf16le')],
    ['UTF-16 of the other order without a mark', bigEndian(TEXT)],
  ])('decodes to the same text in %s', (_, bytes) => {
    expect(decodeText(bytes, 'utf8')).toBe(TEXT);
  });

  it('falls back to ISO-8859-1 if requested and no encoding is detected', () => {
    expect(decodeText(Buffer.from(TEXT, 'latin1'), 'latin1')).toBe(TEXT);
    expect(decodeText(Buffer.from(`\uFEFF${TEXT}`), 'latin1')).toBe(TEXT);
  });

  it('tolerates an odd trailing byte in UTF-16', () => {
    expect(decodeText(Buffer.concat([bigEndian('\uFEFFab'), Buffer.from([0])]), 'utf8')).toBe('ab');
  });
});

it.each([
  ['', undefined],
  ['a', undefined],
  ['\0\0\0\0\x05', undefined],
  ['a\0b\0', 'UTF-16LE'],
  ['\0a\0b', 'UTF-16BE'],
  ['a\0bc', undefined],
])('bytes %j look like %s', (text, encoding) => {
  expect(looksLikeUtf16(Buffer.from(text, 'latin1'))).toBe(encoding);
  expect(textMark(Buffer.from(text, 'latin1'))).toBeUndefined();
});
