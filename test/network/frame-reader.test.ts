import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { FrameReader, LARGE_FRAME_BYTES, SMALL_FRAME_BYTES } from '../../src/network/frame-reader.ts';

it('reserves at most twice what has arrived, and copies a large frame only while it is small', () => {
  const body = randomBytes(5 * LARGE_FRAME_BYTES + 7);
  const [memories, released] = [new Set<ArrayBufferLike>(), [] as number[]];
  let [arrived, reserved] = [0, SMALL_FRAME_BYTES];
  const reader = new FrameReader({
    maxBytes: body.length,
    reserveEarly: () => false,
    reserve(bytes, begun) {
      reserved += bytes;
      if (begun.length > LARGE_FRAME_BYTES) memories.add(begun.buffer);
      return reserved <= 2 * arrived;
    },
    allocate: (size) => Buffer.alloc(size),
    release: ({ length }) => released.push(length / 1024),
  });
  const size = Buffer.alloc(4);
  size.writeInt32BE(body.length);
  reader.push(size);
  let frame: Buffer | null = null;
  while (arrived < body.length) {
    reader.push(body.subarray(arrived, arrived + 10_000));
    arrived += 10_000;
    frame = reader.next();
  }
  expect(frame?.equals(body)).toBe(true);
  expect([...memories].map((memory) => memory === frame?.buffer)).toEqual([true]);
  expect(released).toEqual([16, 32, 64, 128, 256, 512, 1024]);
});
