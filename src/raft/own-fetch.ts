/** Tracks a follower's single in-flight fetch: when the next one may be sent, and whether a response is still valid. */

export class OwnFetch {
  #isOnItsWay = false;
  #notBeforeMs = Number.NEGATIVE_INFINITY;
  #generation = 0;

  /** Called when the role, epoch or leader changes. The response to the current fetch is then ignored. */
  reset(): void {
    this.#isOnItsWay = false;
    this.#notBeforeMs = Number.NEGATIVE_INFINITY;
    this.#generation++;
  }

  /** The time at which the next fetch may be sent. */
  nextMs(): number {
    return this.#isOnItsWay ? Number.POSITIVE_INFINITY : this.#notBeforeMs;
  }

  /** Starts a fetch and returns its generation, or null if no fetch may be sent now. */
  take(nowMs: number): number | null {
    if (this.#isOnItsWay || nowMs < this.#notBeforeMs) return null;
    this.#isOnItsWay = true;
    return this.#generation;
  }

  isCurrent(generation: number): boolean {
    return this.#isOnItsWay && generation === this.#generation;
  }

  ended(notBeforeMs: number): void {
    this.#isOnItsWay = false;
    this.#notBeforeMs = notBeforeMs;
  }
}
