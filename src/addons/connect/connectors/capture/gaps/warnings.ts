/** Shows warnings without repeating them. */
import { BoundedMap } from '../../../../../base/maps.ts';
import type { TaskContext } from '../../../plugin/plugin.ts';

const MAX_LOGGED = 10_000;

export class Warnings {
  readonly #context: TaskContext;
  readonly #logged = new BoundedMap<string, true>(MAX_LOGGED);
  #shown: ReadonlyMap<string, string> = new Map();

  constructor(context: TaskContext) {
    this.#context = context;
  }

  /** Replaces the warnings that the previous call has put into the task's status. The keys are their ids. */
  show(warnings: ReadonlyMap<string, string>): void {
    for (const [id, text] of warnings) if (this.#shown.get(id) !== text) this.#context.setWarning?.(id, text);
    for (const id of this.#shown.keys()) if (!warnings.has(id)) this.#context.setWarning?.(id, null);
    this.#shown = warnings;
  }

  logOnce(message: string): void {
    if (this.#logged.has(message)) return;
    this.#logged.set(message, true);
    this.#context.logger.warn(message);
  }
}
