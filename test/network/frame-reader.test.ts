import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { FrameReader, SMALL_FRAME_BYTES } from '../../src/network/frame-reader.ts';

it('holds only the start of a frame until all of its memory is granted', () => {
  const body = randomBytes(500_007);
  const allocated: number[] = [];
  const released: number[] = [];
  let isGranted = false;
  const reader = new FrameReader({
    maxBytes: body.length,
    reserve: (frameBytes) => isGranted && frameBytes === body.length,
    allocate(size) {
      allocated.push(size);
      return Buffer.alloc(size);
    },
    release: ({ length }) => released.push(length),
  });
  const size = Buffer.alloc(4);
  size.writeInt32BE(body.length);
  reader.push(size);
  reader.push(body.subarray(0, 20_000));
  expect([reader.next(), allocated]).toEqual([null, [SMALL_FRAME_BYTES]]);
  isGranted = true;
  reader.push(body.subarray(20_000));
  expect(reader.next()?.equals(body)).toBe(true);
  expect([allocated, released]).toEqual([[SMALL_FRAME_BYTES, body.length], [SMALL_FRAME_BYTES]]);
});
