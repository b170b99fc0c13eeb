/** Findings come in the order of the map in which Kafka's tool keeps them. */
import { expect, it } from 'vitest';
import { Findings } from '../../../src/commands/dump-log/mismatches.ts';

it('names three segments as Kafka\u2019s tool does', () => {
  const findings = new Findings({ withGaps: true });
  const segments = [0, 37, 74].map((offset) => `/data/t-0/${String(offset).padStart(20, '0')}.log`);
  for (const [i, path] of segments.entries()) findings.gap(path, -1, i + 1);
  expect(findings.lines()).toEqual(
    [2, 1, 0].flatMap((i) => [`Non-consecutive offsets in ${segments[i]}`, `  -1 is followed by ${i + 1}`]),
  );
});
