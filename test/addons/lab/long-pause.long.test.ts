import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { Lab } from '../../../src/addons/lab/lab.ts';
import { createTopic, send } from '../../../src/addons/lab/lessons/lesson.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import type { Runtime } from '../../../src/runtime/runtime.ts';

/** The real runtime, with a clock that can also jump ahead. A jump runs the timers that it passes. */
function skippingRuntime(): { runtime: Runtime; skip: (ms: number) => void } {
  const { clock, timers } = nodeRuntime;
  const dueTimes = new Map<() => void, number>();
  let skippedMs = 0;
  const monotonicMs = () => clock.monotonicMs() + skippedMs;
  const after: Runtime['timers']['after'] = (delayMs, run, options) => {
    const cancel = () => {
      dueTimes.delete(fire);
      timer.cancel();
    };
    const fire = () => {
      cancel();
      run();
    };
    const timer = timers.after(delayMs, fire, options);
    dueTimes.set(fire, monotonicMs() + delayMs);
    return { cancel };
  };
  return {
    runtime: {
      ...nodeRuntime,
      clock: { nowMs: () => clock.nowMs() + skippedMs, monotonicMs },
      timers: { ...timers, after },
    },
    skip(ms) {
      skippedMs += ms;
      const nowMs = monotonicMs();
      for (const [fire, dueMs] of dueTimes) if (dueMs < nowMs) fire();
    },
  };
}

it('keeps acks=all records pending, and a transaction open, while the learner is away for half an hour', async () => {
  const { runtime, skip } = skippingRuntime();
  const lab = await Lab.start({ runtime, onFatal: (cause) => expect.unreachable(String(cause)) });
  onTestFinished(() => lab.stop());
  const outcomes = () => lab.producer.records.map(({ status, error }) => error ?? status);
  await lab.act(createTopic());
  await lab.act({ type: 'pause', node: 3 });
  await lab.act(send('A'));
  await lab.act(send('B', { transactional: true }));
  for (let second = 0; second < 1800; second += 10) {
    skip(10_000);
    await nextTurn();
  }
  expect(outcomes()).toEqual(['pending', 'pending']);
  await lab.act({ type: 'resume', node: 3 });
  expect(outcomes()).toEqual(['acknowledged', 'acknowledged']);
  await lab.act({ type: 'commitTransaction' });
});
