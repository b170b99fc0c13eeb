import { expect, it, vi } from 'vitest';
import { PendingBatches } from '../../../../../src/addons/connect/tasks/source/pending-batches.ts';

function setUp(count: number) {
  const onError = vi.fn();
  const pending = new PendingBatches(onError);
  const batches = Array.from({ length: count }, (_, position) => {
    const batch = pending.open(new Map([['p', { partition: {}, offset: { position } }]]));
    batch.outstanding++;
    pending.seal(batch);
    return batch;
  });
  return { pending, batches, onError, take: () => pending.take().get('p')?.offset.position };
}

it('holds an offset back until every earlier batch is acknowledged', () => {
  const { batches, take } = setUp(3);
  batches[1]?.ended(null);
  expect(take()).toBeUndefined();
  batches[0]?.ended(null);
  expect([take(), take()]).toEqual([1, undefined]);
});

it('never passes a failed record', async () => {
  const { pending, batches, onError, take } = setUp(2);
  const drained = pending.shrinkTo(0);
  batches[0]?.ended(new Error('rejected'));
  batches[1]?.ended(null);
  await drained;
  expect(onError).toHaveBeenCalledOnce();
  expect(take()).toBeUndefined();
});

it('prefers a newer offset to one whose commit has failed', () => {
  const { pending, batches, take } = setUp(2);
  batches[0]?.ended(null);
  const failed = pending.take();
  batches[1]?.ended(null);
  pending.putBack(failed);
  expect(take()).toBe(1);
});
