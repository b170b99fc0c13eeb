/**
 * Requests that arrived during a transition of their transactional id. They are retried as soon as it commits, because
 * an error would cost the client a backoff of 20 ms or more, and most transitions take less than 1 ms.
 */
import { Deadline, type DeadlineQueue } from '../deadlines.ts';

export class TransitionWaiters {
  readonly #deadlines: DeadlineQueue;
  readonly #waiting = new Map<string, Set<() => void>>();

  constructor(deadlines: DeadlineQueue) {
    this.#deadlines = deadlines;
  }

  /** Resolves after `maxMs` at the latest. */
  wait(transactionalId: string, maxMs: number): Promise<void> {
    return new Promise((resolve) => {
      const waiting = this.#waiting.get(transactionalId) ?? new Set();
      this.#waiting.set(transactionalId, waiting);
      const deadline = new Deadline(() => {
        waiting.delete(settle);
        if (waiting.size === 0 && this.#waiting.get(transactionalId) === waiting) this.#waiting.delete(transactionalId);
        resolve();
      });
      const settle = () => {
        this.#deadlines.cancel(deadline);
        resolve();
      };
      waiting.add(settle);
      this.#deadlines.schedule(deadline, maxMs);
    });
  }

  /** Wakes the requests waiting for the id's transition. */
  wake(transactionalId: string): void {
    const waiting = this.#waiting.get(transactionalId);
    if (waiting === undefined) return;
    this.#waiting.delete(transactionalId);
    for (const settle of waiting) settle();
  }

  wakeAll(): void {
    for (const transactionalId of [...this.#waiting.keys()]) this.wake(transactionalId);
  }
}
