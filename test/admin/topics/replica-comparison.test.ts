/** Replicas are compared batch by batch, up to the high watermark and the end of the shortest replica. */
import { expect, it } from 'vitest';
import { compareReplicas } from '../../../src/admin/topics/replica-comparison.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';

const batch = (value: string, baseOffset: number) => {
  const bytes = buildBatch([{ key: null, value: Buffer.from(value), timestamp: 0, headers: [] }]);
  bytes.writeBigInt64BE(BigInt(baseOffset), 0);
  return bytes;
};
const held = (highWatermark: number, ...batches: readonly Buffer[]) => ({
  highWatermark,
  records: Buffer.concat(batches),
});

it('finds no mismatch in equal replicas, up to the end of the shortest', () => {
  const [a, b, c] = [batch('a', 0), batch('b', 1), batch('c', 2)];
  const replicas = new Map([
    [1, held(3, a, b, c)],
    [2, held(3, a, b, c.subarray(0, 40))],
  ]);
  expect(compareReplicas(replicas, 0)).toEqual({ nextOffset: 2, mismatches: [] });
  expect(compareReplicas(new Map([[1, held(1, a, b)]]), 0)).toEqual({ nextOffset: 1, mismatches: [] });
});

it('names both replicas when checksums or offsets differ', () => {
  const checksums = compareReplicas(
    new Map([
      [1, held(9, batch('a', 0), batch('b', 1))],
      [2, held(9, batch('a', 0), batch('x', 1))],
    ]),
    0,
  );
  expect(checksums).toMatchObject({
    nextOffset: 2,
    mismatches: [{ kind: 'checksum', first: { brokerId: 1, lastOffset: 1 } }],
  });
  const offsets = compareReplicas(
    new Map([
      [1, held(9, batch('a', 0))],
      [2, held(9, batch('a', 4))],
    ]),
    0,
  );
  expect(offsets).toMatchObject({
    nextOffset: 0,
    mismatches: [{ kind: 'offset', other: { brokerId: 2, lastOffset: 4 } }],
  });
});
