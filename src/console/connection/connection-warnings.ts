/**
 * Prints a line on stderr when an address cannot be reached, and another when it works again. Failures that last only a
 * moment are not reported.
 */
import type { Attempt } from '../../client/events/reporter.ts';
import { addressText } from '../../network/address.ts';
import { isTokenFailure, reasonOf } from '../../network/client/link.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import type { CommandContext } from '../command.ts';
import { lineStart } from '../output.ts';

const MOMENT_MS = 200;

export class ConnectionWarnings {
  readonly #context: CommandContext;
  readonly #isOver: () => boolean;
  /** Failures by address; undefined once they were reported. */
  readonly #failing = new Map<string, TimerHandle | undefined>();

  /** `isOver` returns true when the client was closed, after which nothing is printed. */
  constructor(context: CommandContext, isOver: () => boolean) {
    this.#context = context;
    this.#isOver = isOver;
  }

  heard({ address, error }: Attempt): void {
    const text = addressText(address);
    const isKnown = this.#failing.has(text);
    if (error === null && isKnown) this.#recovered(text);
    if (error === null || isKnown) return;
    const tell = () => {
      this.#failing.set(text, undefined);
      const why = reasonOf(error);
      this.#say(
        isTokenFailure(error) ? `${why}; trying again` : `${text} cannot be reached: ${why}; trying again`,
        `Connection to node ${text} could not be established. Node may not be available. (${why})`,
      );
    };
    this.#failing.set(text, this.#context.runtime.timers.after(MOMENT_MS, tell, { unref: true }));
  }

  #recovered(text: string): void {
    const timer = this.#failing.get(text);
    this.#failing.delete(text);
    if (timer === undefined) this.#say(`${text} works again`, `Connection to node ${text} is established again.`);
    else timer.cancel();
  }

  #say(own: string, strict: string): void {
    if (this.#isOver()) return;
    const { mode, output } = this.#context;
    output.err(`${lineStart(output)}${mode === 'default' ? `kts: ${own}` : `WARN ${strict}`}\n`);
  }
}
