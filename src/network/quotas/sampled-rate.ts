/**
 * A per-second rate over the samples of the last windows, computed as in Kafka. A sample starts with the first value
 * recorded after the previous sample ended, and a sample that overlaps the windows counts in full. A new client is
 * measured as if it had been idle for all windows but the last.
 */
export interface QuotaWindows {
  /** Includes the current sample. */
  readonly samples: number;
  readonly windowMs: number;
}

interface Sample {
  startMs: number;
  lastMs: number;
  sum: number;
}

export class SampledRate {
  readonly #windows: QuotaWindows;
  /** Oldest first. */
  readonly #samples: Sample[] = [];

  constructor(windows: QuotaWindows) {
    this.#windows = windows;
  }

  /** A negative amount undoes an earlier recording. */
  record(amount: number, nowMs: number): void {
    const current = this.#samples.at(-1);
    if (current !== undefined && nowMs - current.startMs < this.#windows.windowMs) {
      current.sum += amount;
      current.lastMs = nowMs;
      return;
    }
    this.#forget(nowMs);
    this.#samples.push({ startMs: nowMs, lastMs: nowMs, sum: amount });
  }

  perSecond(nowMs: number): number {
    this.#forget(nowMs);
    let sum = 0;
    for (const sample of this.#samples) sum += sample.sum;
    return (sum * 1000) / this.#measuredMs(nowMs);
  }

  /** How long nothing may be recorded for the rate to drop to the limit, or 0 if the rate is within the limit. */
  excessMs(limit: number, nowMs: number): number {
    const rate = this.perSecond(nowMs);
    return rate > limit ? Math.round(((rate - limit) / limit) * this.#measuredMs(nowMs)) : 0;
  }

  isFresh(_limit: number, nowMs: number): boolean {
    this.#forget(nowMs);
    return this.#samples.length === 0;
  }

  #measuredMs(nowMs: number): number {
    const { samples, windowMs } = this.#windows;
    const elapsedMs = nowMs - (this.#samples[0]?.startMs ?? nowMs);
    const missing = samples - 1 - Math.floor(elapsedMs / windowMs);
    return Math.max(1, elapsedMs + Math.max(0, missing) * windowMs);
  }

  #forget(nowMs: number): void {
    const { samples, windowMs } = this.#windows;
    let gone = 0;
    for (const { lastMs } of this.#samples) {
      if (nowMs - lastMs < samples * windowMs) break;
      gone++;
    }
    if (gone > 0) this.#samples.splice(0, gone);
  }
}
