import v8 from 'node:v8';
import { expect, it, vi } from 'vitest';
import { keepHeapMinimal } from '../../../src/runtime/process/small-heap.ts';

it('changes the heap flags only after start-up, which needs the compile cache', async () => {
  using setFlags = vi.spyOn(v8, 'setFlagsFromString').mockReturnValue();
  keepHeapMinimal();
  expect(setFlags).not.toHaveBeenCalled();
  await vi.waitFor(() => expect(setFlags).toHaveBeenCalledTimes(2), { timeout: 10_000 });
});
