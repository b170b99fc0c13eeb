import { expect, it } from 'vitest';
import { startThread } from '../../../src/runtime/threads/thread.ts';

it('a thread whose file is missing fails immediately with a clear error', () => {
  const start = () => startThread('storage/cleaner/removed-worker', null);
  expect(start).toThrow(/removed-worker\.ts is missing: kts was removed or replaced/);
  expect(start).not.toThrow(expect.objectContaining({ code: expect.anything() }));
});
