/**
 * The facts about its target that a copy passes on to the next run. They are stored as items of the progress metadata,
 * such as `p1000` and `message.timestamp.type=LogAppendTime`.
 */
import { type Configs, KEEPS_OLD_RECORDS } from '../../target-topics/rules.ts';

/** A transactional id gets a new producer id only when it expires or exhausts its epochs. */
const MAX_WRITERS = 32;

export function configPairs(configs: Configs): string[] {
  return Object.entries(configs).map(([key, value]) => `${key}=${value}`);
}

export class TargetState {
  /** The configs to set when the copy is complete. */
  deferred: Configs;
  /** The producer ids of all runs. Undefined if there were too many, or an earlier release did not store them. */
  #writers: Set<number> | undefined;

  constructor(offsets: readonly { readonly metadata: string }[]) {
    const items = offsets.flatMap(({ metadata }) => metadata.split(','));
    const writers = items.filter((item) => /^p\d+$/.test(item)).map((item) => Number(item.slice(1)));
    this.#writers = offsets.length > 0 && writers.length === 0 ? undefined : new Set(writers);
    const pairs = items.map((item) => item.split('=')).filter(([key = '']) => Object.hasOwn(KEEPS_OLD_RECORDS, key));
    this.deferred = Object.fromEntries(pairs);
  }

  addWriter(producerId: number): void {
    if (this.#writers && this.#writers.add(producerId).size > MAX_WRITERS) this.#writers = undefined;
  }

  /** Whether the copy may have written a transactional batch with this producer id. */
  readonly isWriter = (producerId: number): boolean => this.#writers?.has(producerId) ?? true;

  get items(): string[] {
    return [...Array.from(this.#writers ?? [], (id) => `p${id}`), ...configPairs(this.deferred)];
  }
}
