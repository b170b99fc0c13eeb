/** The decision whether a cut across the partitions of state stores may split a transaction. */
import { expect, it } from 'vitest';
import { findSplit } from '../../../../src/addons/mirror/run/transaction-parts.ts';

type Part = [writer: string, first: number, last?: number];

/** Each partition is cut at offset 10, and has the high watermark 20. */
it.each<[string, Part[][], number[]]>([
  ['whole transactions', [[['a', 0]], [['a', 0]]], []],
  ['a part that was read late', [[['a', 0]], [['a', 10]], [['b', 0]]], [0]],
  ['a part that was still being written', [[['a', 0]], [['a', 10, 20]]], []],
  ['a part on both sides of the cut', [[['a', 0, 10]]], [0]],
  [
    'the next transaction in the same partition',
    [
      [
        ['a', 0],
        ['a', 10],
      ],
    ],
    [],
  ],
  [
    'a transaction that shares a partition with a split one',
    [
      [
        ['a', 0],
        ['b', 2],
      ],
      [['a', 10]],
      [['b', 0]],
    ],
    [0, 2],
  ],
])('leaves out the right partitions for %s', (_, partitions, expected) => {
  const cuts = partitions.map((parts, index) => ({
    ...{ index, offset: 10, highWatermark: 20 },
    parts: parts.map(([writer, first, last = first]) => ({ writer, first, last })),
  }));
  expect([...findSplit(cuts)].map(({ index }) => index)).toEqual(expected);
});
