/** The fetcher's side of a follower whose leader has the next records only in remote storage. */
import { afterEach, expect, it } from 'vitest';
import type { RestoredFollower } from '../../../src/broker/partition/remote-tier.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { batch } from '../../storage/support.ts';
import { FollowerWorld, settled } from './follower-harness.ts';

const world = new FollowerWorld();

afterEach(() => world.end());

it('lets only the latest restore empty the log, and none once the follower is fetching again', async () => {
  const { led, own, follower } = world.pair('t');
  const restores: (RestoredFollower & { end: (isRestored: boolean) => void })[] = [];
  const restore = (_partition: unknown, one: RestoredFollower) => new Promise((end) => restores.push({ ...one, end }));
  Object.defineProperty(follower, 'tier', { value: { restore } });
  led.refusal = { code: ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE, once: false };
  world.fetchers.follow(follower, 2, 1);
  await settled();
  restores[0]?.end(false);
  await settled();
  // The new epoch starts a restore, and the end of the backoff another.
  led.leaderEpoch = 2;
  world.fetchers.follow(follower, 2, 2);
  await settled();
  await world.pass(100);
  expect(restores.map((one) => one.isCurrent())).toEqual([false, false, true]);
  led.refusal = null;
  world.leader.append(led, batch({ records: 5 }));
  restores[2]?.end(true);
  await world.pass(100);
  expect(own.logEndOffset).toBe(5);
  expect(restores.some((one) => one.isCurrent())).toBe(false);
});
