/** Tracks a follower's single in-flight fetch: when the next one may be sent, and whether a response is still valid. */

export class FollowerFetch {
  #isInFlight = false;
  #notBeforeMs = Number.NEGATIVE_INFINITY;
  #generation = 0;

  /** Called when the role, epoch or leader changes. The response to the current fetch is then ignored. */
  reset(): void {
    this.#isInFlight = false;
    this.#notBeforeMs = Number.NEGATIVE_INFINITY;
    this.#generation++;
  }

  /** The time at which the next fetch may be sent. */
  nextMs(): number {
    return this.#isInFlight ? Number.POSITIVE_INFINITY : this.#notBeforeMs;
  }

  /** Starts a fetch and returns its generation, or null if no fetch may be sent now. */
  take(nowMs: number): number | null {
    if (this.#isInFlight || nowMs < this.#notBeforeMs) return null;
    this.#isInFlight = true;
    return this.#generation;
  }

  isCurrent(generation: number): boolean {
    return this.#isInFlight && generation === this.#generation;
  }

  ended(notBeforeMs: number): void {
    this.#isInFlight = false;
    this.#notBeforeMs = notBeforeMs;
  }
}
