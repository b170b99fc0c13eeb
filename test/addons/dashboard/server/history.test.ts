import { expect, it } from 'vitest';
import { History } from '../../../../src/addons/dashboard/server/history.ts';
import { type Contents, group, snapshot, topic } from './samples.ts';

function historyOf(...samples: Contents[]): History {
  const history = new History();
  for (const [i, contents] of samples.entries()) history.add(snapshot((i + 1) * 5_000, contents));
  return history;
}

it('records an unknown lag as a gap and a partial one as a lower bound', () => {
  const history = historyOf(
    ...[group('g', 9), group('g', 4, true), group('g', 0, true)].map((one) => ({ groups: [one] })),
    {},
  );
  expect(history.ofGroup('g', 'lag').map(([, reading]) => reading)).toEqual([9, { atLeast: 4 }, null, null]);
});

it('makes the throughput a lower bound while the rate of a selected topic is unknown', () => {
  const history = historyOf({ topics: [topic('a', { messagesPerSecond: 7 }), topic('b', { isUncertain: true })] });
  expect(history.throughput()).toEqual([[5_000, { atLeast: 7 }]]);
  expect(history.throughput((name) => name === 'a')).toEqual([[5_000, 7]]);
  expect(history.throughput((name) => name === 'b')).toEqual([[5_000, null]]);
});
