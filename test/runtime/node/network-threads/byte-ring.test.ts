import { describe, expect, it } from 'vitest';
import { ByteRing, joined, newRingMemory, RING_BYTES } from '../../../../src/runtime/node/network-threads/byte-ring.ts';

function ring() {
  const memory = newRingMemory();
  return { writer: new ByteRing(memory), reader: new ByteRing(memory) };
}

describe('ByteRing', () => {
  it.each([0, 2 ** 31 - 3 * RING_BYTES, -3 * RING_BYTES])(
    'never overwrites unreleased bytes, from count %i',
    (start) => {
      const { writer, reader } = ring();
      writer.end = start;
      reader.release(start);
      const unread: { payload: number; bytes: Buffer; end: number }[] = [];
      let rejections = 0;
      for (let i = 0; i < 200; i++) {
        const bytes = Buffer.alloc((i * 104_729) % 400_000, `${i} `);
        let payload = writer.put(bytes);
        for (; payload === null; payload = writer.put(bytes)) {
          const [first] = unread.splice(0, 1) as [(typeof unread)[number]];
          expect(reader.view(first.payload).equals(first.bytes)).toBe(true);
          reader.release(first.end);
          rejections++;
        }
        unread.push({ payload, bytes, end: writer.end });
      }
      expect(rejections).toBeGreaterThan(100);
    },
  );

  it('rejects more bytes than it can ever hold', () => {
    expect(ring().writer.put(Buffer.alloc(RING_BYTES + 1))).toBeNull();
  });

  it('joins adjacent payloads, but not across the end of the ring', () => {
    const { writer, reader } = ring();
    const put = (size: number, text: string) => writer.put(Buffer.alloc(size, text)) as number;
    expect(String(reader.view(joined(put(2, 'a'), put(3, 'b')) as number))).toBe('aabbb');
    const { end } = writer;
    const last = put(RING_BYTES - 5, 'c');
    reader.release(end);
    expect(joined(last, put(1, 'd'))).toBeNull();
  });

  it('starts over once it is empty, with all of its room', () => {
    const { writer, reader } = ring();
    writer.put(Buffer.alloc(1000));
    reader.release(writer.end);
    const payloads = [10, RING_BYTES - 10, 1].map((size) => writer.put(Buffer.alloc(size)));
    expect(payloads.map((payload) => (payload === null ? null : reader.view(payload).byteOffset))).toEqual([
      0,
      10,
      null,
    ]);
  });
});
