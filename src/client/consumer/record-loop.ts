/**
 * The iterator over a consumer's records. It behaves like an async generator but is cheaper: most iterations find their
 * record immediately and cost one resolved promise, where a generator takes three microtasks.
 */

export interface RecordSource<R> {
  /** Returns the next record if one is available and no other work is pending. */
  readonly take: () => R | undefined;
  /** Polls until there is a record. Returns undefined if the consumer is closed or `isDone` returns true. */
  readonly wait: (isDone: () => boolean) => Promise<R | undefined>;
  /** Called when the loop exits while processing a record. */
  readonly leave: () => void;
}

export class RecordLoop<R> implements AsyncGenerator<R, void, undefined> {
  readonly #source: RecordSource<R>;
  #isDone = false;
  /** The most recent call that has not completed yet. */
  #last: Promise<unknown> | undefined;

  constructor(source: RecordSource<R>) {
    this.#source = source;
  }

  next(): Promise<IteratorResult<R, void>> {
    if (this.#last === undefined && !this.#isDone) {
      try {
        const value = this.#source.take();
        if (value !== undefined) return Promise.resolve({ value, done: false });
      } catch (error) {
        this.#isDone = true;
        return Promise.reject(error);
      }
    }
    return this.#inTurn(() => this.#wait());
  }

  async #wait(): Promise<IteratorResult<R, void>> {
    if (this.#isDone) return { value: undefined, done: true };
    try {
      const value = await this.#source.wait(() => this.#isDone);
      if (value !== undefined) return { value, done: false };
    } catch (error) {
      this.#isDone = true;
      throw error;
    }
    this.#isDone = true;
    return { value: undefined, done: true };
  }

  /** Called on `break`, `return` and an exception in the loop's body. */
  return(): Promise<IteratorResult<R, void>> {
    const isLeft = !this.#isDone;
    this.#isDone = true;
    return this.#inTurn(async () => {
      if (isLeft) this.#source.leave();
      return { value: undefined, done: true };
    });
  }

  async throw(error: unknown): Promise<IteratorResult<R, void>> {
    await this.return();
    throw error;
  }

  #inTurn<T>(run: () => Promise<T>): Promise<T> {
    const turn = this.#last === undefined ? run() : this.#last.then(run);
    const over = () => {
      if (this.#last === settled) this.#last = undefined;
    };
    const settled: Promise<void> = turn.then(over, over);
    this.#last = settled;
    return turn;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.return();
  }
}
