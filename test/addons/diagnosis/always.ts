/** A lookup that has the same result for every suspect. */
import { vi } from 'vitest';

export const always = <Result>(result: Result) =>
  vi.fn(async (suspects: readonly unknown[]) => suspects.map(() => result));
