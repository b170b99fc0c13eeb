/** MessagePack is recognized only if the record holds every item that it declares. */
import { ExtData, encode } from '@msgpack/msgpack';
import { describe, expect, it } from 'vitest';
import { decode } from '../../../src/admin/records/decode.ts';

const formatOf = (bytes: Uint8Array) => decode(Buffer.from(bytes), { topic: 't', part: 'value', key: null }).format;

describe('MessagePack detection', () => {
  it('accepts every type at every length', () => {
    const sized = [0, 1, 2, 4, 8, 16, 40, 300, 66_000].flatMap((length) => [
      'x'.repeat(length),
      new Uint8Array(length),
      new ExtData(1, new Uint8Array(length)),
      Array.from({ length }, () => 1),
      Object.fromEntries(Array.from({ length }, (_, i) => [i, 1])),
    ]);
    const numbers = [1, 100, 200, 300, 70_000, 2 ** 40, 0.5].flatMap((number) => [number, -number]);
    expect(formatOf(encode([null, true, false, numbers, sized]))).toBe('msgpack');
    expect(formatOf(encode([0.5], { forceFloat32: true }))).toBe('msgpack');
  });

  it('does not allocate arrays for items that are missing', () => {
    expect(formatOf(Buffer.from('dcffff'.repeat(30_000), 'hex'))).toBe('binary');
  });
});
