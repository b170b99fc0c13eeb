/** Limits how many expensive requests run at once on each cluster. */
import type { Cluster } from '../cluster.ts';
import { HttpError } from '../http-error.ts';

export class Slots {
  readonly #used = new WeakMap<Cluster, number>();
  readonly #limit: number;
  readonly #noun: string;

  constructor(limit: number, noun: string) {
    this.#limit = limit;
    this.#noun = noun;
  }

  /** Throws if all slots are in use. Call the returned function exactly once to release the slot. */
  take(cluster: Cluster): () => void {
    const used = () => this.#used.get(cluster) ?? 0;
    if (used() >= this.#limit) {
      throw new HttpError(429, `${this.#limit} ${this.#noun} are already running`, 'try again when one has finished');
    }
    this.#used.set(cluster, used() + 1);
    return () => void this.#used.set(cluster, used() - 1);
  }
}
