import { PassThrough } from 'node:stream';
import zlib from 'node:zlib';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type GrowOutput, ZlibDecoder } from '../../../src/runtime/modules/zlib-decoder.ts';

const TEXT = 'one two three '.repeat(500);
const double: GrowOutput = (full) => Buffer.concat([full], 2 * full.length);

describe.each([
  ['gzip', 'createGunzip', zlib.gzipSync(TEXT)],
  ['zstd', 'createZstdDecompress', zlib.zstdCompressSync(TEXT)],
] as const)('the %s decoder', (format, create, packed) => {
  const open = () => ZlibDecoder.open(format) as ZlibDecoder;
  /** Node defines the factories as read-only properties. */
  const spyOnCreate = () => {
    const original = zlib[create];
    const spy = vi.fn(original);
    Object.defineProperty(zlib, create, { value: spy });
    onTestFinished(() => void Object.defineProperty(zlib, create, { value: original }));
    return spy;
  };

  it("uses one context and the caller's buffer for all inputs", () => {
    const created = spyOnCreate();
    const decoder = open();
    const output = Buffer.alloc(2 * TEXT.length);
    for (let i = 0; i < 40; i++) {
      const decoded = decoder.decode(packed, output, double);
      expect(decoded?.toString()).toBe(TEXT);
      expect(decoded?.buffer).toBe(output.buffer);
    }
    expect(created).toHaveBeenCalledOnce();
  });

  it.each([1, TEXT.length - 1, TEXT.length])('grows an output of %i bytes', (bytes) => {
    const decoder = open();
    for (let i = 0; i < 40; i++) expect(decoder.decode(packed, Buffer.alloc(bytes), double)?.toString()).toBe(TEXT);
  });

  it('starts afresh after a corrupt or abandoned input', () => {
    const decoder = open();
    const decode = (input: Buffer, grow = double) => decoder.decode(input, Buffer.alloc(100), grow)?.toString();
    expect(decode(Buffer.from(packed).fill(0xff, 10, 20))).toBeUndefined();
    expect(decode(packed)).toBe(TEXT);
    expect(() => decode(packed, () => expect.unreachable('too large'))).toThrow('too large');
    expect(decode(packed)).toBe(TEXT);
  });

  it("is not available if Node's stream has no native handle", () => {
    spyOnCreate().mockReturnValue(new PassThrough() as never);
    expect(ZlibDecoder.open(format)).toBeNull();
  });
});
