/**
 * Ends waits early. Races with a promise that lives as long as the command would each leave something in memory until its
 * end.
 */
export class Cancellation {
  readonly #waits = new Set<() => void>();
  #isCancelled = false;

  get isCancelled(): boolean {
    return this.#isCancelled;
  }

  cancel(): void {
    this.#isCancelled = true;
    for (const end of this.#waits) end();
  }

  /** Resolves with the result of the work, or with undefined once the end has come. */
  async race<Result>(work: Promise<Result>): Promise<Result | undefined> {
    const ended = Promise.withResolvers<undefined>();
    const end = () => ended.resolve(undefined);
    if (this.#isCancelled) end();
    this.#waits.add(end);
    try {
      return await Promise.race([ended.promise, work]);
    } finally {
      this.#waits.delete(end);
    }
  }
}
