import { expect, it } from 'vitest';
import { compareRotatedNames, originalNames } from '../../../../src/addons/collector/tail/rotated-names.ts';

it.each([
  'app.log.1',
  'app.log.12.gz',
  'app.log-20260131.zst',
  'app.log.2026-01-31-08',
  'app.1.log',
  'app-2026-01-31.0.log.gz',
  'app.log.gz',
])('recognizes %s as a rotated app.log', (name) => expect(originalNames(name)).toContain('app.log'));

it.each(['app-1.log', 'app-error.log', 'app.log.bak', 'app.log'])('does not take %s for a rotated file', (name) =>
  expect(originalNames(name)).toEqual([]),
);

it('orders counters downwards and dates upwards', () => {
  for (const names of [
    ['a.log.10.gz', 'a.log.2.gz', 'a.log.1'],
    ['a.log-20260131', 'a.log-20260201'],
  ]) {
    expect(names.toReversed().sort(compareRotatedNames)).toEqual(names);
  }
});
