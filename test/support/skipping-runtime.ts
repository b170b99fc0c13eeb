/** The real runtime with a monotonic clock that a test can advance, so that a deadline passes without a wait. */
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import type { Runtime } from '../../src/runtime/runtime.ts';

export function skippingRuntime(): Runtime & { skip(ms: number): void } {
  const { clock } = nodeRuntime;
  let skippedMs = 0;
  return {
    ...nodeRuntime,
    clock: { ...clock, monotonicMs: () => clock.monotonicMs() + skippedMs },
    skip(ms) {
      skippedMs += ms;
    },
  };
}
