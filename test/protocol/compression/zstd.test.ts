import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { constants, zstdCompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import {
  CODEC,
  compress,
  DecompressedTooLargeError,
  decompress,
} from '../../../src/protocol/compression/compression.ts';
import { splitZstdFrames } from '../../../src/protocol/compression/zstd.ts';
import { ProtocolError } from '../../../src/protocol/kafka-error.ts';

const incompressible = (size: number): Buffer => createHash('shake256', { outputLength: size }).update('').digest();
const frame = (text: string): Buffer =>
  zstdCompressSync(Buffer.from(text), { params: { [constants.ZSTD_c_checksumFlag]: 1 } });
const SKIPPABLE = Buffer.from('5a2a4d1803000000010203', 'hex');
const EMPTY = Buffer.from('28b52ffd2000010000', 'hex');
/** A frame with a window descriptor, no content size, and one run-length block of five `x`. */
const RUN_LENGTH = Buffer.from('28b52ffd00002b000078', 'hex');

const read = (bytes: Buffer, maxBytes = 1 << 20): Buffer => Buffer.from(decompress(CODEC.zstd, bytes, maxBytes));

async function split(chunks: readonly Buffer[]): Promise<Buffer[]> {
  const frames: Buffer[] = [];
  for await (const one of splitZstdFrames(Readable.from(chunks))) {
    frames.push(Buffer.concat(await Readable.from(one).toArray()));
  }
  return frames;
}

describe('zstd frames', () => {
  it.each([
    ['two frames', [frame('one'), frame('two')], 'onetwo'],
    ['empty frames', [EMPTY, frame('one'), EMPTY, frame('two'), EMPTY], 'onetwo'],
    ['skippable frames', [SKIPPABLE, frame('one'), SKIPPABLE, frame('two'), SKIPPABLE], 'onetwo'],
    ['only a skippable frame', [SKIPPABLE], ''],
    ['a run-length block', [RUN_LENGTH, frame('one')], 'xxxxxone'],
    ['a frame of several blocks', [frame('ab'.repeat(200_000)), frame('c')], `${'ab'.repeat(200_000)}c`],
  ])('reads and splits %s', async (_name, frames, expected) => {
    const bytes = Buffer.concat(frames);
    expect(read(bytes).toString()).toBe(expected);
    expect(await split([bytes])).toEqual(frames);
    expect(await split([...bytes].map((byte) => Buffer.of(byte)))).toEqual(frames);
  });

  it('writes one frame when the output is a multiple of the chunk size of Node', async () => {
    const sizes: number[] = [];
    for (let size = 16_360; size < 16_384; size++) {
      const bytes = incompressible(size);
      const compressed = compress(CODEC.zstd, undefined, bytes);
      sizes.push(compressed.length);
      expect(await split([compressed])).toHaveLength(1);
      expect(read(compressed).equals(bytes)).toBe(true);
    }
    expect(sizes).toContain(16_384);
  });

  it('rejects every truncation that is not at a frame boundary', async () => {
    const frames = [frame('one '.repeat(30)), SKIPPABLE, frame('two')];
    const bytes = Buffer.concat(frames);
    const boundaries = frames.map((_, index) => Buffer.concat(frames.slice(0, index + 1)).length);
    for (let length = 1; length < bytes.length; length++) {
      if (boundaries.includes(length)) continue;
      expect(() => read(bytes.subarray(0, length)), `${length} bytes`).toThrow(ProtocolError);
      await expect(split([bytes.subarray(0, length)])).rejects.toThrow('unexpected end');
    }
    expect(() => read(Buffer.alloc(0))).toThrow(ProtocolError);
  });

  it('rejects a wrong checksum in a later frame', () => {
    const bytes = Buffer.concat([frame('one'), frame('two')]);
    bytes[bytes.length - 1]! ^= 1;
    expect(() => read(bytes)).toThrow(ProtocolError);
  });

  it('applies the size limit to all frames together', () => {
    const bytes = Buffer.concat([frame('one'), frame('x'), EMPTY]);
    expect(read(bytes, 4).toString()).toBe('onex');
    expect(() => read(bytes, 3)).toThrow(DecompressedTooLargeError);
  });
});
