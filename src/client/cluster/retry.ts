/** The backoff between retries of a call. */
import { backoffMs, jittered } from '../../base/backoff.ts';
import { type Deadline, pause } from '../../runtime/deadline.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { ClientSettings } from '../settings.ts';

interface Repeating {
  readonly runtime: Runtime;
  readonly settings: ClientSettings;
}

/** The backoff before retry number `attempt`, counted from 0. */
export function retryBackoffMs({ runtime, settings }: Repeating, attempt: number): number {
  const { retryBackoffMs: firstMs, retryBackoffMaxMs } = settings;
  return jittered(backoffMs({ firstMs, maxMs: Math.max(firstMs, retryBackoffMaxMs) }, attempt), runtime.random);
}

export function pauseBeforeRetry(repeating: Repeating, attempt: number, deadline: Deadline): Promise<void> {
  return pause(repeating.runtime, Math.min(retryBackoffMs(repeating, attempt), deadline.leftMs));
}
