import { expect, it } from 'vitest';
import { LookupCache } from '../../../src/addons/diagnosis/lookup-cache.ts';
import { ManualTime } from '../../support/manual-time.ts';

it("serves a slow lookup's result to the next sample of an idle dashboard", async () => {
  const time = new ManualTime();
  const cache = new LookupCache({ clock: time, timers: time }, 10_000, 1_500);
  const sample = async (pauseMs: number) => {
    await time.advance(pauseMs);
    cache.prune();
    const response = Promise.withResolvers<string[]>();
    const pending = cache.get('lookup', () => response.promise, ['a'], ['a']);
    await time.advance(3_000);
    const [outcome] = await pending;
    response.resolve(['late']);
    await new Promise(setImmediate);
    return outcome;
  };
  expect(await sample(0)).toEqual({ reason: 'failed' });
  expect(await sample(30_000)).toEqual({ result: 'late' });
  expect(await sample(300_000)).toEqual({ reason: 'failed' });
});
