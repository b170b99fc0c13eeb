/** Runs a world from outside, so that a scenario can be written as a sequence of steps. */
import { WORLD_OWNER, type World } from '../../support/sim/world.ts';

const STEP_MS = 120_000;

export class Driver {
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  call<Result>(goal: string, call: Promise<Result>): Result {
    const results: Result[] = [];
    call.then(
      (result) => results.push(result),
      (error: unknown) => this.#world.fail(`failed to ${goal}: ${error}`),
    );
    this.until(goal, () => results.length > 0);
    return results[0] as Result;
  }

  /** A crash takes effect at the end of an event. */
  inEvent(run: () => void): void {
    this.#world.after(0, WORLD_OWNER, 'operator', run);
    this.pass(0);
  }

  pass(ms: number): void {
    this.#world.run(this.#world.nowMs + ms);
  }

  until(goal: string, isReached: () => boolean): void {
    const world = this.#world;
    if (!world.run(world.nowMs + STEP_MS, isReached) || world.failure !== null)
      throw new Error(`failed to ${goal} in time`);
  }
}
