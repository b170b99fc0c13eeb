/** A command that runs until it is asked to stop, with pauses that end at once then. */
import type { Timers } from '../../runtime/runtime.ts';
import { Cancellation } from '../cancellation.ts';
import type { CommandContext, StopReason } from '../command.ts';

export class StopRequest {
  readonly #timers: Timers;
  readonly #release: () => void;
  readonly #asked = Promise.withResolvers<void>();
  readonly #end = new Cancellation();
  #reason: StopReason | undefined;

  constructor(context: CommandContext) {
    this.#timers = context.runtime.timers;
    this.#release = context.onStop((reason) => {
      this.#reason = reason;
      this.#asked.resolve();
      this.#end.cancel();
    });
  }

  get isMade(): boolean {
    return this.#reason !== undefined;
  }

  /** What a shell reports for the signal; 0 while there was none. */
  get exitCode(): number {
    const codes: Partial<Record<StopReason, number>> = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129 };
    return this.#reason === undefined ? 0 : (codes[this.#reason] ?? 1);
  }

  get asked(): Promise<void> {
    return this.#asked.promise;
  }

  /** Resolves with the work, or as soon as the command is asked to stop. */
  async until(work: Promise<unknown>): Promise<void> {
    await this.#end.race(work);
  }

  /** Resolves after the time, or when the command is asked to stop. */
  async pause(ms: number): Promise<void> {
    if (this.isMade) return;
    const over = Promise.withResolvers<void>();
    const timer = this.#timers.after(ms, over.resolve);
    await this.until(over.promise);
    timer.cancel();
  }

  /** The signals end the process again. */
  [Symbol.dispose](): void {
    this.#release();
  }
}
