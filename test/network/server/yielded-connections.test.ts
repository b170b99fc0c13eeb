import { expect, it, vi } from 'vitest';
import { YieldedConnections } from '../../../src/network/server/yielded-connections.ts';

/** An event loop in which each turn takes a millisecond. */
function busyConnection(busyMs: number) {
  const queue: (() => void)[] = [];
  let nowMs = 0;
  const runtime = { clock: { monotonicMs: () => nowMs }, timers: { soon: (run: () => void) => queue.push(run) } };
  const yielded = new YieldedConnections(runtime as never);
  const resume = vi.fn();
  yielded.add(resume, busyMs);
  /** Returns the number of turns until the connection is resumed, while this many clients wait to be accepted. */
  return (clients: number): number => {
    while (resume.mock.calls.length === 0) {
      if (nowMs++ < clients) yielded.accepted();
      for (const run of queue.splice(0)) run();
    }
    return nowMs;
  };
}

it('resumes a busy connection after its turn if no client is connecting', () => {
  expect(busyConnection(100)(0)).toBe(1);
});

it('accepts all waiting clients before a busy connection gets another turn', () => {
  expect(busyConnection(100)(30)).toBe(31);
});

it('leaves busy connections half of the time while clients keep connecting', () => {
  expect(busyConnection(100)(Number.POSITIVE_INFINITY)).toBe(101);
});
