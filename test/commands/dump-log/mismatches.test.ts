/** Mismatches are printed in the iteration order of the map that Kafka's tool uses. */
import { expect, it } from 'vitest';
import { Mismatches } from '../../../src/commands/dump-log/mismatches.ts';

it("lists three segments in the same order as Kafka's tool", () => {
  const mismatches = new Mismatches({ withGaps: true });
  const segments = [0, 37, 74].map((offset) => `/data/t-0/${String(offset).padStart(20, '0')}.log`);
  for (const [i, path] of segments.entries()) mismatches.gap(path, -1, i + 1);
  expect(mismatches.lines()).toEqual(
    [2, 1, 0].flatMap((i) => [`Non-consecutive offsets in ${segments[i]}`, `  -1 is followed by ${i + 1}`]),
  );
});
