/** The pauses before a client repeats a call. */
import { backoffMs, jittered } from '../../base/backoff.ts';
import { type Deadline, pause } from '../../runtime/deadline.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { ClientSettings } from '../settings.ts';

interface Repeating {
  readonly runtime: Runtime;
  readonly settings: ClientSettings;
}

/** The pause before repetition `attempt`, where 0 is the first one. */
export function retryBackoffMs({ runtime, settings }: Repeating, attempt: number): number {
  const { retryBackoffMs: firstMs, retryBackoffMaxMs } = settings;
  return jittered(backoffMs({ firstMs, maxMs: Math.max(firstMs, retryBackoffMaxMs) }, attempt), runtime.random);
}

export function pauseBeforeRetry(repeating: Repeating, attempt: number, deadline: Deadline): Promise<void> {
  return pause(repeating.runtime, Math.min(retryBackoffMs(repeating, attempt), deadline.leftMs));
}
