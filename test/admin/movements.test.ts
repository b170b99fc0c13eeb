/** The source and destination replicas to throttle, for ongoing and planned reassignments. */
import { expect, it } from 'vitest';
import { movements } from '../../src/admin/reassignment/throttles.ts';

const under = [
  { topic: 'a', partition: 0, replicas: [4, 5, 1, 2], adding: [4, 5], removing: [1, 2] },
  { topic: 'b', partition: 1, replicas: [1, 3], adding: [3], removing: [] },
];

it('throttles from the current replicas to the new ones', () => {
  const planned = [{ topic: 'c', partition: 0, replicas: [2, 3] }];
  expect(movements([], planned, new Map([['c-0', [1, 2]]]))).toEqual([
    { topic: 'c', partition: 0, sources: [1, 2], destinations: [3] },
  ]);
});

it('keeps the original sources when a second plan moves the same partition', () => {
  const planned = [{ topic: 'a', partition: 0, replicas: [6, 1] }];
  expect(movements(under, planned, new Map([['a-0', [4, 5, 1, 2]]]))).toEqual([
    { topic: 'a', partition: 0, sources: [1, 2], destinations: [6] },
    { topic: 'b', partition: 1, sources: [1], destinations: [3] },
  ]);
});
