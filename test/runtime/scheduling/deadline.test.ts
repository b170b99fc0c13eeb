import { getEventListeners } from 'node:events';
import { expect, it, vi } from 'vitest';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';

it.each(['the delay', 'an abort', 'an earlier abort'])(
  'ends a pause at %s, and leaves no timer or listener',
  async (end) => {
    const cancel = vi.fn();
    const after = vi.fn((_ms: number, _run: () => void) => ({ cancel }));
    const controller = new AbortController();
    if (end === 'an earlier abort') controller.abort();
    const paused = pause({ timers: { after } }, 1_000, { signal: controller.signal });
    if (end === 'the delay') after.mock.lastCall?.[1]();
    else controller.abort();
    await paused;
    expect(cancel).toHaveBeenCalledTimes(after.mock.calls.length);
    expect(getEventListeners(controller.signal, 'abort')).toEqual([]);
  },
);
