import { crc32, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { CODEC, DecompressedTooLargeError, decompress } from '../../../src/protocol/compression/compression.ts';
import { ProtocolError } from '../../../src/protocol/kafka-error.ts';

const ONE = gzipSync('one');
const TWO = gzipSync('two');
const JUNK = Buffer.from('junk');

const read = (parts: readonly Buffer[], maxBytes = 100): string =>
  Buffer.from(decompress(CODEC.gzip, Buffer.concat(parts), maxBytes)).toString();

describe('bytes after the last gzip member', () => {
  it.each([
    ['text', JUNK],
    ['zeros', Buffer.alloc(4)],
    ['a partial header', TWO.subarray(0, 5)],
    ['a header with an unterminated name', Buffer.from('1f8b08080000000000036162', 'hex')],
  ])('are ignored if they are %s', (_name, trailing) => {
    expect(read([ONE, TWO, trailing])).toBe('onetwo');
  });

  it('are ignored after a member with every optional header field', () => {
    const header = Buffer.from('1f8b081e000000000003' + '02000102' + '6e00' + '6300', 'hex');
    const headerCrc = Buffer.alloc(2);
    headerCrc.writeUInt16LE(crc32(header) & 0xffff);
    expect(read([header, headerCrc, ONE.subarray(10), JUNK])).toBe('one');
  });

  it('do not hide a corrupt or truncated member', () => {
    for (const fromEnd of [1, 5]) {
      const corrupt = Buffer.from(TWO);
      corrupt[corrupt.length - fromEnd]! ^= 1;
      expect(() => read([ONE, corrupt, JUNK])).toThrow(ProtocolError);
    }
    for (let length = 10; length < TWO.length; length++) {
      expect(() => read([ONE, TWO.subarray(0, length)]), `${length} bytes`).toThrow(ProtocolError);
    }
    expect(() => read([JUNK, ONE])).toThrow(ProtocolError);
  });

  it('do not lift the size limit', () => {
    expect(read([ONE, TWO, JUNK], 6)).toBe('onetwo');
    expect(() => read([ONE, TWO, JUNK], 5)).toThrow(DecompressedTooLargeError);
  });
});
