/** Tracks whether a long-running command has been asked to stop, and provides waits that end as soon as it is. */
import type { Timers } from '../../runtime/runtime.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import { Cancellation } from '../cancellation.ts';
import type { CommandContext, StopReason } from '../command.ts';
import { STOP_EXIT } from '../stop-exit-code.ts';

export class StopRequest {
  readonly #timers: Timers;
  readonly #release: () => void;
  readonly #requested = Promise.withResolvers<void>();
  readonly #end = new Cancellation();
  #reason: StopReason | undefined;

  constructor(context: CommandContext) {
    this.#timers = context.runtime.timers;
    this.#release = context.onStop((reason) => {
      this.#reason = reason;
      this.#requested.resolve();
      this.#end.cancel();
    });
  }

  get isRequested(): boolean {
    return this.#reason !== undefined;
  }

  /** The shell's exit code for the signal, or 0 if there was no signal. */
  get exitCode(): number {
    return this.#reason === undefined ? 0 : STOP_EXIT[this.#reason];
  }

  get requested(): Promise<void> {
    return this.#requested.promise;
  }

  /** Resolves when the work finishes or the command is asked to stop, whichever comes first. */
  async until(work: Promise<unknown>): Promise<void> {
    await this.#end.race(work);
  }

  /** Resolves after `ms`, or earlier if the command is asked to stop. */
  pause(ms: number): Promise<void> {
    return pause({ timers: this.#timers }, ms, { signal: this.#end.signal });
  }

  /** Restores the default signal handling. */
  [Symbol.dispose](): void {
    this.#release();
  }
}
