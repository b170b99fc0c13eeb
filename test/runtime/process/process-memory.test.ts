import { expect, it } from 'vitest';
import { collectBuffersAbove } from '../../../src/runtime/process/process-memory.ts';

it('collects unused buffers', async () => {
  const unused = new WeakRef(new ArrayBuffer(2 ** 20));
  // A WeakRef keeps its target until the end of the turn.
  await new Promise(setImmediate);
  collectBuffersAbove(0);
  expect(unused.deref()).toBeUndefined();
});
