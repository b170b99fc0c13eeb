import process from 'node:process';
import { expect, it } from 'vitest';
import { EndOfTurn } from '../../../src/runtime/scheduling/end-of-turn.ts';

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

it('runs once after all requests in an event-loop turn', async () => {
  let runs = 0;
  const end = new EndOfTurn(() => runs++);
  end.ask();
  end.ask();
  expect(runs).toBe(0);
  await nextTurn();
  expect(runs).toBe(1);
  end.ask();
  await nextTurn();
  expect(runs).toBe(2);
});

it('runs before the process exits, and leaves no exit listener', async () => {
  const before = process.listenerCount('exit');
  let runs = 0;
  const end = new EndOfTurn(() => runs++);
  end.ask();
  expect(process.listenerCount('exit')).toBe(before + 1);
  const atExit = process.listeners('exit').at(-1) as () => void;
  atExit();
  expect(runs).toBe(1);
  await nextTurn();
  expect(runs).toBe(1);
  expect(process.listenerCount('exit')).toBe(before);
});
