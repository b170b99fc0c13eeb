import { expect, it, vi } from 'vitest';
import { serially } from '../../src/base/serially.ts';

it('starts an operation only after the previous one has settled, even if it failed', async () => {
  const inTurn = serially();
  const next = vi.fn(() => 2);
  const first = inTurn(async () => {
    await new Promise(setImmediate);
    throw new Error(`${next.mock.calls.length} others have started`);
  });
  const second = inTurn(next);
  await expect(first).rejects.toThrow('0 others');
  expect(await second).toBe(2);
});
