/** The backoff between retries of a call. */
import { backoffMs, jittered } from '../../base/backoff.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { type Deadline, pause } from '../../runtime/scheduling/deadline.ts';
import type { ClientSettings } from '../settings.ts';

interface RetryContext {
  readonly runtime: Runtime;
  readonly settings: ClientSettings;
}

/** The backoff before retry number `attempt`, counted from 0. */
export function retryBackoffMs({ runtime, settings }: RetryContext, attempt: number): number {
  const { retryBackoffMs: firstMs, retryBackoffMaxMs } = settings;
  return jittered(backoffMs({ firstMs, maxMs: Math.max(firstMs, retryBackoffMaxMs) }, attempt), runtime.random);
}

export function pauseBeforeRetry(context: RetryContext, attempt: number, deadline: Deadline): Promise<void> {
  return pause(context.runtime, Math.min(retryBackoffMs(context, attempt), deadline.leftMs));
}
