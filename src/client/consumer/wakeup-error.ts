/** The error with which consumers and share consumers interrupt a poll. */
import { KtsError } from '../../base/kts-error.ts';

/** Thrown by the running or next poll after `wakeup` was called. */
export class WakeupError extends KtsError {
  constructor() {
    super('the consumer was woken up');
  }
}
