/**
 * A bounded cache of values that take time to load, for code that cannot wait. Such code makes an attempt, which returns
 * a value, a promise after which to try again, or throws the error of a recent load.
 */
import type { Clock } from '../../runtime/runtime.ts';

/** The promise never rejects. */
export type Attempt<T> = T | Promise<void>;

/** How long a failure is reported before the load is repeated. */
export const FAILURE_MS = 2000;

/** Repeats an attempt until it has a value. */
export async function whenLoaded<T>(attempt: () => Attempt<T>): Promise<T> {
  for (;;) {
    const result = attempt();
    if (!(result instanceof Promise)) return result;
    await result;
  }
}

type Entry<T> =
  | { readonly loading: Promise<void>; readonly weight: number }
  | { readonly value: T; readonly weight: number }
  | { readonly error: unknown; readonly failedMs: number; readonly weight: number };

export class LoadCache<T> {
  readonly #clock: Clock;
  readonly #capacity: number;
  readonly #weigh: (value: T) => number;
  /** The least recently used entry comes first. */
  readonly #entries = new Map<string, Entry<T>>();
  #weight = 0;

  /** The newest value is kept even if it alone exceeds the capacity. */
  constructor(clock: Clock, capacity: number, weigh: (value: T) => number = () => 1) {
    this.#clock = clock;
    this.#capacity = capacity;
    this.#weigh = weigh;
  }

  get(key: string, load: () => Promise<T>): Attempt<T> {
    const entry = this.#entries.get(key);
    if (entry === undefined) return this.#load(key, load);
    if ('loading' in entry) return entry.loading;
    if ('value' in entry) {
      this.#put(key, entry);
      return entry.value;
    }
    if (this.#clock.monotonicMs() - entry.failedMs < FAILURE_MS) throw entry.error;
    return this.#load(key, load);
  }

  #load(key: string, load: () => Promise<T>): Promise<void> {
    const loading = load().then(
      (value) => this.#put(key, { value, weight: this.#weigh(value) }),
      (error: unknown) => this.#put(key, { error, failedMs: this.#clock.monotonicMs(), weight: 1 }),
    );
    this.#put(key, { loading, weight: 0 });
    return loading;
  }

  #put(key: string, entry: Entry<T>): void {
    this.#weight += entry.weight - (this.#entries.get(key)?.weight ?? 0);
    this.#entries.delete(key);
    for (const [oldKey, old] of this.#entries) {
      if (this.#weight <= this.#capacity) break;
      if ('loading' in old) continue;
      this.#entries.delete(oldKey);
      this.#weight -= old.weight;
    }
    this.#entries.set(key, entry);
  }
}
