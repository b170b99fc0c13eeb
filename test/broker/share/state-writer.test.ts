import { describe, expect, it } from 'vitest';
import { StateWriter } from '../../../src/broker/share/state-writer.ts';
import type { ShareStateBatch } from '../../../src/coordinator/share/persister.ts';

const batch = (firstOffset: number, lastOffset: number, deliveryState: number): ShareStateBatch => {
  return { firstOffset, lastOffset, deliveryState, deliveryCount: 1 };
};

describe('the share partition state writer', () => {
  const written: (readonly ShareStateBatch[])[] = [];
  const responses: PromiseWithResolvers<void>[] = [];
  const writer = new StateWriter((batches) => {
    written.push(batches);
    const response = Promise.withResolvers<void>();
    responses.push(response);
    return response.promise;
  });

  it('keeps one write in flight and merges later changes into the latest state per offset', async () => {
    const first = writer.write([batch(0, 9, 0)]);
    const others = [writer.write([batch(20, 29, 0)]), writer.write([batch(5, 7, 2)]), writer.write([batch(22, 23, 2)])];
    expect(written).toEqual([[batch(0, 9, 0)]]);
    responses[0]?.resolve();
    await first;
    await Promise.resolve();
    expect(written[1]).toEqual([batch(5, 7, 2), batch(20, 21, 0), batch(22, 23, 2), batch(24, 29, 0)]);
    responses[1]?.resolve();
    await Promise.all(others);
    expect(writer.isIdle).toBe(true);
  });

  it('fails all changes in a failed write and continues', async () => {
    const failing = [writer.write([batch(1, 1, 2)]), writer.write([batch(2, 2, 2)]), writer.write([batch(3, 3, 2)])];
    const outcomes = Promise.allSettled(failing);
    responses[2]?.resolve();
    await failing[0];
    await Promise.resolve();
    responses[3]?.reject(new Error('no'));
    expect((await outcomes).map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected']);
    const next = writer.write([batch(4, 4, 2)]);
    responses[4]?.resolve();
    await next;
  });
});
