/** Writes to a program's stream with backpressure, and reports each write that has completed. */

export class StreamWriter {
  /** Whether the stream has failed, or was ended or destroyed. */
  hasEnded = false;
  readonly #stream: NodeJS.WritableStream;
  readonly #finished: Promise<void>;
  #pendingWrites = 0;
  #wake: (() => void) | undefined;

  constructor(stream: NodeJS.WritableStream) {
    this.#stream = stream;
    this.#finished = process.getBuiltinModule('node:stream/promises').finished(stream, { readable: false });
    const ended = (): void => {
      this.hasEnded = true;
      this.#wake?.();
    };
    this.#finished.then(ended, ended);
  }

  /** Returns false if the caller should await `drained`. A stream completes its writes in order, and none after a failure. */
  write(chunk: unknown, written: () => void): boolean {
    const hasRoom = this.#stream.write(chunk as string, (error) => {
      if (error) this.hasEnded = true;
      else written();
      if (--this.#pendingWrites === 0) this.#wake?.();
    });
    this.#pendingWrites++;
    return hasRoom;
  }

  async drained(): Promise<void> {
    if (this.hasEnded || this.#pendingWrites === 0) return;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
    });
  }

  /** Rejects with the stream's error. As with `pipeline`, the standard streams stay open. */
  async end(): Promise<void> {
    await this.drained();
    if (this.hasEnded) return this.#finished;
    if (this.#stream === process.stdout || this.#stream === process.stderr) return;
    this.#stream.end();
    await this.#finished;
  }
}
