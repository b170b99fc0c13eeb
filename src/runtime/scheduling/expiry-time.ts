/** The time by which retention and expiry decide. */
import type { Clock } from '../runtime.ts';

/** Returns the wall-clock time, or an earlier one while a node distrusts its clock. Use it for every deletion by age. */
export function expiryTimeMs(clock: Clock): number {
  return clock.expiryMs?.() ?? clock.nowMs();
}
