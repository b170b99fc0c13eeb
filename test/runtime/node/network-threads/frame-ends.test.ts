import { expect, it } from 'vitest';
import { FrameEnds } from '../../../../src/runtime/node/network-threads/frame-ends.ts';

function frame(size: number): Buffer {
  const bytes = Buffer.alloc(4 + size, 0xff);
  bytes.writeUInt32BE(size);
  return bytes;
}

it.each([1, 2, 3, 5, 7, 300, 1000])('finds the reads of %i bytes in which a frame ends', (readBytes) => {
  const frames = [0, 1, 300, 0, 0, 2, 513].map(frame);
  const stream = Buffer.concat(frames);
  const lastBytes = frames.map((_, index) => Buffer.concat(frames.slice(0, index + 1)).length - 1);
  const ends = new FrameEnds();
  for (let at = 0; at < stream.length; at += readBytes) {
    const hasEnd = lastBytes.some((last) => last >= at && last < at + readBytes);
    expect(ends.advance(stream.subarray(at, at + readBytes)), `at ${at}`).toBe(hasEnd);
  }
});

it('takes a negative size for a frame that has not ended', () => {
  expect(new FrameEnds().advance(Buffer.alloc(100, 0xff))).toBe(false);
});
