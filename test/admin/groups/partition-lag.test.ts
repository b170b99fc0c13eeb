import { expect, it } from 'vitest';
import { lagRange, partitionLag } from '../../../src/admin/groups/partition-lag.ts';

const PLACE = { topic: 't', partition: 0 };
const committed = partitionLag('g', { ...PLACE, offset: 10 }, 0, 100);
const uncommitted = partitionLag('g', { ...PLACE, offset: undefined }, 20, 520);
const offline = partitionLag('g', { ...PLACE, offset: 10 }, 0, { what: 'lag', reason: 'no-leader' });

it('counts the records of a partition without a committed offset only in the upper bound', () => {
  expect(lagRange([committed, uncommitted])).toEqual({ atLeast: 90, atMost: 590 });
  expect(lagRange([uncommitted])).toEqual({ atLeast: 0, atMost: 500 });
});

it('has no range for an exact lag, or while a partition is offline', () => {
  expect(lagRange([committed])).toBeUndefined();
  expect(lagRange([committed, uncommitted, offline])).toBeUndefined();
});
