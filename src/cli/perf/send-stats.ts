/** Producer statistics: counts, bytes and latencies, for the whole run and since the previous report. */
import type { Clock } from '../../runtime/runtime.ts';
import { Latencies } from './latencies.ts';

const MB = 1_048_576;
export const QUANTILES = [0.5, 0.95, 0.99, 0.999] as const;

/** The rates and latencies of a time span. */
export interface Summary {
  readonly records: number;
  readonly recordsPerSecond: number;
  readonly megabytesPerSecond: number;
  readonly averageMs: number;
  readonly maxMs: number;
  /** The latency for each of `QUANTILES`. */
  readonly quantilesMs: readonly number[];
}

export class SendStats {
  readonly #clock: Clock;
  readonly #startMs: number;
  readonly #latencies = new Latencies();
  #bytes = 0;
  #endMs: number;
  #window = { count: 0, bytes: 0, sumMs: 0, maxMs: 0, startMs: 0 };

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startMs = clock.monotonicMs();
    this.#endMs = this.#startMs;
    this.#window.startMs = this.#startMs;
  }

  get count(): number {
    return this.#latencies.count;
  }

  /** True until the first report has been taken. */
  get isFirstWindow(): boolean {
    return this.#window.startMs === this.#startMs;
  }

  get windowStartMs(): number {
    return this.#window.startMs;
  }

  add(latencyMs: number, bytes: number, nowMs: number): void {
    this.#latencies.add(latencyMs);
    this.#bytes += bytes;
    this.#endMs = nowMs;
    const window = this.#window;
    window.count++;
    window.bytes += bytes;
    window.sumMs += latencyMs;
    if (latencyMs > window.maxMs) window.maxMs = latencyMs;
  }

  /** Returns the statistics since the previous call, and starts a new window. */
  takeWindow(): Omit<Summary, 'quantilesMs'> {
    const { count, bytes, sumMs, maxMs, startMs } = this.#window;
    const nowMs = this.#clock.monotonicMs();
    this.#window = { count: 0, bytes: 0, sumMs: 0, maxMs: 0, startMs: nowMs };
    return { ...rates(count, bytes, nowMs - startMs), averageMs: count === 0 ? 0 : sumMs / count, maxMs };
  }

  total(): Summary {
    const latencies = this.#latencies;
    return {
      ...rates(latencies.count, this.#bytes, this.#endMs - this.#startMs),
      averageMs: latencies.averageMs,
      maxMs: latencies.maxMs,
      quantilesMs: latencies.quantiles(QUANTILES),
    };
  }
}

function rates(records: number, bytes: number, elapsedMs: number) {
  const seconds = Math.max(elapsedMs, 0.001) / 1000;
  return { records, recordsPerSecond: records / seconds, megabytesPerSecond: bytes / seconds / MB };
}

/** Formats the periodic progress line of Kafka's tool. */
export function windowLine(window: Omit<Summary, 'quantilesMs'>): string {
  const { records, recordsPerSecond, megabytesPerSecond, averageMs, maxMs } = window;
  const rate = `${recordsPerSecond.toFixed(1)} records/sec (${megabytesPerSecond.toFixed(2)} MB/sec)`;
  return `${records} records sent, ${rate}, ${averageMs.toFixed(1)} ms avg latency, ${maxMs.toFixed(1)} ms max latency.`;
}

/** Formats the final summary of Kafka's tool. `kind` is inserted before the word "records". */
export function totalLine(summary: Summary, kind = ''): string {
  const { records, recordsPerSecond, megabytesPerSecond, averageMs, maxMs } = summary;
  const rate = `${recordsPerSecond.toFixed(6)} records/sec (${megabytesPerSecond.toFixed(2)} MB/sec)`;
  const latency = `${averageMs.toFixed(2)} ms avg latency, ${maxMs.toFixed(2)} ms max latency`;
  const names = ['50th', '95th', '99th', '99.9th'];
  const quantiles = summary.quantilesMs.map((ms, i) => `${Math.round(ms)} ms ${names[i]}`);
  return `${records}${kind} records sent, ${rate}, ${latency}, ${quantiles.join(', ')}.`;
}
