/**
 * A latency histogram for exact percentiles. It has one counter per tenth of a millisecond, up to the longest latency
 * seen, and does not sample.
 */

const PER_MS = 10;
const FIRST_SIZE = 4_096;
/** Latencies over an hour are counted as one hour, which bounds memory use. */
const MAX_BUCKET = 3_600_000 * PER_MS;

export class Latencies {
  count = 0;
  sumMs = 0;
  maxMs = 0;
  #counts = new Uint32Array(FIRST_SIZE);

  add(ms: number): void {
    this.count++;
    this.sumMs += ms;
    if (ms > this.maxMs) this.maxMs = ms;
    const at = Math.min(MAX_BUCKET, Math.max(0, Math.round(ms * PER_MS)));
    if (at >= this.#counts.length) this.#grow(at);
    this.#counts[at] = (this.#counts[at] as number) + 1;
  }

  #grow(at: number): void {
    const larger = new Uint32Array(2 ** Math.ceil(Math.log2(at + 1)));
    larger.set(this.#counts);
    this.#counts = larger;
  }

  /** NaN if no latency has been recorded. */
  get averageMs(): number {
    return this.sumMs / this.count;
  }

  /**
   * Returns the latency in ms for each quantile. The quantiles must be ascending. The result is 0 if no latency has
   * been recorded.
   */
  quantiles(wanted: readonly number[]): number[] {
    let at = 0;
    let seen = this.#counts[0] as number;
    return wanted.map((quantile) => {
      const rank = Math.min(this.count, Math.max(1, Math.ceil(quantile * this.count)));
      while (seen < rank) seen += this.#counts[++at] as number;
      return at / PER_MS;
    });
  }
}
