/** The placement that the dashboard's reassignment wizard proposes. */
import { expect, it } from 'vitest';
import { planRebalance } from '../../../src/admin/reassignment/rebalance.ts';

/** `racks` has one letter per broker, and the broker ids start at 1. */
function rebalance(lists: readonly number[][], racks: string, replicationFactor?: number): number[][] {
  const current = lists.map((replicas, partition) => ({ topic: 'orders', partition, replicas }));
  const brokers = [...racks].map((rack, index) => ({ id: index + 1, rack }));
  return planRebalance(current, brokers, { replicationFactor }).map(({ replicas }) => replicas);
}

it('leaves a balanced placement unchanged', () => {
  const lists = [
    [1, 2],
    [2, 3],
    [3, 1],
  ];
  expect(rebalance(lists, 'aaa')).toEqual(lists);
});

it('copies only the share of a new broker', () => {
  const after = rebalance([[1], [2], [1], [2], [1], [2]], 'aaa');
  expect(after.flat()).toEqual([3, 3, 1, 2, 1, 2]);
});

it('drains a broker that is not selected', () => {
  expect(
    rebalance(
      [
        [1, 3],
        [3, 2],
      ],
      'aa',
    ),
  ).toEqual([
    [1, 2],
    [2, 1],
  ]);
});

it('adds replicas in another rack, and keeps both racks when it removes replicas', () => {
  expect(rebalance([[1], [2]], 'aab', 2)).toEqual([
    [1, 3],
    [2, 3],
  ]);
  expect(rebalance([[1, 2, 3]], 'aab', 2)).toEqual([[1, 3]]);
});

it('spreads the preferred leaders', () => {
  expect(
    rebalance(
      [
        [1, 2],
        [1, 2],
      ],
      'aa',
    ),
  ).toEqual([
    [2, 1],
    [1, 2],
  ]);
});

it('rejects a replication factor above the broker count', () => {
  expect(() => rebalance([[1]], 'aa', 3)).toThrow("topic 'orders' needs 3 brokers");
});
