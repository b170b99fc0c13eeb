/**
 * Interrupts waits when a command is stopped. Racing every wait against one long-lived promise would instead leak
 * memory for each wait until that promise settles.
 */
export class Cancellation {
  readonly #waits = new Set<() => void>();
  readonly #controller = new AbortController();
  readonly signal = this.#controller.signal;

  get isCancelled(): boolean {
    return this.signal.aborted;
  }

  cancel(): void {
    this.#controller.abort();
    for (const end of this.#waits) end();
  }

  /** Resolves with the result of `work`, or with undefined as soon as `cancel` has been called. */
  async race<Result>(work: Promise<Result>): Promise<Result | undefined> {
    const ended = Promise.withResolvers<undefined>();
    const end = () => ended.resolve(undefined);
    if (this.signal.aborted) end();
    this.#waits.add(end);
    try {
      return await Promise.race([ended.promise, work]);
    } finally {
      this.#waits.delete(end);
    }
  }
}
