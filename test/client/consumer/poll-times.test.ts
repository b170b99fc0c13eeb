import { expect, it } from 'vitest';
import { PollTimes } from '../../../src/client/consumer/poll-times.ts';
import { ManualTime } from '../../support/manual-time.ts';

it('counts a running poll up to the current time', () => {
  const time = new ManualTime();
  const times = new PollTimes(time);
  time.advance(300);
  times.begin();
  time.advance(100);
  expect(times.takeIdleRatio()).toBe(0.25);
  time.advance(50);
  times.end();
  time.advance(50);
  expect(times.takeIdleRatio()).toBe(0.5);
});
