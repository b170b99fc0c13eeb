/** The iteration order of Java's sets, as observed in the output of Kafka's tools. */
import { describe, expect, it } from 'vitest';
import {
  ComputedMap,
  inCopiedSetOrder,
  inMapOrder,
  inSetOrder,
  numbersInSetOrder,
  partitionsInSetOrder,
} from '../../../src/base/java/order.ts';

describe("a HashSet's order", () => {
  it('of partitions', () => {
    const two = [0, 1].map((partition) => ({ topic: 'r3', partition }));
    expect(partitionsInSetOrder(two).map(({ partition }) => partition)).toEqual([1, 0]);
  });

  it('of numbers is numeric until they exceed the table size', () => {
    expect(numbersInSetOrder([3, 1, 2])).toEqual([1, 2, 3]);
    expect(numbersInSetOrder([17, 16, 2])).toEqual([16, 17, 2]);
    const many = Array.from({ length: 13 }, (_, i) => 16 + i);
    expect(numbersInSetOrder([...many, 1])).toEqual([1, ...many]);
  });

  it('of names keeps insertion order within a bucket', () => {
    expect(inSetOrder(['Aa', 'BB'], (name) => name)).toEqual(['Aa', 'BB']);
    expect(inSetOrder(['BB', 'Aa'], (name) => name)).toEqual(['BB', 'Aa']);
  });
});

/**
 * The result of `new ArrayList<>(set)` on Java 21, for a set copied from the first list and extended with the second.
 */
const JAVA: [number[], number[], number[]][] = [
  [[4, 5], [], [4, 5]],
  [[7], [7, 0, 1], [0, 1, 7]],
  [
    [5, 2, 6],
    [7, 5, 3],
    [2, 3, 5, 6, 7],
  ],
  [
    [16, 32, 5, 29, 39],
    [39, 19],
    [16, 32, 19, 5, 39, 29],
  ],
  [
    [7, 38, 30, 11, 3],
    [7, 5],
    [3, 5, 38, 7, 11, 30],
  ],
  [[73, 679, 1891, 535, 492], [1818], [1891, 679, 535, 73, 1818, 492]],
  [[], [149772, 175795, 85387], [175795, 85387, 149772]],
  [
    [68383, 132909, 70297, 2866, 190628],
    [104604, 112294, 131322],
    [2866, 190628, 112294, 70297, 131322, 104604, 68383, 132909],
  ],
  [[31, 34, 0, 25, 2, 37, 8, 5, 18, 24, 16, 33, 7, 14], [], [0, 33, 34, 2, 37, 5, 7, 8, 14, 16, 18, 24, 25, 31]],
  [
    [
      124971, 109065, 27783, 104643, 136436, 175750, 5952, 110997, 140044, 178919, 27021, 94662, 4066, 149913, 90244,
      22523, 21544, 181180, 84008,
    ],
    [131137, 186379],
    [
      5952, 104643, 4066, 131137, 175750, 178919, 90244, 27783, 94662, 109065, 21544, 84008, 186379, 124971, 27021,
      140044, 110997, 136436, 149913, 22523, 181180,
    ],
  ],
];

it.each(JAVA)('%j and %j', (first, more, expected) => {
  expect(inCopiedSetOrder(first, more)).toEqual(expected);
});

it('topic configs, as Kafka writes those of a new topic', () => {
  const names = ['retention.ms', 'segment.bytes', 'cleanup.policy', 'min.insync.replicas', 'max.message.bytes'];
  const ordered = inMapOrder(new Map(names.map((name) => [name, name.length])));
  expect([...ordered.keys()]).toEqual([
    'cleanup.policy',
    'max.message.bytes',
    'min.insync.replicas',
    'retention.ms',
    'segment.bytes',
  ]);
  expect(ordered.get('segment.bytes')).toBe(13);
});

/** Java 17's order after computeIfAbsent on this many paths, optionally repeated for the first path. */
const COMPUTED: [number, boolean, number[]][] = [
  [3, false, [2, 1, 0]],
  [13, false, [2, 1, 7, 0, 12, 9, 3, 8, 5, 4, 11, 10, 6]],
  [13, true, [2, 7, 3, 5, 4, 6, 1, 0, 12, 9, 8, 11, 10]],
  [14, false, [2, 7, 13, 3, 5, 4, 6, 1, 0, 12, 9, 8, 11, 10]],
  [
    30,
    false,
    [26, 7, 19, 18, 4, 15, 14, 25, 0, 22, 21, 11, 10, 2, 13, 3, 27, 5, 29, 16, 28, 24, 6, 1, 20, 17, 12, 9, 23, 8],
  ],
];

it.each(COMPUTED)('%i entries added with computeIfAbsent, one repeated: %s', (count, isAgain, expected) => {
  const map = new ComputedMap<number>();
  const pathOf = (i: number) => `/data/t-0/${String(i * 37).padStart(20, '0')}.log`;
  for (let i = 0; i < count; i++) map.computeIfAbsent(pathOf(i), () => i);
  if (isAgain) expect(map.computeIfAbsent(pathOf(0), () => -1)).toBe(0);
  expect(map.entries().map(([, i]) => i)).toEqual(expected);
});
