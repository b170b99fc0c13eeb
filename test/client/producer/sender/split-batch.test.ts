import { expect, it } from 'vitest';
import type { SealedBatch } from '../../../../src/client/producer/sender/partition-queue.ts';
import { middleOf, planIsolation } from '../../../../src/client/producer/sender/split-batch.ts';

/** Each letter is a record, and names its send. */
function batchOf(owners: string, first = 0): SealedBatch {
  return { owners: [...owners], first, count: owners.length - first } as unknown as SealedBatch;
}

it('separates the sends that have an invalid record', () => {
  expect(planIsolation(batchOf('abbcdde'), [2, 3])).toEqual({ starts: [0, 1, 4], isInvalid: [false, true, false] });
  expect(planIsolation(batchOf('xxab', 2), [0])).toEqual({ starts: [0, 1], isInvalid: [true, false] });
});

it('halves between sends if the broker names no record', () => {
  expect(planIsolation(batchOf('aaaab'), [])).toEqual({ starts: [0, 4], isInvalid: [false, false] });
  expect(middleOf(batchOf('aaaaa'))).toBe(3);
});

it('fails the whole batch if no send is valid or independent', () => {
  expect(planIsolation(batchOf('aab'), [0, 2])).toBeUndefined();
  expect(planIsolation(batchOf('aaa'), [])).toBeUndefined();
  expect(planIsolation({ ...batchOf('ab'), owners: undefined }, [0])).toBeUndefined();
});
