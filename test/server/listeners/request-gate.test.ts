/** Requests that arrive before the broker is serving. */
import { expect, it } from 'vitest';
import { type ApiRow, CLOSE_CONNECTION, DeferredResponse } from '../../../src/network/server/handler.ts';
import { RequestGate } from '../../../src/server/listeners/request-gate.ts';
import { ManualTime } from '../../support/manual-time.ts';

function guarded(time: ManualTime, handle: () => unknown = () => 'answer') {
  const gate = new RequestGate(time);
  const rows = gate.guard([{ apiKey: 3, handle } as unknown as ApiRow]);
  return { gate, ask: () => rows.get(3)?.handle(undefined as never, undefined as never) };
}

it('wait until the gate opens', async () => {
  const time = new ManualTime();
  const { gate, ask } = guarded(time);
  const answers = Promise.all([ask(), ask()]);
  time.advance(2000);
  gate.open();
  expect(await answers).toEqual(['answer', 'answer']);
  expect(time.timerCount).toBe(0);
  expect(ask()).toBe('answer');
});

it('support deferred responses', async () => {
  const time = new ManualTime();
  const { gate, ask } = guarded(time, () => {
    const later = new DeferredResponse(() => 'later');
    queueMicrotask(() => later.due());
    return later;
  });
  const response = ask();
  gate.open();
  expect(await response).toBe('later');
});

it('are disconnected after a timeout, so that clients try another broker', async () => {
  const time = new ManualTime();
  const { ask } = guarded(time);
  const response = ask();
  time.advance(5000);
  expect(await response).toBe(CLOSE_CONNECTION);
});
