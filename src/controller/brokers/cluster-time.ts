/** The time on which the nodes agree, so that a broker can notice that its own clock is wrong. */
import type { Clock } from '../../runtime/runtime.ts';

/** A broker that has been silent for this long no longer counts. */
const MAX_AGE_MS = 60_000;

export class ClusterTime {
  readonly #clock: Clock;
  readonly #controllerId: number;
  readonly #reports = new Map<number, { readonly timeMs: number; readonly receivedMs: number }>();

  constructor(clock: Clock, controllerId: number) {
    this.#clock = clock;
    this.#controllerId = controllerId;
  }

  /**
   * Records a broker's time, which is -1 for Apache Kafka, and returns the median of all clocks. Between two medians it
   * takes the earlier one, because deleting late does no harm.
   */
  report(brokerId: number, timeMs: number): number {
    const receivedMs = this.#clock.monotonicMs();
    if (timeMs >= 0) this.#reports.set(brokerId, { timeMs, receivedMs });
    this.#reports.set(this.#controllerId, { timeMs: this.#clock.nowMs(), receivedMs });
    const times: number[] = [];
    for (const [id, report] of this.#reports) {
      const ageMs = receivedMs - report.receivedMs;
      if (ageMs > MAX_AGE_MS) this.#reports.delete(id);
      else times.push(report.timeMs + ageMs);
    }
    return Math.floor(times.sort((a, b) => a - b)[(times.length - 1) >> 1] as number);
  }
}
