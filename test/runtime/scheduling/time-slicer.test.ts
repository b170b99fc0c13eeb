import { expect, it } from 'vitest';
import { inSlices, TimeSlicer } from '../../../src/runtime/scheduling/time-slicer.ts';
import { ManualTime } from '../../support/manual-time.ts';

/** Records each turn of the event loop among the `events`. */
function tracedTime() {
  const clock = new ManualTime();
  const events: unknown[] = [];
  const soon = (run: () => void) => {
    events.push('turn');
    queueMicrotask(run);
  };
  return { clock, timers: { after: clock.after.bind(clock), soon }, events };
}

it('starts the next slice after the turn, so that other work does not shorten it', async () => {
  const time = tracedTime();
  const slicer = new TimeSlicer(time, 5);
  time.clock.sleep(4);
  expect(slicer.shouldYield).toBe(false);
  time.clock.sleep(1);
  expect(slicer.shouldYield).toBe(true);
  const turn = slicer.next();
  time.clock.sleep(100);
  await turn;
  expect([slicer.shouldYield, slicer.elapsedMs]).toEqual([false, 0]);
});

it('ends a slice at its item limit or its time limit, whichever comes first', async () => {
  const time = tracedTime();
  const slicer = new TimeSlicer(time, 5, 3);
  expect([slicer.countItem(), slicer.countItem(), slicer.countItem()]).toEqual([false, false, true]);
  await slicer.next();
  expect(slicer.countItem()).toBe(false);
  time.clock.sleep(5);
  expect(slicer.countItem()).toBe(true);
});

it('finishes short work synchronously', () => {
  const time = tracedTime();
  expect(inSlices(time, [1, 2], (item) => void time.events.push(item))).toBeUndefined();
  expect(time.events).toEqual([1, 2]);
});

it.each(['synchronous', 'asynchronous'])('yields after each millisecond of %s work', async (kind) => {
  const time = tracedTime();
  const work = (item: number) => {
    time.events.push(item);
    if (item % 2 === 0) time.clock.sleep(1);
  };
  await inSlices(time, [1, 2, 3, 4, 5], kind === 'synchronous' ? work : (item) => Promise.resolve(item).then(work));
  expect(time.events).toEqual([1, 2, 'turn', 3, 4, 'turn', 5]);
});
