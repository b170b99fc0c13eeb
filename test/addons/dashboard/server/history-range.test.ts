import { expect, it } from 'vitest';
import { Database } from '../../../../src/addons/dashboard/server/database.ts';
import { History } from '../../../../src/addons/dashboard/server/history.ts';
import { seriesOf, upperBoundsOf } from '../../../../src/addons/dashboard/server/history-range.ts';
import { StoredHistory } from '../../../../src/addons/dashboard/server/stored-history.ts';
import type { GroupDelay } from '../../../../src/admin/groups/group-delays.ts';
import { group, snapshot } from './samples.ts';

const MINUTE = 60_000;

function between(atLeast: number, atMost: number): GroupDelay {
  return { ...group('g', atLeast), lag: { state: 'partial', atLeast, atMost, gaps: [] } };
}

it('keeps the upper bound of a lag that is not exact, in memory and in the data file', () => {
  const recent = new History();
  const stored = new StoredHistory(new Database());
  for (const [at, delay] of [between(90, 590), between(40, 840), group('g', 7), group('g', 7, true)].entries()) {
    const sample = snapshot((at + 1) * MINUTE, { groups: [delay] });
    recent.add(sample);
    stored.add('c', sample);
  }
  stored.flush();
  for (const pointsOf of [
    (metric: 'lag' | 'lagAtMost') => recent.ofGroup('g', metric),
    (metric: 'lag' | 'lagAtMost') => stored.series('c', metric, 'g', 5 * MINUTE, 60 * MINUTE),
  ]) {
    expect(upperBoundsOf(seriesOf(pointsOf('lag')), seriesOf(pointsOf('lagAtMost')))).toEqual([
      [MINUTE, 590],
      [2 * MINUTE, 840],
    ]);
  }
});

it('omits an upper bound that the lower bound of its step exceeds', () => {
  expect(upperBoundsOf(seriesOf([[0, { atLeast: 5_000 }]]), seriesOf([[0, 10]]))).toEqual([]);
});
